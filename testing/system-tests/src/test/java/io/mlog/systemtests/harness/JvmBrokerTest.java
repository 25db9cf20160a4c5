package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.Version;
import io.mlog.client.AdminClient;
import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Await;
import io.mlog.storage.file.RealFileStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers in one JVM are as separate as processes, and cannot fail or leak unnoticed. */
class JvmBrokerTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir private Path directory;

    @Test
    void eachBrokerHasItsOwnLogAndKeepsItsDataAcrossARestart() throws Exception {
        try (TestBroker first = new TestBroker(directory.resolve("first"));
                TestBroker second = new TestBroker(directory.resolve("second"))) {
            startWithTopic(first, "of-the-first");
            startWithTopic(second, "of-the-second");
            first.stop();
            second.stop();

            assertThat(first.output()).contains("of-the-first").doesNotContain("of-the-second");
            assertThat(second.output()).contains("of-the-second").doesNotContain("of-the-first");
            assertThat(first.isRunning()).isFalse();
            first.start();
            try (AdminClient admin = AdminClient.connect(first.address())) {
                assertThat(admin.describeTopic("of-the-first").partitions()).hasSize(1);
            }
        }
    }

    private static void startWithTopic(TestBroker broker, String topic) throws Exception {
        broker.start();
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            admin.createTopic(topic);
        }
        Await.until(LIMIT, "the audit event", () -> broker.output().contains(topic));
    }

    @Test
    void aThreadThatOutlivesItsBrokerFailsTheTest() throws Exception {
        JvmIncarnation broker = started();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (var _ = broker.enter()) {
            Thread.ofPlatform().daemon().name("forgotten").start(release::join);
        }

        try {
            assertThatThrownBy(() -> broker.stop(Duration.ZERO))
                    .hasMessageContainingAll("leaves the threads", "forgotten");
        } finally {
            release.complete(true);
            Await.until(LIMIT, "the stop", () -> !broker.isRunning());
        }
    }

    @Test
    void aFatalErrorStopsTheBrokerAndFailsTheTest() throws Exception {
        JvmIncarnation broker = started();

        broker.fail(new IllegalStateException("a broken invariant"));

        Await.until(LIMIT, "the stop", () -> !broker.isRunning());
        assertThatThrownBy(() -> broker.stop(LIMIT)).hasRootCauseMessage("a broken invariant");
    }

    @Test
    void aFailedStartNamesItsCause() throws Exception {
        try (TestBroker owner = new TestBroker(directory);
                TestBroker intruder = new TestBroker(directory)) {
            owner.start();

            assertThatThrownBy(intruder::start).cause().hasMessageContaining("in use");
        }
    }

    @Test
    void aVariableThatOnlyAProcessReadsIsRejected() throws Exception {
        try (TestBroker broker = new TestBroker(directory)) {
            assertThatThrownBy(broker.environment("MLOG_HEAP", "64m")::start)
                    .hasMessageContaining("use BrokerProcess");
        }
    }

    @Test
    void aBrokerKeepsItsDataBetweenTheJvmAndAProcessAndOnlyTheProcessCanBeKilled()
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory).inJvm()) {
            startWithTopic(broker, "orders");
            if (!TestBroker.ONLY_PROCESSES) {
                assertThatThrownBy(broker::kill9).hasMessageContaining("not started as a process");
            }

            broker.asProcess().kill9();
            assertThat(broker.isRunning()).isFalse();
            broker.inJvm().start();

            assertThat(broker.isRunning()).isTrue();
            assertThat(broker.pid().isPresent()).isEqualTo(TestBroker.ONLY_PROCESSES);
            try (AdminClient admin = AdminClient.connect(broker.address())) {
                assertThat(admin.describeTopic("orders").partitions()).hasSize(1);
            }
        }
    }

    /** Otherwise the balancer of a mixed cluster would wait for the end of an upgrade. */
    @Test
    void aBrokerInTheJvmHasTheVersionOfAProcess() throws Exception {
        assertThat(Commands.runProcess(LIMIT, Launch.bin("mlog", "--version")).ok().out())
                .startsWith("mlog " + Version.VERSION + ",");
    }

    private JvmIncarnation started() throws Exception {
        var flags = new TestBroker(directory).flagsOn(directory);
        JvmIncarnation broker =
                JvmIncarnation.start(
                        BrokerConfig.read(flags, Map.of()), new RealFileStore(), _ -> {});
        Await.until(LIMIT, "the start", broker::hasStarted);
        return broker;
    }
}
