package io.mlog.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.terminal.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestReaderTest {
    private final Problems problems = new Problems();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster:",
                "cluster: ''",
                "cluster: [a, b]",
                "Cluster: a",
                "cluster: a\ncluster: b",
                "cluster: a\n---\ncluster: b"
            })
    void aClusterThatIsEmptyMisspelledOrAmbiguousIsAnError(String text) {
        read(text);

        assertThat(problems.lines()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsAFileAsPeopleSaveIt(String encoding) throws IOException {
        String text =
                """
                \uFEFF# Größe 📦
                ---
                topics:
                  no: # not a boolean
                    configs: &week
                      retention.ms: 7d
                      cleanup.policy: [compact, delete]

                  1.10:
                    configs: {<<: *week, retention.ms: 1h}
                  null:
                  007: {}
                ---
                """;
        Manifest file =
                read(
                        new TextFile("file", 1000)
                                .read(
                                        new ByteArrayInputStream(
                                                text.replace("\n", "\r\n")
                                                        .getBytes(Charset.forName(encoding))),
                                        "f"));

        assertThat(problems.lines()).isEmpty();
        assertThat(file.topics()).containsOnlyKeys("no", "1.10", "null", "007");
        assertThat(file.topics().values())
                .flatExtracting(topic -> topic.configs().values())
                .containsExactly(
                        new Manifest.Value(7, "compact,delete"),
                        new Manifest.Value(6, "604800000"),
                        new Manifest.Value(7, "compact,delete"),
                        new Manifest.Value(10, "3600000"));
    }

    /** A tilde stands for a line break. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ~# only a comment | 1: the file declares nothing
                    topics: {}~topcs: {} | 2: unknown key 'topcs'; did you mean 'topics'?
                    topics:~ a:~  partition: 3 | 3: unknown key 'partition'
                    topics:~ a:~ a: | 3: 'a' is already declared at line 2
                    acls: []~topics: | 2: 'topics' has no value
                    topics:~ - name: a | 1: 'topics' must have entries
                    topics:~ a:~  partitions: 0 | 3: 'partitions' must be a whole number
                    topics:~ a:~  configs:~   retention.ms: | 4: 'retention.ms' has no value
                    topics:~ a:~  configs:~   retention.mss: 1 | 4: 'retention.mss' is not a topic config
                    topics: {}~---~acls: [] | 3: a second YAML document
                    topics:~\ta: | 2: invalid YAML
                    topics:~ a\1: | 2: YAML does not allow the character U+0001
                    topics: &a~ b: *a | 2: the alias *a
                    topics: !include other | 1: the YAML tag !include
                    topics: {}~prefixes: [sh | 2: invalid YAML
                    prefixes:~ - | 2: 'prefixes' has no value
                    prefixes: [shop*] | 1: a prefix is not a pattern
                    acls:~ - user: *~   topic: a | 2: write * in quotes
                    acls:~ - {user: a, topic: b, allow: raed} | 2: 'allow' must be one of
                    acls:~ - {user: a, topic: b, group: c} | 2: an ACL needs exactly one
                    quotas:~ - {user: a, request_percentage: NaN} | 2: request_percentage must be a number
                    groups:~ "": {} | 2: the group name is empty
                    settings:~ cluster-key: x | 2: 'cluster-key' is not a setting that can be changed
                    settings:~ max-metadata-version: 11 | 2: max-metadata-version belongs to one cluster
                    """)
    void anErrorGivesItsLine(String text, String error) {
        read(text.replace('~', '\n'));
        assertThat(problems.lines()).singleElement().asString().startsWith("f:" + error);
    }

    @Test
    void rejectsDeepNesting() {
        read("[".repeat(1_000_000));
        assertThat(problems.lines())
                .containsExactly("f:1: the file is nested more than 20 levels deep");
    }

    @Test
    void rejectsAliasesThatMultiply() {
        read(
                "a0: &a0 x\n"
                        + IntStream.range(0, 60)
                                .mapToObj(i -> "a%d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(i + 1, i))
                                .collect(Collectors.joining()));
        assertThat(problems.lines())
                .singleElement()
                .asString()
                .contains("with its aliases expanded");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no",
                "1.10",
                "null",
                "~",
                "",
                "*",
                "<<",
                "\"it's é\"",
                "a:",
                "a: b #c",
                " x\n y \n\n",
                "a\r\nb",
                "a\n\u2028b",
                "\u001b[2J",
                "é📦"
            })
    void writtenTextIsReadBackUnchanged(String text) {
        Yaml read =
                YamlReader.read(
                        YamlWriter.write(Map.of(text, text, "list", List.of(text)), true), 1);
        String escaped = YamlWriter.write(Map.of("a", text + "\n"), false);

        assertThat(escaped).isASCII();
        assertThat(YamlReader.read(escaped, 1).require("a").text()).isEqualTo(text + "\n");
        assertThat(read.require(text).text()).isEqualTo(text);
        assertThat(read.require("list").items()).extracting(Yaml::text).containsExactly(text);
    }

    @Test
    void theMergeKeyOfYqIsAcceptedAndASecondMergeKeyIsRejected() {
        String topics =
                "topics:\n  a: &a {partitions: 3}\n  b: &b {partitions: 5}\n  c:\n    !!merge <<: *a\n";

        assertThat(read(topics).topics().get("c").partitions()).hasValue(3);
        assertThat(problems.lines()).isEmpty();

        read(topics + "    <<: *b\n");
        assertThat(problems.lines())
                .singleElement()
                .asString()
                .startsWith("f:6: a mapping can have only one merge key");
    }

    private Manifest read(String text) {
        ManifestReader reader = new ManifestReader(problems, Integer.MAX_VALUE);
        reader.read(Path.of("f"), "f", text);
        return reader.manifest();
    }
}
