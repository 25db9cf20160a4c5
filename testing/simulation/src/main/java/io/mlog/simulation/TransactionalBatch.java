package io.mlog.simulation;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A batch of a transaction for the partition with that index, as it is sent each time. */
record TransactionalBatch(
        String transactionalId, TransactionVersion version, int partition, ByteBuffer bytes) {
    private static final int SERVER_TIMEOUT_MS = 600;

    /** Runs at the broker; completes with the base offset. */
    CompletableFuture<Long> appendAt(BrokerLife life, Clients clients) {
        CompletableFuture<PartitionProduced> answer = new CompletableFuture<>();
        TopicPartition name = clients.machines().settings().partition(partition);
        life.records()
                .produce(
                        new ProduceCommand(
                                Acks.ALL,
                                SERVER_TIMEOUT_MS,
                                List.of(
                                        new ProduceCommand.PartitionBatches(
                                                name, Batches.copy(bytes), 1)),
                                new ProduceCommand.InTransaction(
                                        transactionalId, version == TransactionVersion.V2)),
                        results -> answer.complete(results.getFirst()));
        return answer.thenApply(result -> {
            if (result.error() != ErrorCode.NONE) {
                throw new MlogException(result.error(), String.valueOf(result.message()));
            }
            clients.invariants()
                    .records(partition)
                    .acknowledged(
                            result.baseOffset(),
                            result.lastOffset(),
                            BatchHeader.producerId(bytes, 0),
                            BatchHeader.baseSequence(bytes, 0));
            return result.baseOffset();
        });
    }
}
