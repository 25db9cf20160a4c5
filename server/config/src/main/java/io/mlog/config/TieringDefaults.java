package io.mlog.config;

import static io.mlog.config.Setting.Trait.CLUSTER_WIDE;
import static io.mlog.config.Setting.Trait.DYNAMIC;
import static io.mlog.config.SettingForms.flag;
import static io.mlog.config.SettingForms.number;

import java.util.List;

/** The part of the table of {@link Settings} with the topic defaults for tiered storage. */
public final class TieringDefaults {
    private static final long AS_TOTAL = -2;

    public static final Setting<Boolean> REMOTE_STORAGE_DEFAULT =
            flag(
                            "remote-storage-default",
                            false,
                            "Store remote.storage.enable=true in the configs of each new topic that does not set it. Existing topics do not change. Requires remote-store.")
                    .with(DYNAMIC, CLUSTER_WIDE);
    public static final Setting<Long> LOCAL_RETENTION_MS =
            number(
                            "local-retention-ms",
                            AS_TOTAL,
                            AS_TOTAL,
                            Long.MAX_VALUE,
                            "ms",
                            "Age at which uploaded records of a tiered topic are deleted from the local disk; -2 for the topic's retention.ms, -1 for no limit (topic config local.retention.ms).")
                    .with(DYNAMIC, CLUSTER_WIDE);
    public static final Setting<Long> LOCAL_RETENTION_BYTES =
            number(
                            "local-retention-bytes",
                            AS_TOTAL,
                            AS_TOTAL,
                            Long.MAX_VALUE,
                            "bytes",
                            "Local partition size above which uploaded segments of a tiered topic are deleted from the local disk; -2 for the topic's retention.bytes, -1 for no limit (topic config local.retention.bytes).")
                    .with(DYNAMIC, CLUSTER_WIDE);

    static final List<Setting<?>> ALL =
            List.of(REMOTE_STORAGE_DEFAULT, LOCAL_RETENTION_MS, LOCAL_RETENTION_BYTES);

    private TieringDefaults() {}

    static void requireStore(SettingValues values) {
        if (values.of(REMOTE_STORAGE_DEFAULT) && values.find(RemoteSettings.STORE).isEmpty()) {
            throw new ConfigRefusedException(
                    "remote-storage-default is true, but remote-store is not set: set remote-store on every broker, or remove remote-storage-default");
        }
    }

    /**
     * Rejects a local retention above the total retention. This is no invariant of {@link
     * BrokerConfig}, because stored dynamic settings are applied one at a time.
     *
     * @param changed only the rules that concern these settings are checked
     */
    static void requireWithinRetention(SettingValues values, List<Setting<?>> changed) {
        if (values.find(RemoteSettings.STORE).isPresent()) {
            requireWithin(values, changed, LOCAL_RETENTION_MS, Settings.RETENTION_MS);
            requireWithin(values, changed, LOCAL_RETENTION_BYTES, Settings.RETENTION_BYTES);
        }
    }

    private static void requireWithin(
            SettingValues values,
            List<Setting<?>> changed,
            Setting<Long> local,
            Setting<Long> total) {
        if ((changed.contains(local) || changed.contains(total))
                && exceeds(values.of(local), values.of(total))) {
            throw new ConfigRefusedException(
                    "%s %d exceeds %s %d: set %1$s to a value from 0 to %4$d or to -2, or raise %3$s first"
                            .formatted(
                                    local.name(),
                                    values.of(local),
                                    total.name(),
                                    values.of(total)));
        }
    }

    /** Whether a local retention would keep records that the total retention deletes. */
    public static boolean exceeds(long local, long total) {
        return total >= 0 && (local == -1 || local > total);
    }
}
