package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.client.SharedRecord;
import io.mlog.fixtures.Await;
import io.mlog.model.Acks;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code mlog consume --share-group}. Each test has a topic and a group of the same name. */
@Timeout(120)
final class ShareConsumeCommandTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static TestBroker broker;
    private static AdminClient admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory);
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    static void stop() {
        try (TestBroker stopped = broker) {
            admin.close();
            assertThat(stopped.output().lines().filter(line -> line.contains("ERROR"))).isEmpty();
        }
    }

    @Test
    void aCountAcquiresNoMoreAndAcceptsWhatItPrints() throws Exception {
        produce("counted", "a", "b", "c", "d", "e", "f");

        Ran ran =
                Commands.run(
                                LIMIT,
                                consume("counted")
                                        .with(
                                                "--from-beginning",
                                                "--max",
                                                "4",
                                                "--format",
                                                "%o=%s\\n"))
                        .ok();

        assertThat(ran.out().lines()).containsExactly("0=a", "1=b", "2=c", "3=d");
        assertThat(group("counted")).contains("\"members\":[]");
        assertThat(rest("counted")).containsExactly("4#1", "5#1");
    }

    @Test
    void aBlockedOutputKeepsItsLockAndASignalReleasesIt(@TempDir Path directory) throws Exception {
        admin.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(),
                        Optional.of("blocked"),
                        Map.of("share.record.lock.duration.ms", Optional.of("8000"))));
        produce("blocked", "x".repeat(500_000));
        // The command itself holds the pipe open for reading, and never reads.
        String script = "mkfifo \"$0\" && exec \"$@\" 1<>\"$0\"";
        try (Child child =
                Child.start(
                        inShell(
                                script,
                                directory.resolve("pipe").toString(),
                                consume("blocked").with("--from-beginning")))) {
            Await.eventually(() ->
                    offsets("blocked").contains("\"startOffset\":0")
                            && deliveries("blocked").contains("\"inFlight\":1"));

            assertThat(poll("blocked", Duration.ofSeconds(9))).isEmpty();
            child.signal("TERM");
            assertThat(child.awaitExit(LIMIT)).as(child.output()).isZero();
        }
        assertThat(deliveries("blocked")).contains("\"awaitingRedelivery\":1");
        assertThat(group("blocked")).contains("\"members\":[]");
        assertThat(rest("blocked")).containsExactly("0#2");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void recordsThatAClosedPipeHasNotTakenAreNotAccepted() throws Exception {
        produce("piped", "a", "b", "c");

        // Unlike head, the shell's read takes exactly one line from the pipe.
        Ran ran =
                Commands.run(
                                LIMIT,
                                inShell(
                                        "\"$@\" | { read -r line; echo \"$line\"; }",
                                        "-",
                                        consume("piped").with("--from-beginning")))
                        .ok();

        assertThat(ran.out().lines()).containsExactly("a");
        assertThat(ran.err()).isEmpty();
        assertThat(group("piped")).contains("\"members\":[]");
        assertThat(rest("piped")).map(record -> record.split("#")[0]).containsExactly("1", "2");
    }

    @Test
    void aTerminalIsToldThatAGroupSkipsOldRecords() throws Exception {
        admin.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(),
                        Optional.of("hinted"),
                        Map.of("share.auto.offset.reset", Optional.of("latest"))));
        produce("hinted", "old");
        try (Child child =
                Child.start(
                        consume("hinted")
                                .with("--max", "1")
                                .env("_JAVA_OPTIONS", "-Dmlog.terminal=2"))) {
            child.err()
                    .awaitLine(LIMIT, "the hint", line -> line.contains("gets only new records"));
            Await.eventually(() -> offsets("hinted").contains("\"startOffset\":1"));
            produce("hinted", "new");

            assertThat(child.awaitExit(LIMIT)).isZero();
            assertThat(child.out().text().lines()).containsExactly("new");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--group=g,--group",
        "--partition=0,--partition",
        "--offset=5,mlog group seek",
        "--until-end,--max",
        "--uncommitted,share.isolation.level"
    })
    void anOptionThatDoesNotApplyIsRejected(String option, String advice) throws Exception {
        Ran ran = Commands.run(LIMIT, consume("unused").with(option));

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("--share-group cannot be combined", advice);
    }

    private static Launch consume(String topic) {
        return Launch.bin("mlog", "consume", topic, "--share-group", topic, "-b", broker.address());
    }

    private static Launch inShell(String script, String argument, Launch launch) {
        return new Launch(
                Stream.concat(
                                Stream.of("bash", "-o", "pipefail", "-c", script, argument),
                                launch.command().stream())
                        .toList(),
                launch.environment(),
                Optional.empty(),
                Optional.empty());
    }

    private static void produce(String topic, String... values) {
        admin.records().describeOrCreate(topic).join();
        List<NewRecord> records =
                Stream.of(values)
                        .map(value -> new NewRecord(null, Bytes.utf8(value), List.of()))
                        .toList();
        admin.records().produce(new TopicPartition(topic, 0), records, Acks.ALL).join();
    }

    /** The records that the group still delivers, each as its offset and its delivery count. */
    private static List<String> rest(String topic) {
        return poll(topic, Duration.ofSeconds(20)).stream()
                .map(each -> each.record().offset() + "#" + each.deliveryCount())
                .toList();
    }

    private static List<SharedRecord> poll(String topic, Duration timeout) {
        try (ShareConsumer consumer =
                ShareConsumer.connect(
                        ConnectionConfig.builder().addresses(broker.address()).build(),
                        topic,
                        topic)) {
            return consumer.poll(timeout, 100);
        }
    }

    private static String group(String name) throws IOException {
        return call("DescribeGroup", name, "");
    }

    private static String offsets(String name) throws IOException {
        return call("DescribeShareOffsets", name, "");
    }

    private static String deliveries(String name) throws IOException {
        return call(
                "DescribeDeliveries",
                name,
                ",\"partitions\":[{\"topic\":\"" + name + "\",\"partition\":0}]");
    }

    private static String call(String type, String group, String more) throws IOException {
        return JsonRpc.call(
                broker.rpcPort(),
                "{\"id\":1,\"type\":\"%s\",\"group\":\"%s\"%s}".formatted(type, group, more));
    }
}
