package io.mlog.rpc;

import io.mlog.model.ErrorCode;
import io.mlog.protocol.DescribeDiagnostics;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.services.metrics.RequestMetrics;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/** Answers JSON requests while the broker starts: with NOT_READY and the progress. */
public final class NotReadyRpc implements JsonService {
    private final Supplier<String> progress;
    private final Optional<DiagnosticsService> diagnostics;
    private final RpcStats stats;

    /**
     * Answers until the broker serves.
     *
     * @param progress what the broker is doing, such as {@code recovering 3 of 10 logs}; any thread
     * @param diagnostics served to every client, so it must be empty if the broker has security:
     *     users and ACLs are not loaded yet
     */
    public NotReadyRpc(
            Supplier<String> progress,
            Optional<DiagnosticsService> diagnostics,
            RequestMetrics requests) {
        this.progress = progress;
        this.diagnostics = diagnostics;
        this.stats = new RpcStats(requests);
    }

    @Override
    public void handle(ByteBuffer request, JsonExchange exchange) {
        long startedNanos = System.nanoTime();
        switch (PayloadReader.read(request)) {
            case RequestCodec.Refused refused ->
                    Call.refuse(refused, exchange, stats, startedNanos);
            case RequestCodec.Accepted accepted ->
                    serve(accepted.request(), Call.of(accepted, 0, exchange, stats, startedNanos));
        }
    }

    private void serve(RpcRequest<?> request, Call call) {
        if (request instanceof DescribeDiagnostics.Request part && diagnostics.isPresent()) {
            call.continueWhenDone(diagnostics.get().describe(part), call::answerIfRoom);
        } else {
            call.refuse(
                    ErrorCode.NOT_READY,
                    "this broker is not ready yet: " + progress.get() + "; try again shortly");
        }
    }
}
