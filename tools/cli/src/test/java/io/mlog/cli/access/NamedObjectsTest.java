package io.mlog.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.BrokerServer;
import io.mlog.cli.InProcess;
import io.mlog.config.BrokerConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names as arguments, and names with control characters, against a running broker. */
@Timeout(120)
@Tag("long")
final class NamedObjectsTest {
    private static final String NAME = "a\033[2J\nb";
    private static final String ESCAPED = "a\\u001b[2J\\u000ab";

    @TempDir static Path dir;
    private static BrokerServer broker;

    @BeforeAll
    @Timeout(120)
    static void start() throws IOException {
        broker =
                BrokerServer.start(
                        BrokerConfig.ofFlags(
                                "--data-dir=" + dir.resolve("data"),
                                "--bind-addr=127.0.0.1:0",
                                "--raft-addr=127.0.0.1:0",
                                "--rpc-port=0"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aUserIsNamedByAnArgumentOrByTheOption() throws IOException {
        String password =
                " --new-password-file " + Files.writeString(dir.resolve("one"), "secret\n\n");

        assertThat(run(0, "user set alice" + password)).isEqualTo("created user alice\n");
        assertThat(run(0, "user set --user alice" + password))
                .isEqualTo("changed the password of alice\n");
        assertThat(run(0, "user delete alice")).isEqualTo("deleted user alice\n");
    }

    @Test
    void aSecondLineInThePasswordFileCausesAWarning() throws IOException {
        Path file = Files.writeString(dir.resolve("two"), "secret1\nsecret2\n");

        assertThat(run(0, "user set bob --new-password-file " + file))
                .contains("warning: '" + file + "' has more than one line", "created user bob")
                .doesNotContain("secret");
    }

    @Test
    void controlCharactersInNamesAreEscaped() {
        for (String words :
                new String[] {
                    "acl add --user NAME --consumer --group NAME",
                    "acl list",
                    "acl remove --user NAME --consumer --group NAME",
                    "quota set --client-id NAME --producer-byte-rate 1000",
                    "quota list",
                    "quota remove --client-id NAME",
                    "config --group NAME --set consumer.session.timeout.ms=50000",
                    "cluster leave NAME"
                }) {
            assertThat(run(0, words)).as(words).contains(ESCAPED).doesNotContain("\033");
        }
        for (String words :
                new String[] {
                    "user delete NAME", "transaction describe NAME", "transaction abort NAME"
                }) {
            assertThat(run(1, words)).as(words).contains("a\\u001b[2J").doesNotContain("\033");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "user delete | the user name is missing",
                "user set a --user b | given twice",
                "cluster leave | the node id is missing",
                "cluster leave a --node b | given twice",
                "transaction describe | the transactional id is missing",
                "transaction abort a --id b | given twice",
                "transaction abort a --topic t | either a transactional id",
                "why topic | the topic name is missing"
            })
    void aMissingOrRepeatedNameIsWrongUsage(String words, String message) {
        assertThat(run(2, words)).contains(message);
    }

    private static String run(int exit, String words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String line = words.replace("NAME", NAME) + " --addrs " + broker.clientAddress();
        int found = InProcess.run(out, out, line.split(" "));
        assertThat(found).as("%s: %s", words, text).isEqualTo(exit);
        return text.toString();
    }
}
