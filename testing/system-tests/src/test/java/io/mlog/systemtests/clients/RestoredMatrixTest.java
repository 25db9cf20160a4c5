package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.restore.BackupStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The clients of the matrix on three brokers that were restored from the backup of one broker. */
@Tag("scaled")
@Timeout(1_800)
@CpuHeavy
class RestoredMatrixTest {
    private static final Duration ROW_LIMIT = Duration.ofMinutes(10);
    private static final int NODES = 3;
    private static final RestoredRows RESTORED = new RestoredRows();

    @TempDir static Path directory;
    private static TestCluster cluster;

    @BeforeAll
    @Timeout(600)
    static void restore() throws Exception {
        BackupStore store = BackupStore.in(directory);
        cluster = TestCluster.in(directory, NODES);
        loseTheSource(store);
        Path logs = Checkout.root().resolve("testing/system-tests/target/matrix");
        Files.createDirectories(logs);
        for (int node = 1; node <= NODES; node++) {
            cluster.node(node)
                    .logTo(Files.writeString(logs.resolve("restored-" + node + ".log"), ""));
            cluster.node(node).flag("--remote-store", store.url(), "--remote-upload-ms", "5000");
        }
        cluster.start();
        BackupStore.restore(cluster.addresses(), store.url(), "--yes").ok();
    }

    private static void loseTheSource(BackupStore store) throws Exception {
        Path lost = directory.resolve("lost");
        try (BrokerProcess source = BrokerProcess.in(lost.resolve("data"))) {
            source.flag("--remote-store", store.url(), "--remote-upload-ms", "1000")
                    .flag("--remote-storage-default", "true")
                    .start();
            assertPass(Matrix.chosen(RESTORED.onSource), source.address(), 1, lost);
            store.awaitBackup(source.address(), RESTORED.untiered);
            source.kill9();
        }
        Folders.delete(lost);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyClientContinuesWithRestoredTopicsGroupsAndSchemas(@TempDir Path files)
            throws Exception {
        assertPass(Matrix.chosen(RESTORED.afterRestore), cluster.addresses(), NODES, files);
    }

    @Test
    void theMatrixPassesOnTheRestoredCluster(@TempDir Path files) throws Exception {
        assertPass(Matrix.chosenFor(Matrix.Cluster.RESTORED), cluster.addresses(), NODES, files);
    }

    private static void assertPass(List<Row> rows, String addresses, int brokers, Path files)
            throws Exception {
        try (Scene scene = new Scene(addresses, brokers, files);
                MatrixRun run = MatrixRun.start(scene, rows, ROW_LIMIT)) {
            assertThat(run.failures()).isEmpty();
        }
    }
}
