package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs every row of the client matrix on one broker. */
@Tag("scaled")
@Timeout(300)
@CpuHeavy
class ClientMatrixTest {
    private static final Duration ROW_LIMIT = Duration.ofMinutes(10);

    @TempDir static Path folder;
    private static TestBroker broker;
    private static Scene scene;
    private static MatrixRun run;

    @BeforeAll
    static void startRows() throws Exception {
        broker = TestBroker.in(folder.resolve("data"));
        broker.start();
        scene = new Scene(broker.address(), 1, folder.resolve("rows"));
        run = MatrixRun.start(scene, Matrix.chosen(), ROW_LIMIT);
    }

    @AfterAll
    static void end() throws Exception {
        run.close();
        scene.close();
        broker.close();
    }

    @TestFactory
    Stream<DynamicTest> everyClientDoesWhatThePageSays() {
        return run.tests();
    }

    @Test
    void noTwoRowsShareATopic() {
        assertThat(Matrix.rows()).extracting(Row::name).doesNotHaveDuplicates();
    }
}
