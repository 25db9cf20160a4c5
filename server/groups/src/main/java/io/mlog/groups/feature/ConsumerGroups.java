package io.mlog.groups.feature;

import io.mlog.config.GroupConfig;
import io.mlog.core.clock.DeletionClock;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.groups.GroupUsage;
import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsClock;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.api.NoGroups;
import io.mlog.groups.coordinator.KafkaGroups;
import io.mlog.groups.embed.GroupConfigTable;
import io.mlog.groups.embed.ShareStorage;
import io.mlog.model.InternalTopic;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupService;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import io.mlog.services.transactions.MarkerCommand;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumer groups on this broker: its coordinator, once it has one, and the service that finds the
 * coordinators of other brokers.
 */
public final class ConsumerGroups implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerGroups.class);

    private final LocalCoordinator coordinator;
    private final TopicLoads loads;
    private final GroupsConfig config;
    private final TopicService clientTopics;
    private final GroupService service;
    private final GroupLagMetrics lag;

    /** Starts nothing yet; {@code shares} is called when the coordinator starts. */
    public ConsumerGroups(FeatureContext broker, Supplier<ShareStorage> shares) {
        config = groupsConfig(broker.config().groups());
        clientTopics = broker.clientTopics();
        loads = new TopicLoads(OffsetsTopic.NAME, "groups", broker.timer());
        coordinator =
                new LocalCoordinator(
                        new HostedLogs(broker.hosted()),
                        logs ->
                                KafkaGroups.start(
                                        config,
                                        logs,
                                        loads,
                                        broker.workers(),
                                        this::create,
                                        shares.get(),
                                        broker.memory(),
                                        broker.clock(),
                                        new AgreedClock(broker.clock())),
                        broker.workers().coalescing("mlog-groups", OnFailure.STOP_BROKER),
                        broker.fatal());
        service =
                new Groups(
                        broker.self().brokerId(),
                        broker.topics(),
                        NewTopic.internal(
                                InternalTopic.CONSUMER_OFFSETS,
                                broker.config().groups().offsetsReplicas()),
                        coordinator,
                        NoGroups::handle,
                        NoGroups::whileLoading,
                        broker.log()::barrier,
                        broker.timer());
        lag =
                new GroupLagMetrics(
                        coordinator::isPresent,
                        service,
                        broker,
                        broker.scans(),
                        InstantSource.system());
    }

    private static GroupsConfig groupsConfig(GroupConfig config) {
        GroupsConfig defaults = GroupsConfig.DEFAULTS;
        return new GroupsConfig(
                config.minSessionTimeoutMs(),
                config.maxSessionTimeoutMs(),
                config.initialRebalanceDelayMs(),
                defaults.streamsInitialRebalanceDelayMs(),
                defaults.consumerSessionTimeoutMs(),
                config.consumerHeartbeatIntervalMs(),
                defaults.maxGroupSize(),
                defaults.offsetMetadataMaxBytes(),
                config.offsetsRetentionMinutes() == GroupConfig.KEEP
                        ? GroupsConfig.KEEP_OFFSETS
                        : config.offsetsRetentionMinutes(),
                defaults.writeTimeoutMs(),
                defaults.threads());
    }

    /** What groups can be configured with. */
    public GroupConfigTable configTable() {
        return new GroupConfigTable(config);
    }

    private CompletableFuture<TopicImage> create(GroupCaller client, NewTopic topic) {
        return CompletableFuture.completedFuture(clientTopics)
                .thenCompose(topics -> topics.by(client.access()).create(topic, false))
                .thenApply(created -> {
                    LOG.info(
                            "created topic {} for the Kafka Streams application of {} at {}",
                            created.name(),
                            client.clientId(),
                            client.host());
                    return created;
                });
    }

    /** Whether this broker has started a coordinator. */
    public boolean coordinates() {
        return coordinator.isPresent();
    }

    @Override
    public void acted(MetadataImage image) {
        coordinator.acted(image);
    }

    /** Ends the offsets of a transaction. */
    public CompletableFuture<Void> complete(MarkerCommand marker) {
        return coordinator.complete(marker);
    }

    /** The service that answers clients. */
    public GroupService service() {
        return service;
    }

    @Override
    public void entered(Phase phase) {
        if (phase == Phase.BEFORE_PARTITIONS_STOP) {
            close();
        }
    }

    /** The number of groups, and how close they are to the memory limit. */
    public GroupUsage usage() {
        return coordinator.usage();
    }

    @Override
    public void report(FindingReport report) {
        loads.report(report);
    }

    @Override
    public void collect(Samples samples) {
        lag.collect(samples);
        GroupUsage usage = usage();
        samples.gauge(
                "mlog_group_coordinator",
                "1 if this broker has started a group coordinator.",
                coordinator.isPresent() ? 1 : 0);
        samples.gauge(
                "mlog_groups", "Consumer groups that this broker coordinates.", usage.groups());
        samples.gauge(
                "mlog_groups_unloaded",
                "Consumer groups that did not fit into memory and are only on disk.",
                usage.unloadedGroups());
        samples.gauge(
                "mlog_group_memory_ratio",
                "Memory usage of the fullest __consumer_offsets partition that this broker leads, as a fraction of the level at which new groups are rejected.",
                usage.fullness());
    }

    /** Ends the coordinator, and tells waiting clients to find another one. Idempotent. */
    @Override
    public void close() {
        coordinator.close();
    }

    /** The module {@code groups} cannot import {@link DeletionClock}. */
    private record AgreedClock(DeletionClock clock) implements OffsetsClock {
        @Override
        public long deletionMs(long nowMs, long retentionMs) {
            return clock.limit(nowMs, retentionMs);
        }

        @Override
        public OptionalLong laterMs() {
            return clock.laterMs();
        }
    }
}
