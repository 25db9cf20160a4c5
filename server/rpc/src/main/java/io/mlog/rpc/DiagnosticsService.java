package io.mlog.rpc;

import io.mlog.protocol.DescribeDiagnostics;
import java.util.concurrent.CompletableFuture;

/** Supplies a broker's part of a support bundle. Any thread; does not block. */
public interface DiagnosticsService {
    /** Fails the future with {@link io.mlog.model.MlogException} if the part is unavailable. */
    CompletableFuture<DescribeDiagnostics.Response> describe(DescribeDiagnostics.Request request);
}
