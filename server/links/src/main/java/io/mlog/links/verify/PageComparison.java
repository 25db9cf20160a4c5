package io.mlog.links.verify;

import java.util.Optional;

/**
 * The comparison of the same offsets in both clusters, up to the first difference.
 *
 * @param records the equal records, without markers
 * @param compacted the records that only one cluster has, where compaction explains that
 */
record PageComparison(long records, long compacted, Optional<String> difference) {
    /**
     * Compares the offsets below {@code to}. Each cluster compacts at its own times, but nothing
     * can have replaced the record at {@code newest}.
     */
    static PageComparison of(Page source, Page local, long to, boolean compacts, long newest) {
        long records = 0;
        long compacted = 0;
        String difference = null;
        while (difference == null) {
            records += source.skipIdentical(local, to);
            long there = source.nextOffset();
            long here = local.nextOffset();
            if (Math.min(there, here) >= to) {
                break;
            }
            Page.Entry first = (there <= here ? source : local).take();
            int count = first.marker() ? 0 : 1;
            if (there == here) {
                if (first.equals(local.take())) {
                    records += count;
                } else {
                    difference = "the clusters have different records at offset " + here;
                }
            } else if (compacts && !(there < here && there == newest && first.lasting())) {
                compacted += count;
            } else {
                difference =
                        "only %s has the record at offset %d"
                                .formatted(
                                        there < here ? "the source" : "this cluster",
                                        first.offset());
            }
        }
        return new PageComparison(records, compacted, Optional.ofNullable(difference));
    }
}
