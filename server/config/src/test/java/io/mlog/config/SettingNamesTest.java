package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Broker settings are spelled with dashes, so a message must not name them with dots. */
final class SettingNamesTest {
    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\\\n]|\\\\.)*+\"");
    private static final Pattern DOTTED_NAME = Pattern.compile("[a-z]+(?:\\.[a-z]+)+");

    @Test
    void noMessageSpellsASettingWithDots() throws IOException {
        Path root = Path.of(Objects.requireNonNull(System.getProperty("mlog.root")));
        List<String> found = new ArrayList<>();
        for (String module : List.of("broker", "inspection", "partitions", "rpc", "services")) {
            try (Stream<Path> files =
                    Files.walk(root.resolve("server/" + module + "/src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    for (String name : misspelledIn(Files.readString(file))) {
                        found.add(file.getFileName() + ": " + name);
                    }
                }
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void topicConfigsAndKafkaNamesAreNotMisspellings() {
        assertThat(
                        misspelledIn(
                                """
                                log("raise segment.bytes (connection.stall.ms)");
                                alias("offsets.retention.minutes");
                                """))
                .containsExactly("connection.stall.ms");
    }

    /** A literal without a space is no message: it defines Kafka's name for a setting. */
    private static List<String> misspelledIn(String source) {
        Set<String> topicConfigs =
                TopicConfigs.all().stream().map(TopicConfig::name).collect(Collectors.toSet());
        return LITERAL.matcher(source)
                .results()
                .map(MatchResult::group)
                .filter(literal -> literal.contains(" "))
                .flatMap(literal -> DOTTED_NAME.matcher(literal).results())
                .map(MatchResult::group)
                .filter(name -> Settings.named(name.replace('.', '-')).isPresent())
                .filter(name -> !topicConfigs.contains(name))
                .toList();
    }
}
