package io.mlog.broker.findings;

import io.mlog.config.Setting;
import io.mlog.config.Setting.Trait;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Describes the settings that differ between brokers, and the commands that align them. One use.
 */
final class SettingDifferences {
    private final StringJoiner differences = new StringJoiner("; ");
    private final List<Remedy> commands = new ArrayList<>();
    private final Map<String, String> flagsByNode = new TreeMap<>();

    /**
     * Adds a setting that should have the value {@code proposed} on all brokers.
     *
     * @param overriding the nodes that have a dynamic value of their own
     */
    void add(
            Setting<?> setting,
            Map<String, String> byNode,
            String proposed,
            List<String> overriding) {
        StringJoiner each = new StringJoiner(", ", setting.name() + " is ", "");
        byNode.forEach((node, value) -> each.add(shown(value) + " on " + node));
        differences.add(each.toString());
        String typed = ClusterDefaults.asTyped(setting.name(), proposed);
        String assignment = setting.name() + "=" + ShellWord.of(typed);
        if (setting.is(Trait.DYNAMIC)) {
            commands.add(Remedy.of("config --set").with(setting.name() + "=" + typed));
            overriding.forEach(node ->
                    commands.add(
                            Remedy.of("config")
                                    .with("--node=" + node, "--set", setting.name() + "=")));
        } else {
            byNode.forEach((node, value) -> {
                if (!value.equals(proposed)) {
                    flagsByNode.merge(node, " --" + assignment, String::concat);
                }
            });
        }
    }

    /** Adds the value that the whole cluster uses for the setting that was added last. */
    void addInEffect(String value) {
        differences.add(
                shown(value) + " applies until all brokers are started with the same value");
    }

    private static String shown(String value) {
        return value.isEmpty() ? "empty" : value;
    }

    void report(FindingReport report) {
        if (differences.length() == 0) {
            return;
        }
        StringJoiner text = new StringJoiner(". ", "", ".");
        text.add("Cluster-wide settings differ between brokers: " + differences);
        flagsByNode.forEach((node, flags) ->
                text.add(
                        "Restart %s with its other settings and these: mlog server%s"
                                .formatted(node, flags)));
        if (!commands.isEmpty()) {
            text.add("To use one value on all brokers, run " + Remedy.line(commands));
        }
        report.cluster(
                FindingReport.Level.WARNING,
                FindingCause.SETTINGS_DIFFER,
                text.toString(),
                commands.toArray(Remedy[]::new));
    }
}
