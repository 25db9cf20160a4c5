package io.mlog.rpc;

import io.mlog.metrics.RequestMetrics;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.RequestCodec;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Answers every JSON request while the broker starts: with NOT_READY and the progress. */
public final class NotReadyRpc implements JsonService {
    private final Supplier<String> progress;
    private final RpcStats stats;

    /**
     * Answers until the broker serves.
     *
     * @param progress what the broker is doing, such as {@code recovering 3 of 10 logs}; any thread
     */
    public NotReadyRpc(Supplier<String> progress, RequestMetrics requests) {
        this.progress = progress;
        this.stats = new RpcStats(requests);
    }

    @Override
    public void handle(ByteBuffer request, JsonExchange exchange) {
        long startedNanos = System.nanoTime();
        switch (PayloadReader.read(request)) {
            case RequestCodec.Refused refused ->
                    Call.refuse(refused, exchange, stats, startedNanos);
            case RequestCodec.Accepted accepted ->
                    Call.of(accepted, exchange, stats, startedNanos)
                            .refuse(
                                    ErrorCode.NOT_READY,
                                    "this broker is not ready yet: "
                                            + progress.get()
                                            + "; try again shortly");
        }
    }
}
