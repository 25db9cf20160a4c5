package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rows of the client matrix that {@link ClientMatrixTest} leaves out, on one broker. */
@Tag("slow")
@Timeout(900)
class SlowRowsTest {
    private static final Duration ROW_LIMIT = Duration.ofMinutes(10);

    @Test
    void everyClientDoesWhatThePageSays(@TempDir Path folder) throws Exception {
        List<Row> rows = Matrix.chosen().stream().filter(Row::isSlow).toList();
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.start();
            try (Scene scene = new Scene(broker.address(), 1, folder.resolve("rows"));
                    MatrixRun run = MatrixRun.start(scene, rows, ROW_LIMIT)) {
                assertThat(run.failures()).isEmpty();
            }
        }
    }
}
