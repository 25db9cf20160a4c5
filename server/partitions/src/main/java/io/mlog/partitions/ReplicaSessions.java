package io.mlog.partitions;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.replication.ReplicaFetchCommand;
import io.mlog.services.replication.ReplicaFetched;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.services.replication.ReplicaService;
import io.mlog.services.runtime.Timer;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of this broker's followers: one for each registered broker, since a new
 * session replaces the earlier one. Any thread.
 */
public final class ReplicaSessions implements ReplicaService, MetricSource {
    private final Supplier<MetadataImage> metadata;
    private final RandomGenerator random;
    private final ReplicaSession.Context context;
    private final Map<Integer, ReplicaSession> sessions = new ConcurrentHashMap<>();
    private final LongAdder sessionsOpened = new LongAdder();
    private final LongAdder rejectedRequests = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();

    /**
     * Serves the hosted partitions.
     *
     * @param metadata the newest image; only the registered incarnation of a broker may fetch
     * @param maxRecords the maximum number of records of one partition in one response
     * @param random the source of session IDs; used by several threads
     * @param fatal called with an internal error; the broker then stops
     */
    public ReplicaSessions(
            HostedPartitions partitions,
            Supplier<MetadataImage> metadata,
            Timer timer,
            InstantSource clock,
            int maxRecords,
            RandomGenerator random,
            Consumer<Throwable> fatal) {
        this(partitions::find, metadata, timer, clock, maxRecords, random, fatal);
        partitions.onSomeRolesTaken(this::metadataApplied);
    }

    ReplicaSessions(
            Function<TopicIdPartition, @Nullable FetchSource> partitions,
            Supplier<MetadataImage> metadata,
            Timer timer,
            InstantSource clock,
            int maxRecords,
            RandomGenerator random,
            Consumer<Throwable> fatal) {
        this.metadata = metadata;
        this.random = random;
        this.context =
                new ReplicaSession.Context(partitions, timer, clock, maxRecords, bytesOut, fatal);
    }

    @Override
    public WaitingFetch fetch(ReplicaFetchCommand command, Consumer<ReplicaFetched> done) {
        ErrorCode error = validateReplica(command.replica());
        ReplicaSession session = error == ErrorCode.NONE ? session(command) : null;
        if (session != null) {
            return session.request(command, done);
        }
        rejectedRequests.increment();
        done.accept(
                ReplicaFetched.refused(
                        error == ErrorCode.NONE ? ErrorCode.FETCH_SESSION_ID_NOT_FOUND : error));
        return WaitingFetch.NOT_WAITING;
    }

    private ErrorCode validateReplica(ReplicaIdentity replica) {
        BrokerImage registered = metadata.get().brokers().get(replica.brokerId());
        if (registered == null) {
            return ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        }
        return registered.bootEpoch() == replica.bootEpoch()
                ? ErrorCode.NONE
                : ErrorCode.STALE_BROKER_EPOCH;
    }

    private @Nullable ReplicaSession session(ReplicaFetchCommand command) {
        if (command.sessionEpoch() != ReplicaFetchCommand.FIRST_EPOCH) {
            ReplicaSession current = sessions.get(command.replica().brokerId());
            return current != null && current.isOf(command) ? current : null;
        }
        sessionsOpened.increment();
        ReplicaSession fresh =
                new ReplicaSession(
                        command.replica(), random.nextInt(1, Integer.MAX_VALUE), context);
        ReplicaSession former = sessions.put(command.replica().brokerId(), fresh);
        if (former != null) {
            former.end(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        return fresh;
    }

    /**
     * Called when this broker has applied newer metadata. Checks the fetches that were waiting for
     * that metadata again.
     */
    public void metadataApplied() {
        sessions.values().forEach(ReplicaSession::metadataApplied);
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_replica_out_bytes",
                "Record bytes that followers fetched from this broker.",
                (double) bytesOut.sum());
        samples.counter(
                "mlog_replica_sessions",
                "Fetch sessions that followers opened with this broker.",
                (double) sessionsOpened.sum());
        samples.counter(
                "mlog_replica_refused",
                "Follower fetch requests that this broker rejected entirely.",
                (double) rejectedRequests.sum());
    }
}
