package io.mlog.core.transaction;

/**
 * The memory limit of one {@link TransactionMachine}. Load and failover ignore it.
 *
 * <pre>
 * above  75 %  ids that are idle beyond the retry window are evicted
 * above  85 %  new ids are rejected
 * above 100 %  new transactions of known ids wait
 * above 150 %  open transactions get no further partitions, unless only one is open
 * </pre>
 *
 * <p>For the last two, idle ids count up to 85 % only, so they never stop known ids.
 */
record TransactionMemory(long limitBytes) {
    static final TransactionMemory UNLIMITED = new TransactionMemory(Long.MAX_VALUE);

    private static final double EVICT_ABOVE = 0.75;
    private static final double NEW_IDS_BELOW = 0.85;
    private static final double GROWTH_BELOW = 1.5;

    boolean isCrowded(TransactionTable table) {
        return table.settledBytes() > EVICT_ABOVE * limitBytes;
    }

    boolean admitsId(TransactionTable table) {
        return table.usedBytes() < NEW_IDS_BELOW * limitBytes;
    }

    boolean admitsTransaction(TransactionTable table) {
        return countedBytes(table) < (double) limitBytes;
    }

    boolean admitsPartitions(TransactionTable table) {
        return table.open().size() == 1 || countedBytes(table) < GROWTH_BELOW * limitBytes;
    }

    private double countedBytes(TransactionTable table) {
        return table.usedBytes() - Math.max(0, table.idleBytes() - NEW_IDS_BELOW * limitBytes);
    }
}
