package io.mlog.core.replication;

/**
 * A member of an in-sync set: the boot of a broker that was seen to be in sync.
 *
 * @param brokerId its permanent number
 * @param bootEpoch number of that boot
 */
public record IsrMember(int brokerId, long bootEpoch) {}
