package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What users of Kafka's tools, rpk, kcat and nats type before they have read anything. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GuessedCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** In this order: a command, and a part of what it prints. {@code $B} is the broker. */
    private static final String WORKING =
            """
            mlog topic create orders -p 3 -r 1 -c retention.ms=86400000 => 3 partitions
            mlog topic --bootstrap-server $B --create --topic logs --replication-factor 1 => created logs
            mlog topic create orders --if-not-exists => already exists
            mlog -b $B topic ls => orders
            mlog topics list --brokers=$B -o json => "name":"logs"
            mlog topic describe orders => retention.ms
            mlog topic info -t orders --all => cleanup.policy
            mlog topic alter orders --partitions 4 => 4 partitions
            echo one | mlog produce logs => 1 record sent, 1 acknowledged (acks=all)
            echo k:two | mlog topic produce logs -K : -H a=b -z gzip -p 0 => acks=all
            echo three | mlog producer connect --addrs $B --topic logs => acks=all
            mlog consume logs -n 1 => one
            mlog consume -b $B -t logs -o beginning -e -f '%k=%s %h;' => k=two a=b;
            mlog consume --topic logs --group readers --from-beginning --max-messages 3 => three
            mlog topic consume logs -o -1 -c 1 => three
            mlog search logs -k k => two
            mlog group ls => readers
            mlog group --describe --group readers => COMMITTED OFFSET
            mlog group seek readers --to-earliest => offsets reset for readers
            mlog group lag readers -o json => "records":3
            mlog group rm readers => deleted readers
            mlog group delete readers --if-exists => does not exist
            mlog topic reassignments orders => no reassignments
            mlog topic delete orders => deleted orders
            mlog topic rm orders --if-exists => does not exist
            mlog -b $B cluster -o json => node-1
            mlog version => , Java
            mlog help topic => Usage: mlog topic COMMAND
            """;

    private static final String WRONG =
            """
            mlog => Usage: mlog COMMAND
            mlog tpoic list => Did you mean 'mlog topic'?
            mlog -b $B topic craete orders => Did you mean 'mlog topic create'?
            mlog create topic orders => Did you mean 'mlog topic create' or 'mlog queue create' or 'mlog link create'?
            mlog pub orders hello => Did you mean 'mlog produce'?
            mlog cluster info => Did you mean 'mlog cluster'?
            mlog group reset-offsets readers => Did you mean 'mlog group seek'?
            mlog consume orders --from-begining => Did you mean '--from-beginning'?
            mlog produce orders --broker-list $B => Did you mean '--bootstrap-server'?
            """;

    @TempDir static Path folder;
    private TestBroker broker;
    private String early = "";

    /** The first command is typed before there is a broker. */
    @BeforeAll
    void start() throws Exception {
        broker = TestBroker.in(folder.resolve("data"));
        try (Child list = Child.start(launch("mlog topic list --timeout 2m"))) {
            list.err().awaitLine(LIMIT, "the hint", line -> line.contains("mlog server"));
            broker.start();
            list.awaitExit(LIMIT);
            early = list.err().text() + list.out().text();
        }
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void withoutABrokerACommandFirstSaysHowToStartOneAndKeepsTrying() {
        assertThat(early)
                .startsWith("mlog: no broker is reachable at " + broker.address())
                .endsWith("no topics\n");
    }

    @TestFactory
    Stream<DynamicTest> aGuessedCommandWorks() {
        return guesses(WORKING, 0);
    }

    @TestFactory
    Stream<DynamicTest> aWrongGuessGetsASuggestion() {
        return guesses(WRONG, 2);
    }

    private Stream<DynamicTest> guesses(String table, int exit) {
        return table.lines()
                .map(line -> line.split(" => "))
                .map(row -> DynamicTest.dynamicTest(row[0], () -> check(row[0], exit, row[1])));
    }

    private void check(String command, int exit, String part) throws Exception {
        Ran ran = shell(command);
        assertThat(ran.out() + ran.err()).as(command).contains(part);
        assertThat(ran.exit()).as(command).isEqualTo(exit);
    }

    @Test
    void aValueIsNeverReadAsAFileOrAsAShortFlag() throws Exception {
        Files.writeString(folder.resolve("carol"), "the-content");
        shell("echo v | mlog produce keys --key @carol").ok();
        shell("echo v | mlog produce keys --key -brown").ok();
        assertThat(shell("mlog consume keys -e -f '%k;'").ok().out().strip())
                .isEqualTo("@carol;-brown;");
    }

    @Test
    void controlCharactersOfANameAreEscaped() throws Exception {
        shell("mlog topic create names").ok();
        for (String command : List.of("seek -t names --end", "describe", "delete", "delete")) {
            Ran ran = shell("mlog group " + command + " \"$(printf 'a\\033[2Jb')\"");
            assertThat(ran.out() + ran.err())
                    .as(command)
                    .contains("a\\u001b[2Jb")
                    .doesNotContain("\033");
        }
    }

    @Test
    void quotesInTheClientFileAreNoPartOfAValue() throws Exception {
        Files.writeString(folder.resolve("client.conf"), "addrs=\"" + broker.address() + "\"\n");
        assertThat(shell("MLOG_ADDRS= mlog cluster --client-config client.conf").ok().out())
                .contains(broker.address());
    }

    @Test
    void aSecondLineInAPasswordFileCausesAWarning() throws Exception {
        Files.writeString(folder.resolve("password"), "hunter2\nhunter3\n");
        assertThat(shell("mlog topic ls --login a --password-file password --timeout 1").err())
                .contains("password has more than one line")
                .doesNotContain("hunter");
    }

    /** A program that prints its arguments stands in for Java. */
    @ParameterizedTest
    @CsvSource({
        "produce orders, true",
        "consume orders, true",
        "consumer connect, true",
        "-b server --tls consume orders, true",
        "--brokers=host --verbose produce orders, true",
        "-bhost topic --timeout 1 produce orders, true",
        "-b consume topic list, false",
        "topic describe produce, false",
        "topic --list, false"
    })
    void commandsThatMoveRecordsGetTheOptimizingCompiler(
            String words, boolean moves, @TempDir Path home) throws Exception {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Launch launch = Launch.bin("mlog", words.split(" ")).env("MLOG_JAVA_HOME", home.toString());
        String options = Commands.run(LIMIT, launch.env("MLOG_JVM_OPTS", "")).ok().out();
        assertThat(options).contains(moves ? "-Xms64m" : "-Xmx128m").endsWith(words + "\n");
        assertThat(options.contains("TieredStopAtLevel")).isEqualTo(!moves);
    }

    private Ran shell(String line) throws Exception {
        return Commands.run(LIMIT, launch(line));
    }

    /** A line that names the broker has a default address that is not valid. */
    private Launch launch(String line) {
        return Launch.of("sh", "-c", "cd \"$folder\" && " + line)
                .env("PATH", Checkout.root().resolve("bin") + ":" + System.getenv("PATH"))
                .env("folder", folder.toString())
                .env("B", broker.address())
                .env("MLOG_ADDRS", line.contains("$B") ? "not an address" : broker.address());
    }
}
