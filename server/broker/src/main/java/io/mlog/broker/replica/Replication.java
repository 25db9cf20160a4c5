package io.mlog.broker.replica;

import io.mlog.broker.net.peer.NetworkBrokerClient;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ReplicationConfig;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.partitions.FollowerListener;
import io.mlog.partitions.ReplicaSessions;
import io.mlog.protocol.Frame;
import io.mlog.services.Feature;
import io.mlog.services.metrics.Samples;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.services.replication.ReplicaService;
import io.mlog.services.runtime.Workers.OnFailure;
import java.security.SecureRandom;
import java.util.concurrent.ExecutorService;
import java.util.random.RandomGenerator;

/**
 * Both ends of replication on this broker: the fetchers that follow other leaders, and the fetch
 * sessions of this broker's followers.
 */
public final class Replication implements Feature {
    /** How much longer than a request's wait time a leader may take to answer. */
    private static final long GRACE_MS = 3_000;

    /** Concurrent truncations share the writes of the checkpoint files. */
    private static final int TRUNCATION_THREADS = 4;

    private final ReplicationThrottle throttle =
            new ReplicationThrottle(ReplicationThrottle.UNLIMITED, System::nanoTime);
    private final ReplicationStats stats = new ReplicationStats();
    private final ExecutorService truncations;
    private final ReplicaFetchers fetchers;
    private final ReplicaSessions sessions;

    /**
     * Follows no leader yet.
     *
     * @param hints called with leaders that cannot be reached
     */
    public Replication(
            FeatureContext broker, NetworkBrokerClient client, UnreachableListener hints) {
        BrokerConfig config = broker.config();
        IsrMember self = broker.self();
        RandomGenerator random = new SecureRandom();
        ReplicationConfig replication = config.replication();
        FetcherLimits limits =
                FetcherLimits.forLagTime(replication.isrLagMs())
                        .within(broker.memory().buffers().peerShareBytes());
        // The leader may have accepted a batch under a higher max-frame-bytes than this broker's.
        Lane lane = Lane.kafka("replication", "mlog-replica", Frame.LENGTH_CEILING - 1);
        truncations =
                broker.workers()
                        .limitedByCallers(
                                "mlog-truncate-", TRUNCATION_THREADS, OnFailure.STOP_BROKER);
        fetchers =
                new ReplicaFetchers(
                        KafkaReplicaLink.transport(client, lane, GRACE_MS),
                        truncations,
                        new FollowerContext(
                                new ReplicaIdentity(self.brokerId(), self.bootEpoch()),
                                limits,
                                broker.timer(),
                                random,
                                hints,
                                throttle,
                                stats,
                                broker.fatal()));
        sessions =
                new ReplicaSessions(
                        broker.hosted(),
                        broker.log()::image,
                        broker.timer(),
                        broker.clock(),
                        replication.batchSize(),
                        random,
                        broker.fatal());
        broker.live().listen(now -> limitReassignments(now.replication()));
    }

    /** Limits the copying of partitions that are being added here. */
    private void limitReassignments(ReplicationConfig config) {
        long bytesPerSecond = config.reassignmentBytesPerSecond();
        throttle.onlyBalancer(config.throttlesOnlyBalancer());
        throttle.limit(bytesPerSecond == 0 ? ReplicationThrottle.UNLIMITED : bytesPerSecond);
    }

    /** Partitions call it when they may fetch. */
    public FollowerListener followers() {
        return fetchers;
    }

    /** See {@link ReplicaFetchers#askAnew}. */
    public void askAnew() {
        fetchers.askAnew();
    }

    /** Answers the followers of this broker. */
    public ReplicaService sessions() {
        return sessions;
    }

    @Override
    public void published(MetadataImage image) {
        fetchers.published(image);
    }

    @Override
    public void acted(MetadataImage image) {
        sessions.metadataApplied();
    }

    @Override
    public void collect(Samples samples) {
        stats.collect(samples);
        sessions.collect(samples);
    }

    /** Ends the fetchers and their connections. */
    @Override
    public void close() {
        fetchers.close();
        truncations.shutdown();
    }
}
