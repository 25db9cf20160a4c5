package io.mlog.partitions;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.partitions.flush.Flusher;
import io.mlog.partitions.keys.KeyIndexes;
import io.mlog.services.runtime.Timer;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The shared services of all partitions of a broker.
 *
 * @param self this boot of the broker
 * @param isrLimits how far behind this broker's followers may be
 * @param proposals receives the ISR proposals of leaders
 * @param followers called when a follower may fetch
 * @param keyIndexes null for partitions outside a broker, which then have no key index
 */
public record PartitionContext(
        IsrMember self,
        Flusher flusher,
        Timer timer,
        InstantSource clock,
        IsrLimits isrLimits,
        IsrProposals proposals,
        FollowerListener followers,
        Enlister enlister,
        RemoteTier remote,
        DeletionClock deletionClock,
        @Nullable KeyIndexes keyIndexes) {

    /** For a clock that needs no confirmation. */
    public PartitionContext(
            IsrMember self,
            Flusher flusher,
            Timer timer,
            InstantSource clock,
            IsrLimits isrLimits,
            IsrProposals proposals,
            FollowerListener followers,
            Enlister enlister,
            RemoteTier remote) {
        this(
                self,
                flusher,
                timer,
                clock,
                isrLimits,
                proposals,
                followers,
                enlister,
                remote,
                DeletionClock.UNCHECKED,
                null);
    }

    /** Without a remote store. */
    public PartitionContext(
            IsrMember self,
            Flusher flusher,
            Timer timer,
            InstantSource clock,
            IsrLimits isrLimits,
            IsrProposals proposals,
            FollowerListener followers,
            Enlister enlister) {
        this(
                self,
                flusher,
                timer,
                clock,
                isrLimits,
                proposals,
                followers,
                enlister,
                RemoteTier.NONE);
    }
}
