package io.mlog.cli.bench;

/**
 * Checks that the acknowledged records of one partition are read once and in order. The producer
 * numbers them from 0. A record whose request failed may be in the log or not. Any thread.
 */
final class DeliveryCheck {
    /** The numbers below {@link #answered} that failed or are still pending. */
    private final Ranges unacknowledged = new Ranges();

    /** The numbers below {@link #expected} that were not read. */
    private final Ranges skipped = new Ranges();

    private long answered;
    private long expected;
    private long nextOffset;
    private long duplicated;
    private long reordered;

    /** What went wrong with acknowledged records. */
    record Faults(long missing, long duplicated, long reordered) {
        static final Faults NONE = new Faults(0, 0, 0);

        boolean isNone() {
            return equals(NONE);
        }

        Faults plus(Faults other) {
            return new Faults(
                    missing + other.missing,
                    duplicated + other.duplicated,
                    reordered + other.reordered);
        }
    }

    /** A partition whose log ended at this offset before the run. */
    DeliveryCheck(long endOffset) {
        this.nextOffset = endOffset;
    }

    synchronized void acknowledged(long number) {
        if (number < answered) {
            unacknowledged.remove(number);
        } else {
            unacknowledged.add(answered, number);
            answered = number + 1;
        }
    }

    /** Where a consumer continues that takes over the partition. */
    synchronized long nextOffset() {
        return nextOffset;
    }

    /**
     * Takes a record of this run.
     *
     * @return false if this offset was read before, by another consumer during a rebalance
     */
    synchronized boolean read(long offset, long number) {
        if (offset < nextOffset) {
            return false;
        }
        nextOffset = offset + 1;
        if (number >= expected) {
            skipped.add(expected, number);
            expected = number + 1;
        } else if (skipped.remove(number)) {
            reordered++;
        } else {
            duplicated++;
        }
        return true;
    }

    /** Whether the consumers have passed the last acknowledged record. */
    synchronized boolean isRead() {
        return expected >= answered;
    }

    synchronized Faults faults() {
        long unread = Math.max(0, answered - expected);
        long missing =
                skipped.countExcept(unacknowledged, answered)
                        + unread
                        - unacknowledged.countBetween(expected, answered);
        return new Faults(missing, duplicated, reordered);
    }
}
