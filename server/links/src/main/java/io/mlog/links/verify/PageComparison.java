package io.mlog.links.verify;

import java.util.Optional;

/**
 * The comparison of the same offsets in both clusters, up to the first difference.
 *
 * @param records the equal records, without markers
 * @param compacted the records of a compacted topic that only one cluster has
 */
record PageComparison(long records, long compacted, Optional<String> difference) {
    /** Compares the offsets below {@code to}. Each cluster compacts at its own times. */
    static PageComparison of(
            Page source, Page local, long to, boolean compacts, UnmatchedRecords unmatched) {
        long records = 0;
        long compacted = 0;
        String difference = null;
        while (difference == null) {
            records += unmatched.isEmpty() ? source.skipIdentical(local, to) : 0;
            long there = source.nextOffset();
            long here = local.nextOffset();
            if (Math.min(there, here) >= to) {
                break;
            }
            Page.Entry first = (there <= here ? source : local).take();
            int count = first.marker() ? 0 : 1;
            if (there == here) {
                Page.Entry second = local.take();
                if (first.matches(second)) {
                    unmatched.replaceBy(first.outcome() == Page.Outcome.UNKNOWN ? second : first);
                    records += count;
                } else {
                    difference = "the clusters have different records at offset " + here;
                }
            } else if (compacts) {
                unmatched.add(first, there < here);
                compacted += count;
            } else {
                difference = onlyIn(there < here, first.offset());
            }
        }
        return new PageComparison(records, compacted, Optional.ofNullable(difference));
    }

    static String onlyIn(boolean source, long offset) {
        return "only %s has the record at offset %d"
                .formatted(source ? "the source" : "this cluster", offset);
    }
}
