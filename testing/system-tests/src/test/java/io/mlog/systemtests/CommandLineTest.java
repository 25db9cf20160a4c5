package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands in a shell: in pipes, interrupted, and without a broker. */
class CommandLineTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path folder;
    private TestBroker broker;

    @BeforeEach
    void prepare() throws Exception {
        broker = TestBroker.in(folder.resolve("data"));
    }

    @AfterEach
    void endBroker() {
        broker.close();
    }

    @Test
    @Timeout(180)
    void whatTheReaderOfAPipeNeverTookIsNotCommitted() throws Exception {
        broker.start();
        produce(10_000);
        Ran head = shell("\"$mlog\" consumer connect --topic t --id me | head -n 3").ok();
        assertThat(head.out().lines()).containsExactly("0", "1", "2");
        assertThat(
                        shell(
                                        "\"$mlog\" consumer connect --topic t --id me --max 10000 | tail -n 1")
                                .ok()
                                .out())
                .isEqualTo("9999\n");
        assertThat(run("group describe --group me").ok().out()).contains(" 10000 ");

        // 8 KiB are 1860 lines and a part of one; places are noted every KiB.
        Pattern taken = Pattern.compile("\"offset\":1[5-8]\\d\\d,");
        // The reader keeps the pipe open until the shell's stdin is closed.
        String slow =
                "exec 3<&0; \"$mlog\" consumer connect --topic t --id slow --max 10000"
                        + " | { dd bs=4096 count=2 iflag=fullblock; sleep 3; cat <&3; }";
        try (Child pipeline = Child.start(inShell(slow))) {
            Await.until(
                    LIMIT,
                    "the commit of what the reader took",
                    () -> taken.matcher(json("group describe --group slow")).find());
            pipeline.stdin().close();
            assertThat(pipeline.awaitExit(LIMIT)).isZero();
        }
        assertThat(run("group describe --group slow --output json").ok().out())
                .containsPattern(taken);
    }

    @Test
    @Timeout(180)
    void recordsAreWrittenAndPrintedWithAllTheyHave() throws Exception {
        broker.start();
        shell(
                        "printf 'k:v\\r\\nd:\\r\\n' | \"$mlog\" producer connect --topic t --acks 2 --crlf"
                                + " --key-separator : --tombstones --header a=1 --header b=x=y")
                .ok();
        String read = "\"$mlog\" consumer connect --topic t --until-end ";
        assertThat(shell(read + "--from-beginning --format '%p-%o %k=%s %S %h\\n'").ok().out())
                .isEqualTo("0-0 k=v 1 a=1,b=x=y\n0-1 d= -1 a=1,b=x=y\n");
        assertThat(shell(read + "--new").ok().out()).isEmpty();
        assertThat(run("group list").ok().out()).isEqualTo("no groups\n");

        shell(read + "--new --id me").ok();
        produce(3);
        assertThat(shell(read + "--id me").ok().out()).isEqualTo("0\n1\n2\n");
        assertThat(shell(read + "--offset -2").ok().out()).isEqualTo("1\n2\n");
    }

    @Test
    @Timeout(180)
    void aTopicIsCopiedByAPipeAndAWrongLineEndsThat() throws Exception {
        broker.start();
        json("topic create --topic from --partitions 3");
        json("topic create --topic to --partitions 3");
        shell(
                        "printf 'a:1\\nb:2\\nc:\\nd:\\377\\n' | \"$mlog\" producer connect --topic from"
                                + " --acks all --key-separator : --tombstones --header h=x")
                .ok();
        String read =
                "\"$mlog\" consumer connect --from-beginning --until-end --output json --topic ";
        String write = " | \"$mlog\" producer connect --acks all --input json --topic ";
        shell(read + "from" + write + "to").ok();
        String printed = shell(read + "from | sort").ok().out();
        assertThat(printed).contains("\"valueBase64\":\"/w==\"", "\"value\":null").hasLineCount(4);
        assertThat(shell(read + "to | sort").ok().out()).isEqualTo(printed);

        Ran wrong =
                shell(
                        "printf '{\"value\":\"1\"}\\n\\n{\"valeu\":2}\\n{\"value\":\"3\"}\\n'"
                                + write
                                + "few");
        assertThat(wrong.exit()).isEqualTo(1);
        assertThat(wrong.err())
                .contains(
                        "line 3: unknown field 'valeu'",
                        "this line and those after it are not sent")
                .contains("1 record sent, 1 acknowledged");
    }

    @Test
    @Timeout(180)
    void aGroupIsSetBackByOffsetTimeAndPlaceAfterADryRun() throws Exception {
        broker.start();
        produce(10);
        shell("\"$mlog\" consumer connect --topic t --id g --until-end").ok();
        String seek = "group seek --group g --output json ";
        assertThat(run(seek + "--offset 4 --dry-run").ok().out()).isEqualTo(moved(10, 4, false));
        assertThat(run(seek + "--offset 4").ok().out()).isEqualTo(moved(10, 4, true));
        assertThat(shell("\"$mlog\" consumer connect --topic t --id g --max 1").ok().out())
                .isEqualTo("4\n");
        assertThat(run(seek + "--start").ok().out()).isEqualTo(moved(5, 0, true));
        assertThat(run(seek + "--at -1h").ok().out()).isEqualTo(moved(0, 0, true));
        assertThat(run(seek + "--end").ok().out()).isEqualTo(moved(0, 10, true));

        Ran beyond = run(seek + "--offset 11");
        assertThat(beyond.exit()).isEqualTo(1);
        assertThat(beyond.err())
                .contains("the valid offsets of t-0 are 0 to 10, so 11 is out of range");
        Ran unknown = run("group seek --group other --end");
        assertThat(unknown.exit()).isEqualTo(1);
        assertThat(unknown.err()).contains("there is no group 'other'");
        assertThat(run("group seek --group other --topic t --end").ok().out())
                .contains("set for other");
    }

    private static String moved(int from, int to, boolean changed) {
        return "{\"topic\":\"t\",\"partition\":0,\"from\":%d,\"to\":%d,\"changed\":%b}\n"
                .formatted(from, to, changed);
    }

    /** As bash does it when the tabulator is pressed behind the last word. */
    @ParameterizedTest
    @CsvSource({
        "group se, seek",
        "consumer connect --output '', plain json",
        "server --flush '', group os",
        "server --rpc-p, --rpc-port"
    })
    void aShellCompletesCommandsOptionsAndTheirWords(String typed, String completed)
            throws Exception {
        String script =
                "compopt() { :; }; eval \"$(\"$mlog\" completion)\"; eval \"COMP_WORDS=(mlog $typed)\";"
                        + " COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _complete_mlog; echo ${COMPREPLY[*]}";
        Ran ran =
                Commands.run(
                                LIMIT,
                                Launch.of("bash", "-c", script)
                                        .env("mlog", Checkout.bin("mlog"))
                                        .env("typed", typed))
                        .ok();
        assertThat(ran.out().strip()).isEqualTo(completed);
    }

    @Test
    @Timeout(180)
    void whatChangesSomethingTellsScriptsAnObjectForEachThing() throws Exception {
        broker.start();
        assertThat(json("topic create --topic t --partitions 2"))
                .contains(
                        "{\"topic\":\"t\",\"topicId\":\"",
                        "{\"partition\":1,\"leader\":\"node-1\"");
        assertThat(json("topic alter --topic t --config retention.ms=1000000"))
                .isEqualTo(
                        "{\"topic\":\"t\",\"partitions\":2,\"configs\":{\"retention.ms\":\"1000000\"}}\n");
        assertThat(json("producer connect --topic t"))
                .startsWith("{\"sent\":0,\"acknowledged\":0,\"acks\":\"all\",\"ms\":");
        assertThat(json("topic elect --topic t --partition 0"))
                .startsWith("{\"topic\":\"t\",\"partition\":0,\"leaderNodeId\":");
        assertThat(json("topic reassign --topic t --partition 0 --replicas 1"))
                .startsWith("{\"topic\":\"t\",\"partition\":0,\"replicas\":[\"node-1\"]");
        assertThat(json("why topic t"))
                .startsWith("{\"about\":\"topic\",\"name\":\"t\",\"sentences\":[\"");
        json("group seek --group g --topic t --end");
        assertThat(json("group delete --group g"))
                .isEqualTo("{\"group\":\"g\",\"deleted\":true}\n");
        assertThat(json("topic delete --topic t"))
                .isEqualTo("{\"topic\":\"t\",\"deleted\":true}\n");
        assertThat(json("cluster leave --node nobody"))
                .isEqualTo("{\"node\":\"nobody\",\"phase\":\"left\",\"partitions\":0}\n");
    }

    private String json(String command) throws Exception {
        return run(command + " --output json").out();
    }

    private Ran run(String command) throws Exception {
        return Commands.run(LIMIT, mlog(command.split(" ")));
    }

    /** The commands run at the same time, because each is silent for its first seconds. */
    @Test
    @Timeout(120)
    void withoutABrokerACommandSaysSoAndEndsBeforeItsTimeoutWhenInterrupted() throws Exception {
        int nobody = Ports.free(1).getFirst();
        List<Child> children = new ArrayList<>();
        try {
            for (String command :
                    List.of(
                            "consumer connect --topic t --id me",
                            "consumer connect --topic t --group us",
                            "producer connect --topic t",
                            "topic list",
                            "group list",
                            "why topic t")) {
                Child child =
                        Child.start(
                                Launch.bin("mlog", command.split(" "))
                                        .env("MLOG_ADDRS", "'127.0.0.1:" + nobody + "'")
                                        .env("MLOG_TIMEOUT", "3600"));
                children.add(child);
                child.stdin().write("a line\n".getBytes(StandardCharsets.UTF_8));
                child.stdin().flush();
            }
            for (Child child : children) {
                child.err()
                        .awaitLine(
                                LIMIT,
                                "the trouble",
                                line -> line.contains("cannot connect to 127.0.0.1:" + nobody));
                child.signal("INT");
                child.awaitExit(LIMIT);
            }
        } finally {
            children.forEach(Child::close);
        }
    }

    @Test
    void aCommandWaitsAsLongAsItIsTold() throws Exception {
        Launch list =
                Launch.bin(
                        "mlog",
                        "topic",
                        "list",
                        "--addrs",
                        "127.0.0.1:" + Ports.free(1).getFirst());
        for (Launch told :
                new Launch[] {list.with("--timeout", "200ms"), list.env("MLOG_TIMEOUT", "0.2")}) {
            Ran ran = Commands.run(Duration.ofSeconds(20), told);
            assertThat(ran.exit()).isEqualTo(1);
            assertThat(ran.err()).contains("did not succeed within 200 ms");
        }
        Ran wrong = Commands.run(LIMIT, list.env("MLOG_TIMEOUT", "soon"));
        assertThat(wrong.exit()).isEqualTo(2);
        assertThat(wrong.err()).contains("MLOG_TIMEOUT", "'soon'");
    }

    private void produce(int lines) throws Exception {
        try (Child producer =
                Child.start(mlog("producer", "connect", "--topic", "t", "--acks", "all"))) {
            producer.stdin()
                    .write(
                            IntStream.range(0, lines)
                                    .mapToObj(number -> number + "\n")
                                    .collect(Collectors.joining())
                                    .getBytes(StandardCharsets.UTF_8));
            producer.stdin().close();
            assertThat(producer.awaitExit(LIMIT)).isZero();
        }
    }

    private Ran shell(String line) throws Exception {
        return Commands.run(LIMIT, inShell(line));
    }

    private Launch inShell(String line) {
        return Launch.of("sh", "-c", line)
                .env("mlog", Checkout.bin("mlog"))
                .env("MLOG_ADDRS", broker.address());
    }

    private Launch mlog(String... words) {
        return Launch.bin("mlog", words).with("--addrs", broker.address());
    }
}
