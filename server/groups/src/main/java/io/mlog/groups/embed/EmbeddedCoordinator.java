package io.mlog.groups.embed;

import com.yammer.metrics.core.MetricsRegistry;
import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.GroupTopics;
import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsClock;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.runtime.Workers;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.Timer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Kafka's coordinator, and passes topics and leaderships to it in the right order. The calls
 * about one partition must come in order.
 */
public final class EmbeddedCoordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCoordinator.class);

    private static final String LOG_PREFIX = "GroupCoordinator";

    static {
        // Kafka's unused global metrics add a shutdown hook, which throws once the JVM is stopping.
        // A coordinator that starts during a clean stop would then end the broker.
        Exit.setShutdownHookAdder((_, _) -> {});
    }

    private final MetricsRegistry yammer = new MetricsRegistry();
    private final Metrics metrics = new Metrics();
    private final GroupCoordinatorService service;
    private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
    private final CoordinatorEvents events;
    private final KeptOffsets kept;
    private final GroupConfigManager configs;
    private final CoordinatorTopics known;
    private final TopicUpdates feed;
    private final GroupMemory memory;
    private final LogLoader loader;
    private final ExecutorService loaderThread;
    private final ExecutorService deletedTopicsThread;
    private final UnloadedDeletion deletion;
    private final int writeTimeoutMs;
    private volatile boolean closed;

    /** Starts the coordinator; closing it also closes the timer. */
    public EmbeddedCoordinator(
            GroupsConfig config,
            CoordinatorLogs logs,
            TopicLoads loads,
            Workers workers,
            RecordObserver observer,
            GroupMemory memory,
            Persister shareStates,
            PartitionMetadataClient endOffsets,
            Time time,
            OffsetsClock offsetsClock,
            Timer timer) {
        this.memory = memory;
        writeTimeoutMs = config.writeTimeoutMs();
        // The queue holds one task for each load, and the deletions that clients wait for.
        loaderThread =
                workers.bounded(
                        "group-loader", 1, Integer.MAX_VALUE, Workers.OnFailure.STOP_BROKER);
        kept =
                new KeptOffsets(
                        new KeptPartition.Context(
                                this::runtime, logs, shareStates, time, timer, writeTimeoutMs));
        loader =
                new LogLoader(
                        logs,
                        loads,
                        new GroupRecords(observer, memory, kept, time, offsetsClock),
                        loaderThread,
                        (partition, epoch) -> requests().onElection(partition, epoch),
                        (partition, epoch) -> requests().onResignation(partition, epoch));
        deletion = new UnloadedDeletion(logs, loader, memory, time);
        GroupCoordinatorConfig settings = CoordinatorSettings.of(config, time, offsetsClock);
        configs = new GroupConfigManager(settings, CoordinatorSettings.share());
        events = new CoordinatorEvents(workers, "group-coordinator-", settings.numThreads());
        GroupCoordinatorMetrics groupMetrics = new GroupCoordinatorMetrics(yammer, metrics);
        Optional<Plugin<Authorizer>> authorizer =
                Optional.of(Plugin.wrapInstance(new CallerAuthorizer(), metrics, "authorizer"));
        runtime =
                loader.<GroupCoordinatorShard>newRuntime(LOG_PREFIX, events, time, timer)
                        .withCoordinatorShardBuilderSupplier(() ->
                                new GroupCoordinatorShard.Builder(settings, configs)
                                        .withAuthorizerPlugin(authorizer))
                        .withCoordinatorMetrics(groupMetrics)
                        .withSerializer(new GroupCoordinatorRecordSerde())
                        .withWriteTimeout(Duration.ofMillis(writeTimeoutMs))
                        .withExecutorService(
                                workers.bounded(
                                        "group-background",
                                        1,
                                        Integer.MAX_VALUE,
                                        Workers.OnFailure.LOG))
                        .withCachedBufferMaxBytesSupplier(settings::cachedBufferMaxBytes)
                        .build();
        service =
                newService(
                        new LogContext("[" + LOG_PREFIX + "] "),
                        settings,
                        runtime,
                        groupMetrics,
                        configs,
                        shareStates,
                        timer,
                        endOffsets,
                        Optional.empty(),
                        time);
        service.startup(() -> OffsetsTopic.PARTITIONS);
        deletedTopicsThread =
                workers.limitedByCallers("group-deleted-topics", 1, Workers.OnFailure.LOG);
        known = new CoordinatorTopics(service, runtime, deletedTopicsThread);
        feed = new TopicUpdates(known::apply, workers);
    }

    /** Kafka's builder always uses its own event threads, and the constructor is not public. */
    private static GroupCoordinatorService newService(Object... arguments) {
        try {
            Constructor<?> constructor = GroupCoordinatorService.class.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return (GroupCoordinatorService) constructor.newInstance(arguments);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new LinkageError("cannot construct Kafka's group coordinator", e);
        }
    }

    private CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime() {
        return runtime;
    }

    /** See {@link CoordinatorEvents#continueOnOwnThread}. */
    public Executor ownThreads() {
        return events::continueOnOwnThread;
    }

    /** The offsets of deleted topics. */
    public KeptOffsets kept() {
        return kept;
    }

    /** The object that answers requests. */
    public GroupCoordinator requests() {
        return service;
    }

    /** Takes the cluster's topics; called in order, by one thread. */
    public void metadataChanged(GroupTopics topics) {
        if (closed) {
            return;
        }
        try {
            feed.offer(topics);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * All configs that the group has from now on; its members learn them with their heartbeats.
     * Those that this build refuses were stored by another: the group then keeps what it had.
     */
    public void configure(String group, Map<String, String> set) {
        Properties properties = new Properties();
        // the check before they are stored strips them, this does not
        OwnGroupConfigs.without(set).forEach((name, value) -> properties.put(name, value.strip()));
        try {
            configs.updateGroupConfig(group, properties);
        } catch (KafkaException | IllegalArgumentException refused) {
            LOG.error(
                    "ignoring the stored configs {} of group '{}' on this broker: {}",
                    set,
                    group,
                    refused.getMessage());
        }
    }

    /**
     * Makes share groups forget topics that were deleted while the groups were not loaded. Never
     * blocks, and may have no effect; the caller repeats it while it finds such topics.
     */
    public void forgetTopics(Set<Uuid> topicIds) {
        known.repeatDeletion(topicIds);
    }

    /** Loads the partition, even if it is loaded already. */
    public synchronized void becomeLeader(int partition, int leaderEpoch) {
        if (closed) {
            return;
        }
        if (!feed.fed()) {
            throw new IllegalStateException(
                    "this broker leads "
                            + OffsetsTopic.NAME
                            + "-"
                            + partition
                            + " but has no metadata");
        }
        loader.elect(partition, leaderEpoch);
    }

    /** Drops the partition's state and loads it again, if this broker leads it. Any thread. */
    public void reload(int partition) {
        loader.reload(partition);
    }

    /** Deletes a group that did not fit into memory; fails with Kafka's exceptions. */
    public CompletableFuture<Void> deleteUnloaded(String group) {
        return writeBetweenLoads(() -> deletion.delete(group));
    }

    /** Records that the state of a share group that did not fit into memory is being deleted. */
    public CompletableFuture<Void> markUnloadedStateDeleting(String group) {
        return writeBetweenLoads(() -> deletion.markStateDeleting(group));
    }

    private CompletableFuture<Void> writeBetweenLoads(Supplier<CompletableFuture<Void>> write) {
        try {
            return CompletableFuture.supplyAsync(write, loaderThread)
                    .thenCompose(committed ->
                            committed
                                    .orTimeout(writeTimeoutMs, TimeUnit.MILLISECONDS)
                                    .exceptionally(_ -> {
                                        throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
                                    }));
        } catch (RejectedExecutionException ended) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
    }

    /**
     * Unloads the partition.
     *
     * @param newEpoch an epoch older than the present leadership ends nothing
     * @return whether the partition was led
     */
    public synchronized boolean stopLeading(int partition, OptionalInt newEpoch) {
        int current = loader.leaderEpoch(partition);
        if (closed || current < 0 || newEpoch.orElse(current) < current) {
            return false;
        }
        loader.resign(partition);
        return true;
    }

    /** Unloads every partition, for good: later calls have no effect. */
    public synchronized void stopLeading() {
        closed = true;
        IntStream.range(0, OffsetsTopic.PARTITIONS).forEach(loader::resign);
    }

    /** Ends the coordinator and its threads. */
    @Override
    public void close() {
        closed = true;
        memory.close();
        feed.close();
        loader.close();
        loaderThread.close();
        service.shutdown();
        feed.await();
        deletedTopicsThread.shutdown();
        metrics.close();
        yammer.shutdown();
    }
}
