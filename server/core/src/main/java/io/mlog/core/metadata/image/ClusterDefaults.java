package io.mlog.core.metadata.image;

import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The defaults for topics with which the brokers were started, by the names of the settings.
 *
 * <p>Each broker declares its values, and a value changes for the cluster when all registered
 * brokers have declared the same. So one misconfigured broker cannot change what is committed,
 * elected or deleted. A dynamic value for all brokers overrides the agreed one.
 *
 * <p>From metadata version 12 on, brokers also declare the {@link RetentionPolicy#SETTINGS}. These
 * are never agreed: each broker applies its own value.
 *
 * @param sinceBootstrap whether the cluster was bootstrapped with metadata version 11 or later
 * @param declared by broker ID; a broker without values is absent
 */
public record ClusterDefaults(
        boolean sinceBootstrap,
        Map<Integer, Map<String, String>> declared,
        Map<String, String> agreed,
        TopicBackups backups) {
    public static final ClusterDefaults NONE =
            new ClusterDefaults(false, Map.of(), Map.of(), TopicBackups.UNAVAILABLE);

    public static final String REPLICATION_FACTOR = "default-replication-factor";
    public static final String DELETE_TOPIC_ENABLE = "delete-topic-enable";
    public static final int DEFAULT_REPLICAS = 3;

    /** The inherited configs that metadata rules read. A change needs a metadata version. */
    private static final List<String> READ_BY_RULES =
            List.of(
                    TopicConfigs.MIN_INSYNC_REPLICAS,
                    TopicConfigs.UNCLEAN_LEADER_ELECTION,
                    TopicConfigs.REMOTE_COPY_LAG_MS,
                    TopicConfigs.REMOTE_COPY_LAG_BYTES);

    /** Other defaults could reject a coordinator's records, lose them or delay their backup. */
    private static final Set<String> OF_INTERNAL_TOPICS =
            Set.of(
                    TopicConfigs.RETENTION_MS,
                    TopicConfigs.RETENTION_BYTES,
                    TopicConfigs.LOCAL_RETENTION_MS,
                    TopicConfigs.LOCAL_RETENTION_BYTES,
                    TopicConfigs.SEGMENT_BYTES,
                    TopicConfigs.SEGMENT_MS,
                    TopicConfigs.MAX_MESSAGE_BYTES,
                    TopicConfigs.INDEX_INTERVAL_BYTES,
                    TopicConfigs.FLUSH,
                    TopicConfigs.FLUSH_MS,
                    TopicConfigs.FLUSH_MESSAGES);

    public ClusterDefaults {
        declared = Map.copyOf(declared);
        agreed = Map.copyOf(agreed);
    }

    /** The name of the setting for the default of a topic config. */
    public static String settingOf(String topicConfig) {
        return topicConfig.replace('.', '-');
    }

    /**
     * The value as it is typed in the file or after {@code mlog config --set}. There an empty text
     * means "not set", so a comma stands for the empty {@code cleanup.policy}.
     */
    public static String asTyped(String setting, String value) {
        return value.isEmpty() && setting.equals(settingOf(TopicConfigs.CLEANUP_POLICY))
                ? ","
                : value;
    }

    /** Whether a topic that does not set the config follows the brokers' default. */
    public static boolean isInherited(String topic, String config) {
        if (!InternalTopics.contains(topic)) {
            return !config.equals(TopicConfigs.CLEANUP_POLICY);
        }
        // As in Kafka, the states of transactions and share groups have a minimum of their own.
        return OF_INTERNAL_TOPICS.contains(config)
                || (config.equals(TopicConfigs.MIN_INSYNC_REPLICAS)
                        && topic.equals(InternalTopics.CONSUMER_OFFSETS));
    }

    public ClusterDefaults withBackups(TopicBackups other) {
        return new ClusterDefaults(sinceBootstrap, declared, agreed, other);
    }

    public Map<String, String> declaredBy(int brokerId) {
        return declared.getOrDefault(brokerId, Map.of());
    }

    /** The values in an image with this metadata version and these dynamic configs. */
    public InEffect inEffect(int level, Map<ConfigOwner, Map<String, String>> configs) {
        Map<String, String> values = new HashMap<>(agreed);
        if (level >= MetadataLevel.CLUSTER_DEFAULTS) {
            values.putAll(configs.getOrDefault(ConfigOwner.ALL_BROKERS, Map.of()));
        }
        return new InEffect(values, backups);
    }

    /** The values by setting. Brokers check them, and the rules skip an invalid one. */
    public record InEffect(Map<String, String> values, TopicBackups backups) {
        /** The replication factor of a new topic, if there are enough brokers. */
        public int replicationFactor() {
            String value = values.get(REPLICATION_FACTOR);
            return value != null && value.matches("[1-9]\\d{0,8}")
                    ? Integer.parseInt(value)
                    : DEFAULT_REPLICAS;
        }

        public boolean deletesTopics() {
            return !"false".equals(values.get(DELETE_TOPIC_ENABLE));
        }

        /** The default of a topic config, in canonical spelling. */
        public Optional<String> of(String config) {
            String value = values.get(settingOf(config));
            try {
                return value == null
                        ? Optional.empty()
                        : Optional.of(TopicConfigs.known(config).check(value));
            } catch (MlogException invalid) {
                return Optional.empty();
            }
        }

        /** See {@link TopicImage#inherited}. */
        public Map<String, String> inheritedBy(String topic) {
            if (values.isEmpty() && backups == TopicBackups.UNAVAILABLE) {
                return Map.of();
            }
            Map<String, String> inherited = new HashMap<>();
            for (String config : READ_BY_RULES) {
                of(config)
                        .filter(_ -> isInherited(topic, config))
                        .ifPresent(value -> inherited.put(config, value));
            }
            if (backups != TopicBackups.UNAVAILABLE && !InternalTopics.contains(topic)) {
                inherited.put(
                        TopicConfigs.REMOTE_BACKUP_ENABLE,
                        Boolean.toString(backups == TopicBackups.BY_DEFAULT));
            }
            return Map.copyOf(inherited);
        }
    }
}
