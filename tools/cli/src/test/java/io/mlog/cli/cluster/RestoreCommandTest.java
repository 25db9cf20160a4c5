package io.mlog.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.FakeController;
import io.mlog.cli.InProcess;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.RestoreCluster;
import io.mlog.protocol.RestoreCluster.Phase;
import io.mlog.protocol.RpcResponse;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RestoreCommandTest {
    private static final RpcResponse PLAN =
            new RestoreCluster.Response(
                    "source", 1, 0, Phase.PLANNED, 0, 0, false, List.of(), List.of(), 0, 0);

    private final StringWriter output = new StringWriter();

    /** The controller makes one plan at a time, so a repeated request would only wait longer. */
    @Test
    void aSlowPlanIsRequestedOnce() throws IOException {
        AtomicInteger requests = new AtomicInteger();

        dryRun(() -> {
            requests.incrementAndGet();
            return new CompletableFuture<RpcResponse>()
                    .completeOnTimeout(PLAN, 2, TimeUnit.SECONDS)
                    .join();
        });

        assertThat(requests).hasValue(1);
    }

    @Test
    void thePlanIsRetriedForTheTimeoutOfTheCommand() throws IOException {
        RpcResponse busy = ErrorResponse.of(ErrorCode.REQUEST_TIMED_OUT, "busy");

        dryRun(() -> output.toString().contains("retrying") ? PLAN : busy);

        // The default is 3,600,000 ms.
        assertThat(output.toString()).containsPattern("retrying for another 3\\d{6} ms");
    }

    private void dryRun(Supplier<RpcResponse> plans) throws IOException {
        try (var controller = new FakeController(plans)) {
            String command = "cluster restore --from file:///store --dry-run -b ";
            assertThat(
                            InProcess.run(
                                    output,
                                    output,
                                    (command + controller.address()).split(" ", -1)))
                    .as(output::toString)
                    .isZero();
        }
    }
}
