package io.mlog.shares.state;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.groups.embed.CoordinatorEvents;
import io.mlog.groups.embed.KafkaMetadataView;
import io.mlog.groups.embed.LogLoader;
import io.mlog.model.InternalTopics;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.runtime.Workers;
import io.mlog.shares.cluster.ShareContext;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.share.ShareCoordinator;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Runs Kafka's share coordinator for the partitions of the state topic that this broker leads. It
 * starts with the first such partition. A serial executor passes on lost leaderships, topics and
 * new leaderships, in that order, and loads the partitions; it may block for seconds.
 */
public final class StateCoordinator {
    /** How often idle keys get a snapshot and older records are deleted. It bounds a load. */
    private static final int PRUNE_INTERVAL_MS = 30_000;

    private static final String LOG_PREFIX = "ShareCoordinator";

    private final ShareContext broker;
    private final Workers workers;
    private final Executor executor;
    private final int pruneIntervalMs;
    private final StateLedger ledger;
    private final TopicLoads loads;
    private final LogLoader loader;
    private final AtomicBoolean updatePending = new AtomicBoolean();
    private final CompletableFuture<ShareCoordinator> started = new CompletableFuture<>();

    /** Written by the executor. */
    private volatile @Nullable Running running;

    // Owned by the executor.
    private final StatefulTopics topics;
    private boolean closed;

    private record Running(
            ShareCoordinatorService service,
            KafkaMetadataView view,
            Timer timer,
            Metrics metrics) {}

    public StateCoordinator(ShareContext broker, Workers workers, Executor executor) {
        this(broker, workers, executor, PRUNE_INTERVAL_MS);
    }

    StateCoordinator(ShareContext broker, Workers workers, Executor executor, int pruneIntervalMs) {
        this.pruneIntervalMs = pruneIntervalMs;
        this.broker = broker;
        this.workers = workers;
        this.executor = executor;
        this.ledger = new StateLedger(broker.memory(), () -> broker.image().brokers().size());
        topics = new StatefulTopics(ledger);
        loads = new TopicLoads(InternalTopics.SHARE_GROUP_STATE, "share groups", broker.timer());
        loader =
                new LogLoader(
                        broker.stateLogs(),
                        loads,
                        new StateRecords(broker::image, topics, ledger),
                        executor,
                        (partition, epoch) -> runningService().onElection(partition, epoch),
                        (partition, epoch) -> runningService().onResignation(partition, epoch));
    }

    private ShareCoordinator runningService() {
        return Objects.requireNonNull(running).service;
    }

    /** Reports the loads that do not finish. Any thread. */
    public void report(FindingReport report) {
        loads.report(report);
    }

    /** The coordinator; null until this broker has led a partition. Any thread. */
    @Nullable ShareCoordinator service() {
        return started.getNow(null);
    }

    StateEpochs epochs() {
        return new StateEpochs(broker);
    }

    StateLedger ledger() {
        return ledger;
    }

    /** The metadata or a leadership may have changed. Any thread; does not block. */
    public void update() {
        if (updatePending.compareAndSet(false, true)) {
            executor.execute(this::follow);
        }
    }

    private void follow() {
        updatePending.set(false);
        if (closed || (running == null && partitions().allMatch(each -> epochOf(each) < 0))) {
            return;
        }
        Running current = running == null ? start() : running;
        running = current;
        partitions().filter(this::hasOtherEpoch).forEach(loader::resign);
        followTopics(current, broker.image());
        partitions().forEach(this::elect);
        started.complete(current.service);
    }

    private static IntStream partitions() {
        return IntStream.range(0, StateTopic.PARTITIONS);
    }

    private int epochOf(int partition) {
        return broker.stateLogs().log(partition).map(CoordinatorLog::leaderEpoch).orElse(-1);
    }

    private boolean hasOtherEpoch(int partition) {
        return epochOf(partition) != loader.leaderEpoch(partition);
    }

    private void elect(int partition) {
        int epoch = epochOf(partition);
        if (epoch >= 0 && loader.leaderEpoch(partition) < 0) {
            loader.elect(partition, epoch);
        }
    }

    private void followTopics(Running current, MetadataImage image) {
        topics.changed(image)
                .map(current.view::next)
                .ifPresent(step -> current.service.onMetadataUpdate(step.delta(), step.image()));
    }

    private Running start() {
        Map<String, Integer> settings =
                Map.of(
                        "share.coordinator.state.topic.prune.interval.ms", pruneIntervalMs,
                        "share.coordinator.cold.partition.snapshot.interval.ms", pruneIntervalMs);
        ShareCoordinatorConfig config =
                new ShareCoordinatorConfig(
                        new AbstractConfig(ShareCoordinatorConfig.CONFIG_DEF, settings, false));
        Timer timer = new SystemTimerReaper("share-state-timer", new SystemTimer("share-state"));
        Metrics metrics = new Metrics();
        ShareCoordinatorMetrics shareMetrics = new ShareCoordinatorMetrics(metrics);
        CoordinatorEvents events = new CoordinatorEvents(workers, "share-coordinator", 1);
        CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime =
                loader.<ShareCoordinatorShard>newRuntime(LOG_PREFIX, events, Time.SYSTEM, timer)
                        .withCoordinatorShardBuilderSupplier(
                                () -> new ShareCoordinatorShard.Builder(config))
                        .withCoordinatorMetrics(shareMetrics)
                        .withSerializer(new ShareCoordinatorRecordSerde())
                        .withWriteTimeout(
                                Duration.ofMillis(config.shareCoordinatorWriteTimeoutMs()))
                        .withExecutorService(
                                workers.limitedByCallers(
                                        "share-background", 1, Workers.OnFailure.LOG))
                        .withCachedBufferMaxBytesSupplier(
                                config::shareCoordinatorCachedBufferMaxBytes)
                        .build();
        ShareCoordinatorService service =
                new ShareCoordinatorService(
                        new LogContext("[" + LOG_PREFIX + "] "),
                        config,
                        runtime,
                        shareMetrics,
                        Time.SYSTEM,
                        timer,
                        loader.newWriter());
        service.startup(() -> StateTopic.PARTITIONS);
        return new Running(service, KafkaMetadataView.withShareGroups(), timer, metrics);
    }

    /** Ends a running load, and then stops the coordinator on the executor. Any thread. */
    public void close() {
        loader.close();
        executor.execute(() -> {
            closed = true;
            Running current = running;
            running = null;
            if (current != null) {
                current.service.shutdown();
                Utils.closeQuietly(current.timer, "the share coordinator's timer");
                current.metrics.close();
            }
        });
    }
}
