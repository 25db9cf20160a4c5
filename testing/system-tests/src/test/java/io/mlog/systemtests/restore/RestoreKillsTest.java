package io.mlog.systemtests.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker fails during a restore onto three brokers, and the same command finishes the restore.
 * The controller runs the job. Each test has its own copy of one backup.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@CpuHeavy
class RestoreKillsTest {
    private static final Duration LIMIT = BackupStore.LIMIT;
    private static final int NODES = 3;

    /** These topics fill the first command of the restore. */
    private static final List<String> FIRST =
            IntStream.range(0, 50).mapToObj(i -> "a" + i).toList();

    @TempDir static Path shared;
    private static String source = "";
    private static String ordersId = "";
    private static String pricesId = "";

    @TempDir Path directory;
    private BackupStore store;
    private ClusterProcesses cluster;
    private ClusterView view;

    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    static void loseTheSource() throws Exception {
        BackupStore original = BackupStore.in(shared);
        try (ClusterProcesses lost =
                        original.start(ClusterProcesses.in(shared.resolve("lost"), NODES));
                Shop shop = new Shop(lost.addresses())) {
            // On a busy machine, one request for all topics would time out.
            for (String topic : FIRST) {
                shop.mlog.createTopic(topic, 1, NODES, Shop.TIERED);
                shop.send(topic, topic, "v");
            }
            shop.fill((short) NODES);
            ordersId = shop.topicId("orders");
            pricesId = shop.topicId("prices");
            source = original.awaitBackup(lost.addresses(), Shop.UNTIERED);
            lost.kill9();
        }
    }

    @BeforeEach
    void startCluster() throws Exception {
        store = new BackupStore(directory.resolve("store"));
        Folders.copy(shared.resolve("store"), store.root());
        cluster = store.start(ClusterProcesses.in(directory.resolve("new"), NODES));
        view = new ClusterView(cluster);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theControllerIsKilledWhileItCreatesTopicsAndTheNextWhileLeadersLoad() throws Exception {
        try (Child command = planRestore()) {
            Path manifest = blockOrders();
            Path prices = setAside(pricesId, ".data");
            confirmAndAwaitFirstTopics(command);
            int first = controller();
            // Only a request of the command starts a job, which must not open the pipe again.
            command.signal("STOP");
            cluster.node(first).kill9();
            putBack(manifest);
            command.signal("CONT");

            command.err().awaitLine(LIMIT, "the warning", line -> line.contains("prices-0"));
            cluster.startAgain(List.of(first));
            cluster.awaitConvergedExceptIsrs();
            int second = controller();
            cluster.node(second).kill9();
            putBack(prices);

            assertFinishes(command);
            cluster.inJvm().startAgain(List.of(second));
        }
        verifyEverythingIsBack();
    }

    @Test
    void theJobOfADeposedControllerIsKilledAfterAnotherBrokerHasFinished() throws Exception {
        try (Child command = planRestore()) {
            Path manifest = blockOrders();
            confirmAndAwaitFirstTopics(command);
            int deposed = controller();
            command.signal("STOP");
            cluster.node(deposed).pause();
            Await.until(
                    LIMIT,
                    "another controller",
                    () -> view.raftLeader(deposed % NODES + 1).orElse(deposed) != deposed);
            putBack(manifest);
            cluster.node(deposed).resume();
            command.signal("CONT");

            assertFinishes(command);
            cluster.node(deposed).kill9();
            cluster.inJvm().startAgain(List.of(deposed));
        }
        verifyEverythingIsBack();
    }

    /** Replaces the manifest of orders-0 with a named pipe, at which the job waits. */
    private Path blockOrders() throws Exception {
        Path manifest = setAside(ordersId + "/0/", ".manifest");
        Commands.run(LIMIT, Launch.of("mkfifo", manifest.toString())).ok();
        return manifest;
    }

    /** Moves the newest matching object out of the store, and returns the path that it had. */
    private Path setAside(String prefix, String suffix) throws Exception {
        Path object =
                store.files(source, prefix).stream()
                        .filter(file -> file.toString().endsWith(suffix))
                        .toList()
                        .getLast();
        Files.move(object, directory.resolve(object.getFileName()));
        return object;
    }

    private void putBack(Path object) throws Exception {
        Files.move(directory.resolve(object.getFileName()), object, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The plan reads the manifests too, so a test blocks one only when the command asks. */
    private Child planRestore() throws Exception {
        Child command =
                Child.start(
                        BackupStore.command(cluster.addresses(), store.url())
                                .env("MLOG_JVM_OPTS", "-Dmlog.terminal=0"));
        try {
            command.out().awaitLine(LIMIT, "the plan", line -> line.contains(source));
            return command;
        } catch (AssertionError noPlan) {
            command.close();
            throw noPlan;
        }
    }

    private void confirmAndAwaitFirstTopics(Child command) throws Exception {
        command.stdin().write("y\n".getBytes(UTF_8));
        command.stdin().flush();
        Await.until(LIMIT, "the first topics", () -> view.leader(1, "a0", 0).isPresent());
        assertThat(view.leader(1, "orders", 0)).isEmpty();
    }

    private int controller() {
        return view.awaitController(LIMIT, 1);
    }

    private static void assertFinishes(Child command) throws Exception {
        assertThat(command.awaitExit(LIMIT)).as(command.output()).isZero();
        assertThat(command.out().text()).containsPattern("restored: (\\d+) of \\1 partitions");
    }

    private void verifyEverythingIsBack() throws Exception {
        try (Shop shop = new Shop(cluster.addresses())) {
            for (String topic : shop.kafka.listTopics().names().get()) {
                Await.until(
                        LIMIT,
                        "three replicas of " + topic,
                        () -> view.inSync(1, topic, 0) == NODES);
            }
            for (String topic : FIRST) {
                assertThat(shop.read(topic)).containsExactly(topic + "=v");
            }
            shop.verifyRestored();
            shop.verifyContinues();
        }
    }
}
