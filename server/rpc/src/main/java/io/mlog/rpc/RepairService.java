package io.mlog.rpc;

import io.mlog.protocol.AcceptCorruption;
import io.mlog.protocol.ReadReplica;
import io.mlog.protocol.ScrubReplicas;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the requests about corrupt replicas. Any thread; does not block. The methods throw, or
 * fail their futures, with {@link io.mlog.model.MlogException}.
 */
public interface RepairService {
    CompletableFuture<ReadReplica.Response> read(ReadReplica.Request request);

    /** Completes when the replica's log is durable without the lost batches. */
    CompletableFuture<AcceptCorruption.Response> acceptLoss(AcceptCorruption.Request request);

    ScrubReplicas.Response scrub(boolean start);
}
