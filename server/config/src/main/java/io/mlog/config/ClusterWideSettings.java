package io.mlog.config;

import io.mlog.config.Setting.Trait;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The settings that describe the cluster, and not one broker or its machine. */
public final class ClusterWideSettings {

    private ClusterWideSettings() {}

    /** The settings that should be equal on all brokers. None of them is a secret. */
    public static List<Setting<?>> mustMatch() {
        return Settings.with(Trait.CLUSTER_WIDE);
    }

    /** The entries that a new broker takes over from this file, as written, including secrets. */
    public static Map<Setting<?>, String> entriesOf(ConfigFile file) {
        Map<Setting<?>, String> entries = new LinkedHashMap<>();
        for (Trait trait : List.of(Trait.CLUSTER_WIDE, Trait.INHERITED, Trait.INHERITED_FILE)) {
            Settings.with(trait)
                    .forEach(setting ->
                            file.entry(setting)
                                    .ifPresent(entry ->
                                            entries.put(
                                                    setting,
                                                    namesFile(setting)
                                                            ? Quotes.without(entry.text())
                                                            : entry.text())));
        }
        return entries;
    }

    /** Whether the value may be the path of a file, relative to the configuration file. */
    public static boolean namesFile(Setting<?> setting) {
        return setting.is(Trait.INHERITED_FILE);
    }
}
