package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.faults.FaultyNetwork.Port;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.CopyReader;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.MlogSink;
import io.mlog.systemtests.harness.ObservedTopic;
import io.mlog.systemtests.harness.PinnedProducer;
import io.mlog.systemtests.harness.SteadyWriter;
import io.mlog.systemtests.schemas.RegistryClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three real brokers that are cut apart, paused and killed, and what is promised of them then. Each
 * test leaves the cluster whole.
 */
@Timeout(300)
@Tag("scaled")
class ClusterFaultsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration EVERY = Duration.ofMillis(Scale.of(50, 2));

    /** What clients of acks=all wait unless told otherwise; a follower must be out before. */
    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(5);

    private static final int FOR_LEADER = 100;
    private static final int FOR_ALL = 101;

    @TempDir private static Path folder;
    private static FaultyCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = FaultyCluster.in(folder, 3);
        cluster.start();
    }

    /** Whatever a test that failed has left. */
    @AfterEach
    void mend() throws Exception {
        cluster.network().heal();
        for (int node : cluster.nodes()) {
            cluster.resume(node);
        }
    }

    @AfterAll
    static void endCluster() throws Exception {
        cluster.close();
    }

    @Test
    void aLeaderThatIsCutOffAcknowledgesNothingAndLaterGivesUpWhatItHasAlone() throws Exception {
        try (ObservedTopic topic = ObservedTopic.create(cluster.processes(), "split", 1)) {
            SteadyWriter mlog = topic.write(new MlogSink(cluster.addresses(), "split"), EVERY);
            SteadyWriter kafka = topic.write(new KafkaSink(cluster.addresses(), "split"), EVERY);
            topic.readCopies();
            topic.tail();
            int old = awaitFullIsr(topic);

            cluster.network().isolate(old);
            CompletableFuture<Long> byMlog = mlog.nextAcknowledged(0);
            CompletableFuture<Long> byKafka = kafka.nextAcknowledged(0);
            long cutNanos = System.nanoTime();
            List<String> accepted = new ArrayList<>();
            List<String> refusals = writeTo(old, topic, accepted);
            int asked = cluster.othersThan(old).getFirst();
            Await.until(LIMIT, "another leader", () -> leader(asked, "split") != old);
            mlog.awaitIn(LIMIT, 0, byMlog);
            kafka.awaitIn(LIMIT, 0, byKafka);
            System.out.printf(
                    "node-%d was cut off: it accepted %d records at acks=leader and refused then: %s%n"
                            + "acks=all went on elsewhere after %d and %d ms%n",
                    old,
                    accepted.size(),
                    refusals.getLast(),
                    (byMlog.get() - cutNanos) / 1_000_000,
                    (byKafka.get() - cutNanos) / 1_000_000);
            cluster.network().heal();

            assertThat(topic.judge(LIMIT)).isEmpty();
            assertThat(accepted).as("what only the old leader had").isNotEmpty();
            assertThat(topic.log(0)).noneMatch(record -> record.writer() >= FOR_LEADER);
        }
    }

    /**
     * Writes to the node until it refuses for good.
     *
     * @param accepted filled with its answers to acks=leader that were no refusals
     * @return its refusals, of which none may be missing at acks=all
     */
    private static List<String> writeTo(int node, ObservedTopic topic, List<String> accepted)
            throws Exception {
        List<String> refusals = new ArrayList<>();
        int port = cluster.node(node).rpcPort();
        Duration wait = Duration.ofMillis(300);
        try (PinnedProducer forLeader =
                        new PinnedProducer(
                                port, topic.name(), FOR_LEADER, 1, wait, topic.history(0));
                PinnedProducer forAll =
                        new PinnedProducer(
                                port, topic.name(), FOR_ALL, 2, wait, topic.history(0))) {
            Await.until(
                    LIMIT,
                    "node-" + node + " to refuse",
                    () -> {
                        String toAll = forAll.send();
                        if (PinnedProducer.isAcknowledged(toAll)) {
                            throw new AssertionError("acknowledged by all while alone: " + toAll);
                        }
                        String toLeader = forLeader.send();
                        (PinnedProducer.isAcknowledged(toLeader) ? accepted : refusals)
                                .add(toLeader);
                        return !refusals.isEmpty();
                    });
        }
        return refusals;
    }

    @Test
    void aRegistryLeaderThatIsCutOffDeniesNothingThatItsSuccessorHasStored() throws Exception {
        try (RegistryClient registry = new RegistryClient()) {
            configure(registry, 1, "before");
            cluster.awaitConverged();
            int old = leader(1, "_schemas");
            int other = cluster.othersThan(old).getFirst();
            configure(registry, other, "before");

            cluster.network().isolate(old);
            Await.until(LIMIT, "another leader", () -> leader(other, "_schemas") != old);
            configure(registry, other, "after");

            assertThat(registry.call(cluster.node(old), "GET", "/config/after", "").body())
                    .contains("lost contact with the controller");
            cluster.network().heal();
            cluster.awaitConverged();
        }
    }

    /** The heartbeats that wait in its socket make the resumed broker seem to be in contact. */
    @Test
    void aRegistryLeaderThatWasPausedDeniesNothingThatItsSuccessorHasStored() throws Exception {
        try (RegistryClient registry = new RegistryClient()) {
            configure(registry, 1, "running");
            cluster.awaitConverged();
            int old = leader(1, "_schemas");
            int other = cluster.othersThan(old).getFirst();
            configure(registry, other, "running");

            cluster.pause(old);
            Await.until(LIMIT, "another leader", () -> leader(other, "_schemas") != old);
            cluster.network().isolate(old);
            configure(registry, other, "paused");
            cluster.resume(old);

            // The broker may have received the new metadata before its isolation.
            var isolated = registry.call(cluster.node(old), "GET", "/config/paused", "");
            assertThat(isolated.statusCode()).as(isolated.body()).isIn(200, 503);
            cluster.network().heal();
            Await.until(
                    LIMIT,
                    "the successor's config on node-" + old,
                    () ->
                            registry.call(cluster.node(old), "GET", "/config/paused", "")
                                            .statusCode()
                                    == 200);
            cluster.awaitConverged();
        }
    }

    private static void configure(RegistryClient registry, int node, String subject) {
        String config = "{\"compatibility\":\"NONE\"}";
        Await.until(
                LIMIT,
                "the config of " + subject,
                () ->
                        registry.call(cluster.node(node), "PUT", "/config/" + subject, config)
                                        .statusCode()
                                == 200);
    }

    /** Raft, gossip and clients reach it, so that nobody takes it for dead. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderAndItsFollowersThatDoNotHearEachOtherStopNobodyForLong(boolean fromFollowers)
            throws Exception {
        String name = fromFollowers ? "unheard" : "unanswered";
        try (ObservedTopic topic = ObservedTopic.create(cluster.processes(), name, 1)) {
            SteadyWriter writer = topic.write(new KafkaSink(cluster.addresses(), name), EVERY);
            topic.readCopies();
            // The leader resigns only if both followers are in the ISR.
            int old = awaitFullIsr(topic);
            for (int other : cluster.othersThan(old)) {
                cluster.network()
                        .cutOneWay(
                                fromFollowers ? other : old,
                                fromFollowers ? old : other,
                                Port.CLIENT);
            }
            Await.eventually(
                    () -> "another leader than node-" + old + ": " + cluster.view().tell(name),
                    () -> cluster.view().leader(old, name, 0).orElse(old) != old);
            writer.awaitProgress(LIMIT);
            cluster.network().heal();
            assertThat(topic.judge(LIMIT)).isEmpty();
        }
    }

    @Test
    void aPausedFollowerStopsNobodyForLongAndComesBack() throws Exception {
        try (ObservedTopic topic = ObservedTopic.create(cluster.processes(), "paused", 1)) {
            SteadyWriter writer = topic.write(new MlogSink(cluster.addresses(), "paused"), EVERY);
            topic.readCopies();
            int leader = awaitFullIsr(topic);
            int follower = cluster.othersThan(leader).getLast();

            cluster.pause(follower);
            long pausedNanos = System.nanoTime();
            CompletableFuture<Long> next = writer.nextAcknowledged(0);
            Duration stood = Duration.ofNanos(writer.awaitIn(LIMIT, 0, next) - pausedNanos);
            System.out.printf(
                    "a paused follower: acks=all went on after %d ms%n", stood.toMillis());
            // In CI, other tests share the CPU, so the smaller ISR is the evidence.
            assertThat(stood).isLessThan(Scale.of(LIMIT, ACK_TIMEOUT));
            assertThat(cluster.view().inSync(leader, "paused", 0)).isEqualTo(2);
            writer.awaitProgress(LIMIT);

            cluster.resume(follower);
            cluster.awaitConverged();
            assertThat(topic.judge(LIMIT)).isEmpty();
            assertThat(writer.failed()).isZero();
        }
    }

    @Test
    void whoIsLeftAloneAcknowledgesNothingAndServesWhatIsCommitted() throws Exception {
        try (ObservedTopic topic = ObservedTopic.create(cluster.processes(), "alone", 1)) {
            SteadyWriter writer = topic.write(new KafkaSink(cluster.addresses(), "alone"), EVERY);
            topic.tail();
            writer.awaitProgress(LIMIT);
            int survivor = leader(1, "alone");
            List<Integer> dead = cluster.othersThan(survivor);
            for (int node : dead) {
                cluster.kill9(node);
            }

            String refusal = awaitRefusalForGood(survivor, topic);
            System.out.printf("alone, node-%d says %s%n", survivor, refusal);
            assertThat(JsonRpc.text(refusal, "message")).hasSizeGreaterThan(20);
            ClusterView.Copy copy = cluster.view().copy(survivor, "alone", 0).orElseThrow();
            assertThat(copy.highWatermark())
                    .isGreaterThanOrEqualTo(topic.history(0).acknowledgements());
            readFromStart(survivor, topic, copy.highWatermark());
            assertThat(copy.highWatermark())
                    .as("the high watermark of one alone")
                    .isEqualTo(
                            cluster.view()
                                    .copy(survivor, "alone", 0)
                                    .orElseThrow()
                                    .highWatermark());

            cluster.startAgain(dead);
            writer.awaitProgress(LIMIT);
            assertThat(topic.judge(LIMIT)).isEmpty();
        } finally {
            cluster.awaitConverged();
        }
    }

    /** Sends at acks=all until the answer is no longer that time has passed. */
    private static String awaitRefusalForGood(int node, ObservedTopic topic) throws Exception {
        String[] refusal = new String[1];
        try (PinnedProducer forAll =
                new PinnedProducer(
                        cluster.node(node).rpcPort(),
                        topic.name(),
                        FOR_ALL,
                        2,
                        Duration.ofMillis(300),
                        topic.history(0))) {
            Await.until(
                    LIMIT,
                    "acks=all to be refused",
                    () -> {
                        refusal[0] = forAll.send();
                        if (PinnedProducer.isAcknowledged(refusal[0])) {
                            throw new AssertionError("acknowledged while alone: " + refusal[0]);
                        }
                        return !JsonRpc.text(refusal[0], "code").equals("REQUEST_TIMED_OUT");
                    });
        }
        return refusal[0];
    }

    private static void readFromStart(int node, ObservedTopic topic, long end) throws Exception {
        try (CopyReader reader =
                new CopyReader(
                        cluster.node(node).rpcPort(),
                        topic.name(),
                        0,
                        topic.history(0).reader("somebody who begins late"))) {
            reader.awaitOffset(LIMIT, end);
        }
    }

    /** Waits until all three replicas have acknowledged a write, and returns the leader. */
    private static int awaitFullIsr(ObservedTopic topic) throws Exception {
        Await.until(
                LIMIT,
                "a write with a full ISR",
                () -> {
                    topic.awaitProgress(LIMIT);
                    return cluster.view().isAllInSync(leader(1, topic.name()), topic.name());
                });
        return leader(1, topic.name());
    }

    private static int leader(int asked, String topic) throws Exception {
        return cluster.view().leader(asked, topic, 0).orElseThrow();
    }
}
