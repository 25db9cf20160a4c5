package io.mlog.model;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The topics in which the cluster keeps its own state. This table decides how each is created,
 * backed up and restored. All of them get more replicas when the cluster grows.
 *
 * <p>A partition count never changes, because it decides where a key is stored. Segments are small,
 * because a new leader reads the active segment, which is never compacted.
 *
 * @hidden For mlog's own modules.
 */
public enum InternalTopic {
    /** The schema registry. It is restored first, because records need their schemas. */
    SCHEMAS(
            "_schemas",
            1,
            Restored.BEFORE_RECORDS,
            Map.of(
                    "cleanup.policy", "compact",
                    "max.message.bytes", "4194304",
                    "segment.bytes", "16777216",
                    "flush", "group",
                    "unclean.leader.election.enable", "false")),

    /** Not compacted: the coordinator writes snapshots and deletes the records before them. */
    SHARE_GROUP_STATE(
            InternalTopics.SHARE_GROUP_STATE,
            8,
            Restored.AFTER_RECORDS,
            Map.of(
                    "cleanup.policy", "delete",
                    "compression.type", "producer",
                    "retention.ms", "-1",
                    "retention.bytes", "-1",
                    // The snapshots of all idle keys of a partition are one batch.
                    "max.message.bytes", "8388608",
                    "segment.bytes", "16777216")),

    /** Restored last, so that no offset can be committed before a restore has finished. */
    CONSUMER_OFFSETS(
            InternalTopics.CONSUMER_OFFSETS,
            8,
            Restored.LAST,
            Map.of(
                    "cleanup.policy", "compact",
                    "compression.type", "producer",
                    "segment.bytes", "16777216")),

    /** Not backed up, because a restored cluster starts without transactions. */
    TRANSACTION_STATE(
            InternalTopics.TRANSACTION_STATE,
            8,
            Restored.NEVER,
            Map.of(
                    "cleanup.policy", "compact",
                    "compression.type", "producer",
                    "segment.bytes", "16777216"));

    /** The phases of a restore, in their order. */
    public enum Restored {
        BEFORE_RECORDS,
        WITH_RECORDS,
        AFTER_RECORDS,
        LAST,
        NEVER
    }

    private final String defaultName;
    private final int partitions;
    private final Restored restored;

    // Every row passes an unmodifiable map.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Map<String, String> configs;

    InternalTopic(
            String defaultName, int partitions, Restored restored, Map<String, String> configs) {
        this.defaultName = defaultName;
        this.partitions = partitions;
        this.restored = restored;
        this.configs = configs;
    }

    /** The row of a topic, in a cluster whose schema registry uses {@code schemasTopic}. */
    public static Optional<InternalTopic> of(String topic, String schemasTopic) {
        return topic.equals(schemasTopic) ? Optional.of(SCHEMAS) : reserved(topic);
    }

    /** The row of a topic whose name is reserved. */
    public static Optional<InternalTopic> reserved(String topic) {
        return InternalTopics.contains(topic)
                ? Stream.of(values()).filter(each -> each.defaultName.equals(topic)).findFirst()
                : Optional.empty();
    }

    /** The topic's name. Only the schemas topic can be given another. */
    public String defaultName() {
        return defaultName;
    }

    /** Whether only brokers may create and write it. A mirror may write the schemas topic. */
    public boolean isReserved() {
        return this != SCHEMAS;
    }

    /** The partition count. */
    public int partitions() {
        return partitions;
    }

    /** The configs with which the topic is created. */
    public Map<String, String> configs() {
        return configs;
    }

    /** Whether another value of this config would let retention or compaction delete state. */
    public boolean dependsOn(String config) {
        return configs.containsKey(config)
                && (config.equals("cleanup.policy") || config.startsWith("retention."));
    }

    /** Whether a cluster with a remote store uploads the topic. */
    public boolean isBackedUp() {
        return restored != Restored.NEVER;
    }

    /** When a restore creates the topic. */
    public Restored restored() {
        return restored;
    }
}
