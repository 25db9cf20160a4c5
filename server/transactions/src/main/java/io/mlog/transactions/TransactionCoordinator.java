package io.mlog.transactions;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.ProducerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of this broker: a {@link TransactionRunner} for each partition of {@code
 * __transaction_state} that it leads. Nothing runs before that topic exists.
 *
 * <p>Any thread may call, and is not blocked; the runners belong to the context's owner. Requests
 * are answered as {@link io.mlog.services.transactions.TransactionService} says.
 */
public final class TransactionCoordinator {
    private static final long TICK_MS = 1_000;

    private final CoordinatorContext context;
    private final HostedPartitions hosted;
    private final TopicLoads loads;
    private final TransactionMetrics metrics = new TransactionMetrics();
    private final Map<Integer, TransactionRunner> runners = new TreeMap<>();
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private boolean ticking;

    public TransactionCoordinator(CoordinatorContext context, HostedPartitions hosted) {
        this.context = context;
        this.hosted = hosted;
        loads = new TopicLoads(InternalTopics.TRANSACTION_STATE, "transactions", context.timer());
    }

    /** The partitions have acted on the image; the reconciler calls it in order. */
    public void acted(MetadataImage next) {
        image = next;
        if (partitions() > 0) {
            context.execute(this::followLeaderships);
        }
    }

    MetadataImage image() {
        return image;
    }

    /** Reports the loads that do not finish. */
    public void report(FindingReport report) {
        loads.report(report);
    }

    public MetricSource metrics() {
        return metrics;
    }

    public CompletableFuture<ProducerIdentity> init(
            TransactionalProducer producer, int timeoutMs, String principal) {
        return inTurn(
                () -> runnerOf(producer.transactionalId()).init(producer, timeoutMs, principal));
    }

    public CompletableFuture<Void> add(
            TransactionalProducer producer,
            List<TopicPartition> partitions,
            TransactionVersion version) {
        return inTurn(() -> {
            TransactionRunner runner = runnerOf(producer.transactionalId());
            Map<String, Set<TopicId>> topicIds = new HashMap<>();
            partitions.forEach(each -> topicIds.putAll(knownId(each, TopicId.ZERO)));
            return runner.add(producer, partitions, topicIds, version).thenRun(() -> {});
        });
    }

    public CompletableFuture<Void> enlist(Enlistment asked) {
        TransactionalProducer producer =
                new TransactionalProducer(
                        asked.transactionalId(), asked.producerId(), asked.epoch());
        TopicPartition partition = asked.partition();
        return inTurn(() -> {
            TransactionRunner runner = runnerOf(asked.transactionalId());
            Map<String, Set<TopicId>> topicIds = knownId(partition, asked.topicId());
            return (asked.adds()
                            ? runner.add(
                                    producer, List.of(partition), topicIds, TransactionVersion.V2)
                            : runner.verify(producer, partition, topicIds))
                    .thenRun(() -> {});
        });
    }

    public CompletableFuture<ProducerIdentity> end(
            TransactionalProducer producer, boolean commit, TransactionVersion version) {
        return inTurn(() -> runnerOf(producer.transactionalId()).end(producer, commit, version));
    }

    public CompletableFuture<Void> abort(String id, OptionalLong startMs) {
        return inTurn(() -> runnerOf(id).abort(id, startMs).thenRun(() -> {}));
    }

    public CompletableFuture<Transaction> describe(String id) {
        return inTurn(() ->
                CompletableFuture.completedFuture(withPresentNames(runnerOf(id).describe(id))));
    }

    public CompletableFuture<List<Transaction>> list() {
        return inTurn(
                context::execute,
                () -> {
                    followLeaderships();
                    return CompletableFuture.completedFuture(
                            runners.values().stream()
                                    .flatMap(runner -> runner.all().stream())
                                    .map(this::withPresentNames)
                                    .toList());
                });
    }

    /**
     * Tools compare partitions by name, and would report a renamed one's transaction as hanging.
     */
    private Transaction withPresentNames(Transaction transaction) {
        if (transaction.topicIds().isEmpty()) {
            return transaction;
        }
        List<TopicPartition> present = new ArrayList<>();
        for (TopicPartition each : transaction.partitions()) {
            List<TopicPartition> found =
                    transaction.idsOf(each.topic()).stream()
                            .flatMap(id -> image.topic(id).stream())
                            .filter(topic -> each.partition() < topic.partitions().size())
                            .map(topic -> new TopicPartition(topic.name(), each.partition()))
                            .toList();
            present.addAll(found.isEmpty() ? List.of(each) : found);
        }
        return transaction.withPartitions(present);
    }

    /**
     * A partition that is unknown when its marker is due counts as deleted, so it must be known
     * before. Returns the ID of its topic by name.
     *
     * @param expected the ID that the partition's leader has, or zero
     */
    private Map<String, Set<TopicId>> knownId(TopicPartition partition, TopicId expected) {
        TopicImage topic = image.topicsByName().get(partition.topic());
        if (topic == null
                || image.partition(partition).isEmpty()
                || !(expected.equals(TopicId.ZERO) || expected.equals(topic.id()))) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "the coordinator does not know partition " + partition);
        }
        StateTopic.refuseTransactionsIn(partition);
        return Map.of(topic.name(), Set.of(topic.id()));
    }

    private <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> call) {
        return inTurn(context::executeShort, call);
    }

    private static <T> CompletableFuture<T> inTurn(
            Executor owner, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<CompletableFuture<T>> begun = new CompletableFuture<>();
        owner.execute(() -> {
            try {
                begun.complete(call.get());
            } catch (MlogException refusal) {
                begun.completeExceptionally(refusal);
            }
        });
        return begun.thenCompose(answer -> answer);
    }

    private TransactionRunner runnerOf(String id) {
        return StateTopic.partitionOf(id, image)
                .map(partition -> runner(partition.partition()))
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.NOT_COORDINATOR,
                                "this broker does not coordinate transactional id '" + id + "'"));
    }

    private int partitions() {
        return image.topic(InternalTopics.TRANSACTION_STATE)
                .map(topic -> topic.partitions().size())
                .orElse(0);
    }

    private void followLeaderships() {
        for (int index = 0; index < partitions(); index++) {
            runner(index);
        }
    }

    /**
     * The runner of the present leadership, after the end of an earlier one; null while this broker
     * does not lead.
     */
    private @Nullable TransactionRunner runner(int index) {
        TransactionRunner known = runners.get(index);
        if (known != null && known.isLed()) {
            return known;
        }
        if (known != null) {
            runners.remove(index);
            known.close();
            loads.ended(index);
        }
        Partition partition =
                hosted.find(new TopicPartition(InternalTopics.TRANSACTION_STATE, index));
        return partition == null ? null : begin(partition);
    }

    private @Nullable TransactionRunner begin(Partition partition) {
        int epoch = partition.writer().leaderEpoch();
        // The partition leads before its image arrives here; a topic that an older one lacks
        // would count as deleted, and get no markers.
        int known = image.partition(partition.name()).map(PartitionImage::leaderEpoch).orElse(-1);
        if (epoch == PartitionWriter.NOT_LEADING || known < epoch) {
            return null;
        }
        TransactionRunner runner =
                new TransactionRunner(
                        partition.name(),
                        new StateLog(partition.writer(), epoch, context),
                        loads,
                        context,
                        this::image,
                        metrics);
        runners.put(partition.name().partition(), runner);
        runner.load();
        if (!ticking) {
            ticking = true;
            context.timer().after(TICK_MS, this::tick);
        }
        return runner;
    }

    private void tick() {
        followLeaderships();
        runners.values().forEach(TransactionRunner::tick);
        metrics.open(
                runners.values().stream().flatMap(runner -> runner.open().stream()).toList(),
                context.clock().millis());
        ticking = !runners.isEmpty();
        if (ticking) {
            context.timer().after(TICK_MS, this::tick);
        }
    }
}
