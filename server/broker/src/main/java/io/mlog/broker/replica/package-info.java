/**
 * The follower side of replication: one fetcher for each leader broker, and the transport of its
 * requests. Fetched records go to the partitions; the leader side is in {@link io.mlog.partitions}.
 * Knows no Netty and starts no threads, so that a simulator can drive it. Imported by the broker's
 * wiring.
 */
@NullMarked
package io.mlog.broker.replica;

import org.jspecify.annotations.NullMarked;
