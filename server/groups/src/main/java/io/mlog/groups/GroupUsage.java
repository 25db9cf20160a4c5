package io.mlog.groups;

/**
 * How close the partitions of {@code __consumer_offsets} that this broker leads are to their memory
 * limit. Each partition has its own limit, so new groups can be rejected while the broker uses
 * little of its share of the budget.
 *
 * @param groups how many groups this broker coordinates
 * @param unloadedGroups how many of them did not fit into memory and are only on disk
 * @param fullestBytes what the groups of the fullest partition take, including unloaded ones
 * @param limitBytes the size of a partition from which new groups are rejected
 */
public record GroupUsage(int groups, int unloadedGroups, long fullestBytes, long limitBytes) {
    /** Of a broker without a coordinator. */
    public static final GroupUsage NONE = new GroupUsage(0, 0, 0, 1);

    /** 1 or more when new groups are rejected. */
    public double fullness() {
        return (double) fullestBytes / Math.max(1, limitBytes);
    }
}
