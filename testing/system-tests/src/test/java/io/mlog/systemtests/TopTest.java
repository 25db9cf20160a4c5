package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.services.text.ShellWord;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mlog top} in a pipe and in a pseudo-terminal. */
@Timeout(180)
class TopTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir static Path dir;
    private static BrokerProcess broker;

    /** The live view prints no line breaks, which {@link Child#output} would wait for. */
    private final Path screen = dir.resolve("screen");

    @BeforeAll
    static void start() throws Exception {
        broker =
                BrokerProcess.in(dir.resolve("data"))
                        .flag("--cluster-name", "staging")
                        .flag("--create-topics", "orders:1:1,busy:1:1");
        broker.start();
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            admin.produce(ORDERS, NewRecord.of("x"));
            admin.commitOffset("billing", ORDERS, 0);
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void withoutATerminalOneSampleIsPrinted() throws Exception {
        assertThat(Commands.run(LIMIT, top()).ok().out())
                .containsOnlyOnce("cluster staging")
                .containsPattern("orders +1 +0.0 ")
                .containsPattern("billing +1 ")
                .doesNotContain("\033", "__consumer_offsets");
    }

    @Test
    void jsonListsTheBusiestTopicFirstWithItsRate() throws Exception {
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            Await.until(
                    LIMIT,
                    "a sample with a rate",
                    () -> {
                        try (Child top = Child.start(top().with("-o", "json"))) {
                            while (top.isAlive()) {
                                admin.produce(new TopicPartition("busy", 0), NewRecord.of("x"));
                            }
                            assertThat(top.awaitExit(LIMIT)).isZero();
                            return top.out()
                                    .text()
                                    .strip()
                                    .matches(
                                            "\\{.*\\[\\{\"topic\":\"busy\",\"partitions\":1,\"recordsPerSecond\":[1-9].*}");
                        }
                    });
        }
    }

    @Test
    void theLiveViewSurvivesARestartAndCtrlCRestoresTheTerminal() throws Exception {
        try (Child terminal = inTerminal()) {
            awaitOutput("billing");
            broker.kill9();
            try {
                awaitOutput("NOT UPDATED for");
            } finally {
                broker.start();
            }
            try (AdminClient admin = AdminClient.connect(broker.address())) {
                admin.createTopic("after");
                // The other tests need the coordinator.
                admin.committedOffset("billing", ORDERS);
            }
            awaitOutput("\033[Kafter");

            assertQuitsOn('\003', terminal);
        }
    }

    @Test
    void theLiveViewFitsTheTerminalAndQRestoresIt() throws Exception {
        try (Child terminal = inTerminal()) {
            awaitOutput("\033[20;1H\033[KPress q");
            assertQuitsOn('q', terminal);

            assertThat(Files.readString(screen))
                    .doesNotContain("\033[21;1H")
                    .doesNotContainPattern("\\[K[^\033]{51}");
        }
    }

    private void assertQuitsOn(char key, Child terminal) throws Exception {
        terminal.stdin().write(key);
        terminal.stdin().flush();
        terminal.awaitExit(LIMIT);
        assertThat(Files.readString(screen)).contains("\033[?25h\033[?1049lexit 0", "same mode");
    }

    private Child inTerminal() throws IOException {
        Tools.requireOrSkip("script");
        Files.deleteIfExists(screen);
        String shell =
                "trap : INT; stty rows 20 cols 50; mode=$(stty -g); %s; echo exit $?; [ $mode = $(stty -g) ] && echo same mode"
                        .formatted(
                                top().command().stream()
                                        .map(ShellWord::of)
                                        .collect(Collectors.joining(" ")));
        return Child.start(
                Launch.of("script", "-qec", shell, "/dev/null")
                        .env("SHELL", "/bin/sh")
                        .env("TERM", "xterm")
                        .to(screen));
    }

    private void awaitOutput(String text) {
        Await.until(LIMIT, text, () -> Files.readString(screen).contains(text));
    }

    private static Launch top() {
        return Launch.bin(
                "mlog", "top", "-b", broker.address(), "--interval", "100ms", "--timeout", "30s");
    }
}
