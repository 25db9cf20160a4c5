package io.mlog.broker.config;

import java.util.List;
import java.util.Optional;

/** The settings that take effect while a broker runs; the others need a restart. */
public final class ChangeableSettings {
    private static final List<Setting<?>> ALL =
            List.of(
                    Settings.FLUSH,
                    Settings.SEGMENT_BYTES,
                    Settings.SEGMENT_MS,
                    Settings.RETENTION_MS,
                    Settings.RETENTION_BYTES,
                    Settings.COMPACTION_BYTES_PER_SECOND,
                    Settings.INDEX_INTERVAL_BYTES,
                    Settings.MAX_MESSAGE_BYTES,
                    Settings.AUTO_CREATE_TOPICS,
                    Settings.KEEP_UNKNOWN_CONFIGS,
                    Settings.DEFAULT_PARTITIONS,
                    Settings.MAX_METADATA_VERSION,
                    Settings.REASSIGNMENT_BYTES_PER_SECOND,
                    Settings.LOG_LEVEL,
                    BalanceSettings.BALANCE,
                    BalanceSettings.OFFLINE_MS,
                    BalanceSettings.SETTLE_MS,
                    BalanceSettings.DISK_PERCENT,
                    SchemaSettings.SCHEMA_REGISTRY,
                    ShareSettings.DEAD_LETTER_TOPIC_PREFIX,
                    ShareSettings.DEAD_LETTER_AUTO_CREATE,
                    TieringDefaults.REMOTE_STORAGE_DEFAULT,
                    TieringDefaults.LOCAL_RETENTION_MS,
                    TieringDefaults.LOCAL_RETENTION_BYTES);

    private ChangeableSettings() {}

    /** All of them, in the order of {@link Settings#all}. */
    public static List<Setting<?>> all() {
        return ALL;
    }

    /** The one of that name. */
    public static Optional<Setting<?>> find(String name) {
        return ALL.stream().filter(setting -> setting.name().equals(name)).findAny();
    }

    public static boolean contains(Setting<?> setting) {
        return ALL.contains(setting);
    }
}
