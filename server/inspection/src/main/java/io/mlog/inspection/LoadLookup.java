package io.mlog.inspection;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.InternalTopics;
import io.mlog.model.OffsetGap;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.TopicHealth;
import io.mlog.services.Services;
import io.mlog.services.records.LogSummary;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.ConfigEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the response to one DescribeLoad request. Owned by one thread. */
final class LoadLookup {
    private final Services services;
    private final Caller caller;
    private final LedLogs logs;
    private final MetadataImage image;

    /** By the topics' own configs, because resolving all configs of every topic is slow. */
    private final Map<Map<String, String>, DescribeLoad.Retention> retentions = new HashMap<>();

    private final Map<Integer, Boolean> onlineBrokers = new HashMap<>();

    LoadLookup(Services services, Caller caller) {
        this.services = services;
        this.caller = caller;
        this.logs = new LedLogs(services);
        this.image = services.topics().metadata();
    }

    DescribeLoad.Response run() {
        return new DescribeLoad.Response(
                image.topicsByName().values().stream()
                        .filter(topic -> caller.sees(topic.name()))
                        .map(this::load)
                        .toList());
    }

    private DescribeLoad.Topic load(TopicImage topic) {
        int led = 0;
        long records = 0;
        long written = 0;
        long bytes = 0;
        long remoteBytes = 0;
        long uploadLagMs = 0;
        TopicHealth health = TopicHealth.HEALTHY;
        for (PartitionImage partition : topic.partitions()) {
            LogSummary log = logs.summary(topic, partition.partition()).orElse(null);
            if (log != null) {
                led++;
                List<OffsetGap> gaps =
                        logs.gaps(new TopicPartition(topic.name(), partition.partition()));
                records += OffsetGap.records(gaps, log.logStartOffset(), log.highWatermark());
                written += log.highWatermark();
                bytes += log.sizeBytes();
                remoteBytes += log.remoteBytes();
                uploadLagMs = Math.max(uploadLagMs, log.uploadLagMs());
                health = health.worse(replication(topic, partition));
                if (!log.unremarkable()) {
                    health =
                            health.worse(
                                    logs.status(topic, partition.partition())
                                            .map(LoadLookup::storage)
                                            .orElse(TopicHealth.UNKNOWN));
                }
            } else if (!partition.hasLeader()) {
                health = TopicHealth.OFFLINE;
            }
        }
        return new DescribeLoad.Topic(
                topic.name(),
                topic.partitions().size(),
                topic.replicationFactor(),
                led,
                records,
                written,
                bytes,
                remoteBytes,
                uploadLagMs,
                Optional.of(health.word()),
                retention(topic));
    }

    private TopicHealth replication(TopicImage topic, PartitionImage partition) {
        long inSync = partition.isr().stream().filter(this::isOnline).count();
        if (inSync < topic.minInsyncReplicas(partition.replicationFactor())) {
            return TopicHealth.UNDER_MIN_ISR;
        }
        return inSync < partition.replicas().size() - partition.addingReplicas().size()
                ? TopicHealth.UNDER_REPLICATED
                : TopicHealth.HEALTHY;
    }

    /** Without a controller, a failed broker stays in the ISR. */
    private boolean isOnline(int broker) {
        return onlineBrokers.computeIfAbsent(
                broker,
                id ->
                        Optional.ofNullable(image.brokers().get(id))
                                .filter(found -> services.broker().isThere(found.nodeId()))
                                .isPresent());
    }

    private static TopicHealth storage(PartitionStatus log) {
        if (!log.online()) {
            return TopicHealth.OFFLINE;
        }
        return log.problem().isEmpty()
                        && log.remote().filter(PartitionStatus.Remote::needsAttention).isEmpty()
                ? TopicHealth.HEALTHY
                : TopicHealth.LOG_ERROR;
    }

    private Optional<DescribeLoad.Retention> retention(TopicImage topic) {
        if (!caller.may(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())) {
            return Optional.empty();
        }
        // Internal topics do not inherit the same defaults as other topics.
        return Optional.of(
                InternalTopics.contains(topic.name())
                        ? resolve(topic)
                        : retentions.computeIfAbsent(topic.configs(), _ -> resolve(topic)));
    }

    private DescribeLoad.Retention resolve(TopicImage topic) {
        List<ConfigEntry> configs = services.broker().topicConfigs(topic);
        return new DescribeLoad.Retention(
                value(configs, TopicConfigs.CLEANUP_POLICY),
                Long.parseLong(value(configs, TopicConfigs.RETENTION_MS)),
                Long.parseLong(value(configs, TopicConfigs.RETENTION_BYTES)));
    }

    private static String value(List<ConfigEntry> configs, String name) {
        return configs.stream()
                .filter(config -> config.name().equals(name))
                .findFirst()
                .map(ConfigEntry::value)
                .orElseGet(() -> TopicConfigs.known(name).defaultValue());
    }
}
