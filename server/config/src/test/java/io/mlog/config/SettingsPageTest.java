package io.mlog.config;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.Setting.Trait;
import io.mlog.scale.ManualPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the tables of docs/reference/settings.md. */
final class SettingsPageTest {
    private static final ManualPage PAGE = ManualPage.at("reference/settings.md");

    /** Each section of the page, with a pattern for the names of its settings. */
    private static final Map<String, String> SECTIONS =
            Map.ofEntries(
                    entry(
                            "node",
                            "node-id|cluster-name|data-dir|rack|machine|peer|bootstrap(-expect)?|max-metadata-.*|finish-upgrade"),
                    entry("addresses", ".*(-addr|-port|listeners)"),
                    entry(
                            "topics",
                            ".*-topics|default-.*|delete-topic-.*|undelete-.*|keep-unknown-.*|max-message-bytes"),
                    entry("storage", "flush.*|(journal|disk|recovery|segment|index)-.*"),
                    entry("cleanup", "(retention|compaction)-.*"),
                    entry("tiering", "(remote|local-retention)-.*"),
                    entry("replication", "(isr|election|replication|reassignment)-.*"),
                    entry("balancing", "balance.*"),
                    entry("groups", "(group|offsets|dead-letter)-.*"),
                    entry("producers", "(producer|transaction).*"),
                    entry("schemas", "schema.*"),
                    entry("connections", ".*connection.*|fetch-.*|event-loops|max-frame-bytes"),
                    entry("encryption", "tls(?!-client).*|cluster-key|sealing|insecure"),
                    entry(
                            "access",
                            "(login|tls-client|listener-|principal|plain).*|(?!oauth).*-users?|acls|allow-everyone-.*"),
                    entry("providers", "(oauth|kubernetes|kerberos|link-token)-.*"),
                    entry("http", "console|http-.*|metrics-token"),
                    entry("logging", "log-.*"));

    @Test
    void everySettingIsInExactlyOneSection() {
        for (Setting<?> setting : described()) {
            assertThat(SECTIONS.values().stream().filter(setting.name()::matches))
                    .as("patterns in SECTIONS that match %s", setting.name())
                    .hasSize(1);
        }
    }

    @Test
    void thePageHasTheSettingsOfTheCode() {
        SECTIONS.forEach((section, names) -> PAGE.assertSection(section, table(names)));
    }

    @Test
    void thePageHasKafkasNamesForSettings() {
        List<List<String>> rows =
                KafkaBrokerConfigs.KNOWN.stream()
                        .map(known -> List.of(code(known.name()), code(known.setting().name())))
                        .toList();
        String withoutEffect =
                KafkaBrokerConfigs.WITHOUT_EFFECT.stream()
                        .map(setting -> code(setting.name()))
                        .collect(Collectors.joining(" and "));
        PAGE.assertSection(
                "kafka names",
                ManualPage.table(List.of("Kafka's name", "Setting"), rows)
                        + "\nKafka's reassignment tool also sets %s, which have no effect."
                                .formatted(withoutEffect));
    }

    /** The page of the topic configs describes the other settings. */
    private static List<Setting<?>> described() {
        List<Setting<?>> settings = new ArrayList<>(Settings.all());
        ClusterDefaultSettings.DERIVED.forEach(derived -> settings.remove(derived.setting()));
        return settings;
    }

    private static String table(String names) {
        return ManualPage.table(
                List.of("Setting", "Default", "Valid values", "Description"),
                described().stream()
                        .filter(setting -> setting.name().matches(names))
                        .map(SettingsPageTest::row)
                        .toList());
    }

    private static List<String> row(Setting<?> setting) {
        return List.of(
                code(setting.name()),
                setting.defaultText().orElse("–"),
                allowed(setting.kind()),
                setting.meaning().replace("*", "\\*")
                        + (setting.is(Trait.DYNAMIC) ? " *Dynamic.*" : "")
                        + (setting.is(Trait.CLUSTER_WIDE) ? " *Cluster-wide.*" : ""));
    }

    /** Shortens the wording of error messages for a table cell. */
    private static String allowed(ValueKind<?> kind) {
        if (kind instanceof ValueKind.WholeNumber(long least, long most, String unit)) {
            String end = most == Long.MAX_VALUE ? " or more" : " to " + most;
            return (least + end + " " + unit).strip();
        } else if (kind instanceof ValueKind.Repeated<?> repeated) {
            return "list: " + allowed(repeated.one());
        } else if (kind instanceof ValueKind.Address) {
            return kind.placeholder();
        }
        return kind.allowed().replaceFirst("^(one|the path) of ", "");
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
