package io.mlog.core.metadata.image;

import java.util.Map;
import java.util.Optional;

/**
 * Which topics without tiering a cluster backs up. A cluster only moves to a later constant, so no
 * change of this default deletes a backup.
 */
public enum TopicBackups {
    /** None: the cluster has never had a remote store, or its metadata version is too low. */
    UNAVAILABLE,
    /** Those that opt in, because the cluster used its store before metadata version 13. */
    ON_REQUEST,
    /** All that do not opt out. */
    BY_DEFAULT;

    /** Whether the store has a backup of the topic, from which consumers never read. */
    public static boolean isBackupOnly(TopicImage topic) {
        String inherited = topic.inherited().get(TopicConfigs.REMOTE_BACKUP_ENABLE);
        return inherited != null
                && !TopicConfigs.enablesTiering(topic.configs())
                && choice(topic.configs()).orElse(inherited.equals("true"));
    }

    /**
     * Whether a topic's own configs opt in or out; empty if they do neither. An explicit {@code
     * remote.storage.enable=false} also keeps records out of the store, as it does in Kafka.
     */
    public static Optional<Boolean> choice(Map<String, String> configs) {
        return explicitChoice(configs).or(() -> flag(configs, TopicConfigs.REMOTE_STORAGE_ENABLE));
    }

    /** The topic's own {@code remote.backup.enable}. */
    public static Optional<Boolean> explicitChoice(Map<String, String> configs) {
        return flag(configs, TopicConfigs.REMOTE_BACKUP_ENABLE);
    }

    /** The value of {@code remote.backup.enable} if the topic does not set it. */
    public static boolean defaultOf(TopicImage topic) {
        return "true".equals(topic.inherited().get(TopicConfigs.REMOTE_BACKUP_ENABLE))
                && flag(topic.configs(), TopicConfigs.REMOTE_STORAGE_ENABLE).orElse(true);
    }

    /** An earlier release may have stored any value. */
    private static Optional<Boolean> flag(Map<String, String> configs, String name) {
        return Optional.ofNullable(configs.get(name))
                .map(String::trim)
                .filter(value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false"))
                .map(Boolean::parseBoolean);
    }
}
