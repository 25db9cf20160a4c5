package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.ObservedTopic;
import io.mlog.systemtests.harness.SteadyWriter;
import io.mlog.systemtests.harness.TestCluster;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicListing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rows of the client matrix on three brokers: at rest, and while they are restarted. */
@Tag("scaled")
@Timeout(1_800)
@CpuHeavy
class ClusterMatrixTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration ROW_LIMIT = Duration.ofMinutes(10);
    private static final Duration EVERY = Duration.ofMillis(Scale.of(50, 5));
    private static final String LOAD = "load";
    private static final int NODES = 3;

    /**
     * Rows that need all brokers wait for the end of a restart, so that some may begin after one.
     */
    private static final int ROWS_BETWEEN_RESTARTS = 4;

    @TempDir private Path folder;
    private TestCluster cluster;

    @BeforeEach
    void createCluster() throws Exception {
        cluster = TestCluster.in(folder, NODES);
    }

    private void startCluster(Matrix.Cluster environment) throws Exception {
        Path logs = Checkout.root().resolve("testing/system-tests/target/matrix");
        Files.createDirectories(logs);
        for (int node = 1; node <= NODES; node++) {
            Path log =
                    logs.resolve(environment.name().toLowerCase(Locale.ROOT) + "-" + node + ".log");
            Files.deleteIfExists(log);
            cluster.node(node).logTo(log);
        }
        cluster.start();
    }

    @AfterEach
    void endCluster() {
        cluster.close();
    }

    /** In CI, {@link RestoredMatrixTest} covers three brokers that are not restarted. */
    static Stream<Matrix.Cluster> environments() {
        return Stream.of(Matrix.Cluster.RESTARTING, Matrix.Cluster.STABLE).limit(Scale.of(1, 2));
    }

    @ParameterizedTest
    @MethodSource("environments")
    void everyClientDoesTheSameOnThreeBrokers(Matrix.Cluster environment) throws Exception {
        startCluster(environment);
        if (environment == Matrix.Cluster.RESTARTING) {
            runDuringRestartsUnderLoad();
        } else {
            runAtRest();
        }
    }

    private void runAtRest() throws Exception {
        try (Scene scene = new Scene(cluster.addresses(), NODES, folder.resolve("rows"));
                MatrixRun run =
                        MatrixRun.start(
                                scene, Matrix.chosenFor(Matrix.Cluster.STABLE), ROW_LIMIT)) {
            assertThat(run.failures()).isEmpty();
        }
    }

    private void runDuringRestartsUnderLoad() throws Exception {
        try (ObservedTopic load = ObservedTopic.create(cluster, LOAD, NODES);
                Scene scene = new Scene(cluster.addresses(), NODES, folder.resolve("rows"))) {
            SteadyWriter writer = load.write(new KafkaSink(cluster.addresses(), LOAD), EVERY);
            writer.awaitProgress(LIMIT);
            int restarts = 0;
            try (MatrixRun run =
                    MatrixRun.start(
                            scene, Matrix.chosenFor(Matrix.Cluster.RESTARTING), ROW_LIMIT)) {
                while (!run.isOver() || restarts < NODES) {
                    run.awaitEnds(ROWS_BETWEEN_RESTARTS);
                    int node = restarts++ % NODES + 1;
                    scene.without(() -> {
                        restart(node);
                        awaitPreferredCoordinators(scene.admin());
                    });
                }
                assertThat(run.failures()).isEmpty();
            }
            assertThat(load.judge(LIMIT)).isEmpty();
            assertThat(writer.failed()).isZero();
            System.out.printf("%d restarts while the rows ran; %s%n", restarts, writer);
        }
    }

    /** A restart is over when the coordinators have moved back and have loaded their groups. */
    private static void awaitPreferredCoordinators(Admin admin) throws Exception {
        Await.until(
                LIMIT,
                "the preferred leaders of the internal topics",
                () -> {
                    List<String> internal =
                            admin
                                    .listTopics(new ListTopicsOptions().listInternal(true))
                                    .listings()
                                    .get()
                                    .stream()
                                    .filter(TopicListing::isInternal)
                                    .map(TopicListing::name)
                                    .toList();
                    return admin.describeTopics(internal).allTopicNames().get().values().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(each -> each.replicas().getFirst().equals(each.leader()));
                });
        // The admin client repeats ListGroups while a coordinator is loading.
        admin.listGroups().all().get();
    }

    /** As an operator does it: when the others can do without it, and until it has caught up. */
    private void restart(int node) throws Exception {
        Await.until(
                LIMIT,
                "node-" + node + " is safe to stop",
                () -> {
                    HttpResponse<String> said = cluster.node(node).http("/safe-to-stop");
                    if (said.statusCode() != 200) {
                        throw new IllegalStateException(said.body());
                    }
                    return true;
                });
        assertThat(cluster.node(node).stop()).isZero();
        cluster.node(node).start();
        cluster.awaitConverged();
    }
}
