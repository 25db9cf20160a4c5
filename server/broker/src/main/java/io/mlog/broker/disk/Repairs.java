package io.mlog.broker.disk;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.partitions.ReplicaRepair;
import io.mlog.protocol.AcceptCorruption;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ReadReplica;
import io.mlog.protocol.ScrubReplicas;
import io.mlog.rpc.RepairService;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.log.RepairResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this broker's corrupt replicas from other brokers, and serves their repairs. It has no
 * thread until corruption is found. {@code mlog-repair} runs all attempts, one at a time.
 */
public final class Repairs implements Feature, RepairService {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
    private static final long CHECK_MS = 200;

    /** {@code Retry} is not used, because a periodic check polls for the repairs that are due. */
    private static final long RETRY_MS = 2000;

    private static final long REMOTE_CHECK_MS = 5000;
    private static final int READ_TIMEOUT_MS = 10_000;
    private static final int MAX_WAITING = 64;

    /** A broker whose repairs repeat this often within a day has a failing disk. */
    private static final int REPEATED = 3;

    private static final long DAY_MS = 86_400_000;

    private record Repaired(TopicPartition partition, long uptimeMs) {}

    private final FeatureContext broker;
    private final Lane lane;
    private final ExecutorService attempts;
    private final ExecutorService reads;
    private final FullScrub scrub;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong repairs = new AtomicLong();

    /** The last {@value #REPEATED} repairs. Replaced by the thread of attempts. */
    private volatile List<Repaired> latest = List.of();

    private volatile long retryAtMs = Long.MIN_VALUE;
    private volatile boolean closed;

    public Repairs(FeatureContext broker) {
        this.broker = broker;
        this.lane =
                Lane.json("repair", Math.clamp(broker.memory().totalBytes() / 8, 8 << 20, 1 << 30))
                        .withRetries();
        this.attempts = broker.workers().bounded("mlog-repair", 1, MAX_WAITING, OnFailure.LOG);
        this.reads = broker.workers().bounded("mlog-repair-reads", 1, MAX_WAITING, OnFailure.LOG);
        this.scrub =
                new FullScrub(
                        broker.hosted(), broker.workers().coalescing("mlog-scrub", OnFailure.LOG));
        broker.timer().every(CHECK_MS, this::check);
        broker.timer().every(REMOTE_CHECK_MS, this::checkRemote);
    }

    private void check() {
        if (broker.directory().hadOfflineOrCorruptLog()
                && broker.hosted().all().stream().anyMatch(this::isDue)) {
            schedule();
        }
    }

    private void checkRemote() {
        if (broker.log().image().remote().isUsed()
                && broker.hosted().all().stream().anyMatch(each -> each.remoteRepair().isDue())) {
            schedule();
        }
    }

    private void schedule() {
        if (!scheduled.getAndSet(true)) {
            try {
                attempts.execute(this::repairAll);
            } catch (RejectedExecutionException _) {
                scheduled.set(false);
            }
        }
    }

    private boolean isDue(Partition replica) {
        return replica.log().isCorrupt()
                && replica.offline().isEmpty()
                && (replica.repair().isDue() || broker.timer().nowMs() >= retryAtMs);
    }

    private void repairAll() {
        try {
            List<Partition> due = broker.hosted().all().stream().filter(this::isDue).toList();
            boolean retries = broker.timer().nowMs() >= retryAtMs;
            for (Partition replica : due) {
                if (!closed) {
                    var _ = attempt(replica, Loss.REPORT);
                }
            }
            if (retries) {
                retryAtMs = broker.timer().nowMs() + RETRY_MS;
            }
            // One at a time, because local repairs wait meanwhile.
            broker.hosted().all().stream()
                    .filter(each -> !closed && each.remoteRepair().isDue())
                    .findFirst()
                    .ifPresent(each -> each.remoteRepair().attempt(peers(each), Loss.REPORT));
        } finally {
            scheduled.set(false);
        }
    }

    private Optional<RepairResult> attempt(Partition replica, Loss loss) {
        Optional<RepairResult> before = replica.repair().result();
        long replacements = replica.log().repair().replacements();
        Optional<RepairResult> result = replica.repair().attempt(peers(replica), loss);
        if (replica.log().repair().replacements() > replacements && loss == Loss.REPORT) {
            repairs.incrementAndGet();
            List<Repaired> next = new ArrayList<>(latest);
            next.add(new Repaired(replica.name(), broker.timer().nowMs()));
            latest = List.copyOf(next.subList(Math.max(0, next.size() - REPEATED), next.size()));
        }
        if (loss == Loss.REPORT
                && replica.repair().result().isPresent()
                && !result.map(RepairResult::missing).equals(before.map(RepairResult::missing))) {
            LOG.error("the log of {} is still {}", replica.name(), replica.repair().problem());
        }
        return result;
    }

    private List<ReplicaRepair.Peer> peers(Partition replica) {
        MetadataImage image = broker.log().image();
        PartitionImage partition = image.partition(replica.name()).orElse(null);
        List<ReplicaRepair.Peer> peers = new ArrayList<>();
        for (int id : partition == null ? List.<Integer>of() : partition.replicas()) {
            BrokerImage other = image.brokers().get(id);
            if (other != null && id != broker.self().brokerId()) {
                // An active broker comes first, because a failed one costs a timeout.
                peers.add(
                        other.fenced() ? peers.size() : 0,
                        new ReplicaRepair.Peer(
                                other.nodeId(),
                                partition != null && partition.isr().contains(id),
                                read -> readFrom(other, replica, read)));
            }
        }
        return peers;
    }

    private ByteBuffer readFrom(BrokerImage other, Partition replica, ReplicaRepair.Read read)
            throws IOException {
        var request =
                new ReadReplica.Request(
                        replica.topicId(),
                        replica.name().partition(),
                        read.currentLeaderEpoch(),
                        read.offset(),
                        read.batchEpoch(),
                        read.setAside());
        try {
            Bytes batches =
                    broker.client()
                            .call(lane, Route.to(other.rpcAddress()), request, READ_TIMEOUT_MS)
                            .join()
                            .batches();
            return ByteBuffer.wrap(batches.array(), batches.offset(), batches.length());
        } catch (CompletionException failure) {
            if (MlogException.causeOf(failure) instanceof MlogException error) {
                throw error;
            }
            throw new IOException(failure);
        }
    }

    @Override
    public CompletableFuture<ReadReplica.Response> read(ReadReplica.Request request) {
        Partition replica =
                broker.log()
                        .image()
                        .topic(request.topicId())
                        .map(topic -> replica(topic.name(), request.partition()))
                        .filter(found -> found.topicId().equals(request.topicId()))
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_ID,
                                        "this broker has no topic with the ID "
                                                + request.topicId()));
        var read =
                new ReplicaRepair.Read(
                        request.currentLeaderEpoch(),
                        request.offset(),
                        request.batchEpoch(),
                        request.saved());
        return submit(
                reads,
                () -> {
                    try (WorkMemory room = new WorkMemory(broker.memory(), READ_TIMEOUT_MS)) {
                        ByteBuffer batches = replica.repair().read(read, room);
                        return new ReadReplica.Response(
                                Bytes.of(
                                        batches.array(),
                                        batches.arrayOffset() + batches.position(),
                                        batches.remaining()));
                    } catch (IOException failure) {
                        throw new MlogException(
                                ErrorCode.STORAGE_ERROR,
                                "cannot read %s: %s".formatted(replica.name(), failure));
                    }
                });
    }

    @Override
    public CompletableFuture<AcceptCorruption.Response> acceptLoss(
            AcceptCorruption.Request request) {
        Partition replica = replica(request.topic(), request.partition());
        return submit(
                attempts, () -> acceptLoss(replica, request.force() ? Loss.FORCE : Loss.ACCEPT));
    }

    private AcceptCorruption.Response acceptLoss(Partition replica, Loss loss) {
        List<OffsetGap> lost =
                new ArrayList<>(
                        givenUp(replica, replica.remoteRepair().attempt(peers(replica), loss)));
        if (replica.log().isCorrupt()) {
            lost.addAll(
                    givenUp(
                            replica,
                            attempt(replica, loss)
                                    .orElseThrow(() ->
                                            new MlogException(
                                                    ErrorCode.STORAGE_ERROR,
                                                    "%s has changed or is offline; repeat the command"
                                                            .formatted(replica.name())))));
        }
        return new AcceptCorruption.Response(lost);
    }

    /** Fails unless the attempt has left nothing corrupt. */
    private static List<OffsetGap> givenUp(Partition replica, RepairResult result) {
        if (!result.accepted().isEmpty()) {
            LOG.error(
                    "{} has lost {}: an operator has accepted that. The corrupt bytes are set aside in {}",
                    replica.name(),
                    ReplicaRepair.describe(result.accepted()),
                    replica.log().directory());
        }
        if (!result.obstacle().isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "%s stays corrupt: %s".formatted(replica.name(), result.obstacle()));
        }
        if (!result.missing().isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "%s of %s may still exist in a place that is unreachable: %s. Wait for it, or add --force"
                            .formatted(
                                    ReplicaRepair.describe(result.missing()),
                                    replica.name(),
                                    String.join(", ", result.unreachable())));
        }
        return result.accepted();
    }

    private Partition replica(String topic, int partition) {
        TopicPartition name = new TopicPartition(topic, partition);
        Partition replica = broker.hosted().find(name);
        if (replica == null) {
            throw broker.hosted().refusal(name);
        }
        return replica;
    }

    private static <T> CompletableFuture<T> submit(ExecutorService executor, Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, executor);
        } catch (RejectedExecutionException _) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "too many repair requests are waiting; retry later");
        }
    }

    @Override
    public ScrubReplicas.Response scrub(boolean start) {
        return scrub.progress(start);
    }

    @Override
    public void report(FindingReport report) {
        long nowMs = broker.timer().nowMs();
        List<Repaired> recent =
                latest.stream().filter(each -> nowMs - each.uptimeMs < DAY_MS).toList();
        if (recent.isEmpty()) {
            return;
        }
        boolean repeated = recent.size() == REPEATED;
        report.broker(
                repeated ? FindingReport.Level.WARNING : FindingReport.Level.ADVICE,
                FindingCause.LOG_REPAIRED,
                "%s has repaired corrupt segments %s since its start, most recently in %s. %s the disk of %s, and run mlog cluster scrub."
                        .formatted(
                                broker.config().node().nodeId(),
                                Plural.of(repairs.get(), "time"),
                                recent.getLast().partition,
                                repeated ? "Replace" : "Check",
                                broker.directory().root()));
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_log_repairs",
                "Repairs that have replaced corrupt segments of a replica.",
                (double) repairs.get());
        samples.gauge(
                "mlog_corrupt_replicas",
                "Replicas with corruption that is not repaired yet.",
                (double)
                        broker.hosted().all().stream()
                                .filter(each -> each.log().isCorrupt())
                                .count());
    }

    /** A running attempt ends when its log closes. */
    @Override
    public void close() {
        closed = true;
        scrub.close();
        attempts.shutdown();
        reads.shutdown();
    }
}
