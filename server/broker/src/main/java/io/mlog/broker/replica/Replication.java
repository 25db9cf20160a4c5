package io.mlog.broker.replica;

import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.config.ReplicationConfig;
import io.mlog.metrics.MetricSource;
import io.mlog.metrics.Samples;
import io.mlog.broker.net.PeerConnections;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.broker.net.Sockets;
import io.mlog.partitions.FollowerListener;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.ReplicaSessions;
import io.mlog.services.Timer;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.services.ReplicaIdentity;
import io.mlog.services.ReplicaService;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Both ends of replication on this broker: the fetchers that follow other leaders, and the fetch
 * sessions of this broker's followers.
 */
final class Replication implements MetricSource, AutoCloseable {
    /** The disk limits how fast fetched records are appended; one thread saturates it. */
    private static final int EVENT_LOOPS = 1;

    /** How much longer than a request's wait time a leader may take to answer. */
    private static final long GRACE_MS = 3_000;

    private final PeerConnections lines;
    private final ReplicationThrottle throttle =
            new ReplicationThrottle(ReplicationThrottle.UNLIMITED, System::nanoTime);
    private final ReplicationStats stats = new ReplicationStats();
    private final ReplicaFetchers fetchers;
    private final ReplicaSessions sessions;

    /**
     * Follows no leader yet.
     *
     * @param metadata the newest image
     * @param random used by several threads
     * @param hints called with leaders that cannot be reached
     * @param fatal called with an internal error; the broker then stops
     */
    Replication(
            BrokerConfig config,
            Sockets sockets,
            PeerSecurity security,
            IsrMember self,
            HostedPartitions hosted,
            Supplier<MetadataImage> metadata,
            Timer timer,
            RandomGenerator random,
            UnreachableListener hints,
            Consumer<Throwable> fatal) {
        ReplicationConfig replication = config.replication();
        FetcherLimits limits = FetcherLimits.forLagTime(replication.isrLagMs());
        lines =
                PeerConnections.start(
                        sockets,
                        security,
                        EVENT_LOOPS,
                        "mlog-replica",
                        limits.maxBytes() + config.network().maxFrameBytes(),
                        System::nanoTime);
        fetchers =
                new ReplicaFetchers(
                        new KafkaReplicaTransport(lines, System::nanoTime, GRACE_MS),
                        new FollowerContext(
                                new ReplicaIdentity(self.brokerId(), self.bootEpoch()),
                                limits,
                                timer,
                                random,
                                hints,
                                throttle,
                                stats,
                                fatal));
        sessions =
                new ReplicaSessions(
                        hosted,
                        metadata,
                        timer,
                        Clock.systemUTC(),
                        replication.batchSize(),
                        random,
                        fatal);
    }

    /** Limits the copying of partitions that are being added here; 0: no limit. */
    void limitReassignments(long bytesPerSecond) {
        throttle.limit(bytesPerSecond == 0 ? ReplicationThrottle.UNLIMITED : bytesPerSecond);
    }

    /** Partitions call it when they may fetch. */
    FollowerListener followers() {
        return fetchers;
    }

    /** See {@link ReplicaFetchers#askAnew}. */
    void askAnew() {
        fetchers.askAnew();
    }

    /** Answers the followers of this broker. */
    ReplicaService sessions() {
        return sessions;
    }

    /** Takes a newer image, before any partition acts on it; does not block. */
    void published(MetadataImage image) {
        fetchers.published(image);
    }

    /** The partitions have acted on the image. */
    void acted(MetadataImage image) {
        sessions.metadataActed();
    }

    @Override
    public void collect(Samples samples) {
        stats.collect(samples);
        sessions.collect(samples);
        lines.collect(samples);
    }

    /** Ends the fetchers and their connections. */
    @Override
    public void close() {
        fetchers.close();
        lines.close();
    }
}
