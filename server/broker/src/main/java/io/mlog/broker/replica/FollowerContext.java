package io.mlog.broker.replica;

import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.services.runtime.Timer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The shared services of all fetchers of a broker.
 *
 * @param self this broker, as its leaders know it
 * @param timer ends pauses; no acknowledgement depends on it
 * @param random for the jitter of pauses; used by several threads
 * @param fatal called with an internal error; the broker then stops
 */
public record FollowerContext(
        ReplicaIdentity self,
        FetcherLimits limits,
        Timer timer,
        RandomGenerator random,
        UnreachableListener hints,
        ReplicationThrottle throttle,
        ReplicationStats stats,
        Consumer<Throwable> fatal) {}
