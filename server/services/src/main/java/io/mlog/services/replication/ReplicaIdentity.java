package io.mlog.services.replication;

/**
 * The follower that fetches.
 *
 * @param brokerId the follower's permanent number
 * @param bootEpoch number of its boot; only the registered boot counts
 */
public record ReplicaIdentity(int brokerId, long bootEpoch) {}
