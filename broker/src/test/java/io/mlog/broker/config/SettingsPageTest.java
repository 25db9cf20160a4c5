package io.mlog.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Holds the tables in docs/reference/settings.md against those in the code. */
final class SettingsPageTest {
    @Test
    void pageForOperatorsHasExactlyTheSettingsOfTheCode() throws IOException {
        assertThat(page()).contains(settings());
    }

    @Test
    void pageForOperatorsHasExactlyTheTopicConfigsOfTheCode() throws IOException {
        assertThat(page()).contains(topicConfigs());
    }

    @Test
    void pageForOperatorsNamesWhatChangesWithoutARestart() throws IOException {
        assertThat(page())
                .contains(
                        ChangeableSettings.all().stream()
                                .map(setting -> "`" + setting.name() + "`")
                                .collect(Collectors.joining(", ", "at once: ", ".\n")));
    }

    private static String page() throws IOException {
        return Files.readString(
                Path.of(Objects.requireNonNull(System.getProperty("mlog.root")))
                        .resolve("docs/reference/settings.md"));
    }

    private static String topicConfigs() {
        StringBuilder table =
                new StringBuilder(
                        "| topic config | default | allowed | meaning |\n|---|---|---|---|\n");
        for (TopicConfig config : TopicConfigs.all()) {
            table.append(
                    "| `%s` | %s | %s | %s |\n"
                            .formatted(
                                    config.name(),
                                    config.defaultValue().isEmpty() ? "–" : config.defaultValue(),
                                    config.range(),
                                    config.documentation()));
        }
        return table.append('\n').toString();
    }

    private static String settings() {
        StringBuilder table =
                new StringBuilder("| setting | default | allowed | meaning |\n|---|---|---|---|\n");
        for (Setting<?> setting : Settings.all()) {
            String unit = setting.kind().unit();
            table.append(
                    "| `%s` | %s | %s | %s |\n"
                            .formatted(
                                    setting.name(),
                                    setting.defaultText().orElse("–"),
                                    allowed(setting) + (unit.isEmpty() ? "" : ", in " + unit),
                                    setting.meaning().replace("|", "\\|")));
        }
        return table.append('\n').toString();
    }

    private static String allowed(Setting<?> setting) {
        return setting.kind() instanceof ValueKind.WholeNumber number
                        && number.most() == Long.MAX_VALUE
                ? "a whole number from " + number.least()
                : setting.kind().allowed().replace("|", "\\|");
    }
}
