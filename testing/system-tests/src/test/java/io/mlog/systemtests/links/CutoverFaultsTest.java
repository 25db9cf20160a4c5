package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.sizeLimit;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static io.mlog.systemtests.links.Site.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.fixtures.Await;
import io.mlog.protocol.SwitchLink.Action;
import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Phase;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.NumberWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills brokers during the copying and at each step of a cutover, with three on each side. */
@Tag("scaled")
@CpuHeavy
class CutoverFaultsTest {
    private static ApacheKafka kafka;
    private static ClusterProcesses cluster;
    private static ClusterView view;
    private static Site source;
    private static Site target;

    /** The name of the test's link, topic and group. */
    private final String name = Site.unique("faults");

    enum Victim {
        CONTROLLER,
        LEADER,
        SOURCE_LEADER
    }

    /** The victim at each step. */
    record Kills(Victim copying, Victim started, Victim fenced, Victim drained, Victim promoted) {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kafka = ApacheKafka.in(directory.resolve("kafka"), KafkaRelease.CURRENT, 3).start();
        cluster = ClusterProcesses.in(directory.resolve("mlog"), 3);
        cluster.start();
        view = new ClusterView(cluster);
        source = Site.at(kafka.address());
        target = Site.at(cluster.addresses());
    }

    @AfterAll
    static void stop() {
        kafka.close();
        cluster.close();
        source.close();
        target.close();
    }

    @BeforeEach
    void link() throws Exception {
        source.createTopic(name, 3);
        source.createTopic(name + "-held", 1);
        target.link(name, source, name + ".*");
        target.awaitCopy(source, name);
    }

    static Stream<Kills> kills() {
        return Stream.concat(
                        Stream.of(
                                new Kills(
                                        Victim.LEADER,
                                        Victim.CONTROLLER,
                                        Victim.CONTROLLER,
                                        Victim.SOURCE_LEADER,
                                        Victim.LEADER)),
                        Stream.of(Victim.values())
                                .map(each -> new Kills(each, each, each, each, each)))
                .limit(Scale.of(1, 4));
    }

    @ParameterizedTest
    @MethodSource("kills")
    @Timeout(900)
    void noAcknowledgedRecordIsLostOrDuplicated(Kills kills) throws Exception {
        KafkaSink sink = new KafkaSink(source.address(), name);
        try (NumberWriter writer = new NumberWriter(name, sink, 200);
                var open = openTransaction(source.address(), Map.of(), name + "-held")) {
            writer.awaitAcknowledged(LIMIT, 50);
            killAndRestart(kills.copying);
            writer.awaitAcknowledged(LIMIT, writer.acknowledgedCount() + 50);
            source.commit(name, name, 0, 42);

            // The writer continues until the fence. Its smallest records would pass the fence.
            run(
                    Kind.CUTOVER,
                    new Step("RUNNING", () -> killAndRestart(kills.started)),
                    new Step(
                            "fenced 2 topics",
                            () -> {
                                sink.close();
                                killAndRestart(kills.fenced);
                            }),
                    new Step(
                            "has an open transaction",
                            () -> {
                                open.commitTransaction();
                                killAndRestart(kills.drained);
                            }),
                    new Step("DONE", () -> killAndRestart(kills.promoted)));

            target.assertCopy(source, name);
            writer.checkAgainst(KafkaClients.readAll(target.address(), name));
        }
        assertThat(target.read(name + "-held", IsolationLevel.READ_COMMITTED)).hasSize(1);
        assertThat(target.committed(name).values()).containsExactly(42L);
        target.produce(name, 0, 3);
    }

    @Test
    void aNewControllerReportsAFenceThatWasLeftAndRemovesItOnlyOnRequest() throws Exception {
        try (var _ = openTransaction(source.address(), Map.of(), name)) {
            interruptCutoverAt("fenced 2 topics");
            killAndRestart(Victim.CONTROLLER);
        }
        target.awaitOutput("the cutover of " + name + " was interrupted", "why", "cluster");
        assertThat(sizeLimit(source, name).value()).isEqualTo("78");

        target.mlog("link", "cutover", name, "--abort", "--yes").ok();
        assertThat(sizeLimit(source, name).isDefault()).isTrue();
        assertThat(target.mlog("why", "cluster").out()).doesNotContain("was interrupted");
    }

    @Test
    void aFailoverAppendsOneGapAcrossAControllerChange() throws Exception {
        try (var _ = openTransaction(source.address(), Map.of(), name)) {
            target.awaitCopy(source, name);
            run(Kind.FAILOVER, new Step("", () -> killAndRestart(Victim.CONTROLLER)));
        }
        target.produce(name, 0, 3);
        assertThat(target.read(name, IsolationLevel.READ_COMMITTED))
                .extracting(Site.Row::offset)
                .containsExactly((1L << 30) + 2, 1L << 30, 1L << 30);
    }

    @Test
    void aCutoverWaitsForRecordsAboveTheHighWatermarkAndNeverFencesUnattended() throws Exception {
        // Kafka does not advance the high watermark while the ISR is below its minimum.
        String topic = name + "-strict";
        source.createTopic(topic, 1, "min.insync.replicas=3");
        target.awaitCopy(source, topic);
        kafka.kill9(sourceLeader(topic) % 3 + 1);
        write(source, topic);

        interruptCutoverAt("the lag is 1 offset");
        kafka.start();
        Await.until(
                LIMIT,
                "the controller to give up",
                () ->
                        cluster.node(view.awaitController(LIMIT, 1))
                                .process()
                                .output()
                                .contains(name + " failed: its command was interrupted"));
        assertThat(sizeLimit(source, topic).isDefault()).isTrue();

        run(Kind.CUTOVER);
        assertThat(target.read(topic, IsolationLevel.READ_COMMITTED)).hasSize(1);
    }

    private void interruptCutoverAt(String progress) {
        Step interrupt =
                new Step(
                        progress,
                        () -> {
                            throw new CancellationException();
                        });
        assertThatThrownBy(() -> run(Kind.CUTOVER, interrupt))
                .hasCauseInstanceOf(CancellationException.class);
    }

    /** An action for the moment at which the progress first contains a text. */
    private record Step(String when, Executable action) {}

    /** Runs the switch to its end, which must pass all steps in their order. */
    private void run(Kind kind, Step... steps) {
        Deque<Step> remaining = new ArrayDeque<>(List.of(steps));
        Request start =
                new Request(
                        name,
                        kind,
                        Action.START,
                        List.of(),
                        false,
                        OptionalLong.of(LIMIT.toMillis()));
        try (AdminClient admin =
                AdminClient.connect(
                        ConnectionConfig.builder()
                                .addresses(cluster.addresses())
                                .requestTimeout(LIMIT)
                                .build())) {
            Response result =
                    admin.links()
                            .runSwitch(
                                    start,
                                    progress -> {
                                        if (!remaining.isEmpty()
                                                && progress.toString()
                                                        .contains(remaining.getFirst().when)) {
                                            assertDoesNotThrow(remaining.removeFirst().action);
                                        }
                                    });
            assertThat(result.phase()).as(result.toString()).isEqualTo(Phase.DONE);
        }
        assertThat(remaining).isEmpty();
    }

    private void killAndRestart(Victim victim) throws Exception {
        if (victim == Victim.SOURCE_LEADER) {
            kafka.kill9(sourceLeader(name));
            kafka.start();
            Await.until(LIMIT, "the source's ISR", () -> firstPartition(name).isr().size() == 3);
            return;
        }
        int node =
                victim == Victim.CONTROLLER
                        ? view.awaitController(LIMIT, 1)
                        : view.leader(1, name, 0).orElseThrow();
        cluster.node(node).kill9();
        cluster.startAgain(List.of(node));
        cluster.awaitConverged();
    }

    private static int sourceLeader(String topic) throws Exception {
        return firstPartition(topic).leader().id();
    }

    private static TopicPartitionInfo firstPartition(String topic) throws Exception {
        return requireNonNull(
                        source.admin()
                                .describeTopics(List.of(topic))
                                .allTopicNames()
                                .get()
                                .get(topic))
                .partitions()
                .getFirst();
    }
}
