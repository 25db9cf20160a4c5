package io.mlog.services.topics;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.TopicConfigs;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The topic configs that the option {@code --keyed} stands for. Chosen configs override them. */
public final class KeyedTopics {
    private static final long WINDOW_MS = 3_600_000;

    private KeyedTopics() {}

    /**
     * For a new topic, which keeps all records whatever the cluster's defaults are. Retention would
     * delete the current value of a key, and compaction its history.
     */
    public static Map<String, String> ofNewTopic(Map<String, String> chosen) {
        Map<String, String> configs = new LinkedHashMap<>();
        configs.put(TopicConfigs.CLEANUP_POLICY, "delete");
        configs.put(TopicConfigs.RETENTION_MS, "-1");
        configs.put(TopicConfigs.RETENTION_BYTES, "-1");
        configs.putAll(ofExistingTopic(Map.of(), chosen));
        return configs;
    }

    /** For a topic with these configs, which keeps its cleanup, partitioner and window. */
    public static Map<String, String> ofExistingTopic(
            Map<String, String> present, Map<String, String> chosen) {
        KeySettings keys = KeySettings.of(present);
        Map<String, String> configs = new LinkedHashMap<>();
        if (!keys.hasPartitioner()) {
            configs.put(TopicConfigs.KEY_PARTITIONER, "murmur2");
        }
        configs.put(TopicConfigs.KEY_INDEX, "true");
        configs.put(TopicConfigs.KEY_CONDITIONS, "true");
        if (!keys.deduplicates()) {
            configs.put(TopicConfigs.DEDUPLICATION_WINDOW_MS, Long.toString(WINDOW_MS));
        }
        if (!"0".equals(chosen.get(TopicConfigs.DEDUPLICATION_WINDOW_MS))) {
            configs.put(TopicConfigs.MESSAGE_TIMESTAMP_TYPE, "LogAppendTime");
        }
        configs.putAll(chosen);
        return configs;
    }

    /** Whether retention can delete the last record of a key, with these effective configs. */
    public static boolean expiresValues(Map<String, String> configs) {
        return configs.getOrDefault(TopicConfigs.CLEANUP_POLICY, "").contains("delete")
                && Stream.of(TopicConfigs.RETENTION_MS, TopicConfigs.RETENTION_BYTES)
                        .anyMatch(limit -> !configs.getOrDefault(limit, "-1").startsWith("-"));
    }
}
