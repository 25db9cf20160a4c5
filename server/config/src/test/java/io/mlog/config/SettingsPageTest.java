package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.Setting.Trait;
import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the tables in docs/reference/settings.md and topic-configs.md with those in the code. A
 * page may group its rows freely, but has each row exactly once.
 */
final class SettingsPageTest {
    private static final String NO_EFFECT = "Has no effect: ";

    @Test
    void pageForOperatorsHasExactlyTheSettingsOfTheCode() throws IOException {
        assertThat(rows("settings.md", "| Setting | Default | Valid values | Description |"))
                .containsExactlyInAnyOrderElementsOf(
                        Settings.all().stream().map(SettingsPageTest::settingRow).toList());
    }

    @Test
    void pageForOperatorsHasExactlyTheTopicConfigsOfTheCode() throws IOException {
        assertThat(rows("topic-configs.md", "| Config | Default | Valid values | Description |"))
                .containsExactlyInAnyOrderElementsOf(topicConfigRows(true));
    }

    @Test
    void topicConfigsWithoutEffectAreListedSeparately() throws IOException {
        assertThat(rows("topic-configs.md", "| Config | Default | Valid values | Reason |"))
                .containsExactlyInAnyOrderElementsOf(topicConfigRows(false));
    }

    @Test
    void pageForOperatorsNamesWhatChangesWithoutARestart() throws IOException {
        assertThat(Files.readString(page("settings.md")))
                .contains(
                        Settings.with(Trait.DYNAMIC).stream()
                                .map(setting -> "`" + setting.name() + "`")
                                .collect(Collectors.joining(", ", "without a restart: ", ".\n")));
    }

    private static Path page(String name) {
        return Path.of(
                Objects.requireNonNull(System.getProperty("mlog.root")), "docs/reference", name);
    }

    /** The rows of all tables with that header. */
    private static List<String> rows(String page, String header) throws IOException {
        List<String> rows = new ArrayList<>();
        boolean inTable = false;
        for (String line : Files.readAllLines(page(page))) {
            if (line.equals(header) || line.isEmpty()) {
                inTable = !line.isEmpty();
            } else if (inTable && !line.startsWith("|---")) {
                rows.add(line);
            }
        }
        return rows;
    }

    private static List<String> topicConfigRows(boolean withEffect) {
        return TopicConfigs.all().stream()
                .filter(config -> config.documentation().startsWith(NO_EFFECT) != withEffect)
                .map(SettingsPageTest::topicConfigRow)
                .toList();
    }

    private static String topicConfigRow(TopicConfig config) {
        return "| `%s` | %s | %s | %s |"
                .formatted(
                        config.name(),
                        config.defaultValue().isEmpty() ? "–" : config.defaultValue(),
                        config.range(),
                        config.documentation().replace(NO_EFFECT, ""));
    }

    private static String settingRow(Setting<?> setting) {
        String unit = setting.kind().unit();
        return "| `%s` | %s | %s | %s |"
                .formatted(
                        setting.name(),
                        setting.defaultText().orElse("–"),
                        allowed(setting) + (unit.isEmpty() ? "" : ", in " + unit),
                        setting.meaning().replace("|", "\\|"));
    }

    private static String allowed(Setting<?> setting) {
        return setting.kind() instanceof ValueKind.WholeNumber number
                        && number.most() == Long.MAX_VALUE
                ? "a whole number from " + number.least()
                : setting.kind().allowed().replace("|", "\\|");
    }
}
