package io.mlog.broker.schemas;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.records.Room;
import io.mlog.rpc.RecordsFound;
import io.mlog.services.ErrorMessage;
import io.mlog.services.FetchCommand;
import io.mlog.services.Isolation;
import io.mlog.services.MemoryBudget;
import io.mlog.services.PartitionFetched;
import io.mlog.services.RecordService;
import io.mlog.services.WorkMemory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads the committed records of a partition that this broker leads, as FetchBatch returns them.
 */
record LocalPages(
        RecordService records, TopicPartition partition, Executor reader, MemoryBudget memory) {
    static final int PAGE_BYTES = 512 << 10;
    static final int PAGE_RECORDS = 2000;

    private static final long MEMORY_WAIT_MS = 1000;

    CompletableFuture<FetchBatch.Response> read(long offset) {
        CompletableFuture<PartitionFetched> fetched = new CompletableFuture<>();
        records.fetch(
                new FetchCommand(
                        Isolation.READ_COMMITTED,
                        false,
                        0,
                        1,
                        PAGE_BYTES,
                        List.of(
                                FetchCommand.PartitionFetch.ofConsumer(
                                        partition, offset, PAGE_BYTES, FetchCommand.NO_EPOCH))),
                results -> fetched.complete(results.getFirst()));
        return fetched.thenApplyAsync(
                piece -> {
                    try (WorkMemory room = new WorkMemory(memory, MEMORY_WAIT_MS)) {
                        return open(piece, offset, room);
                    } catch (IOException e) {
                        throw new MlogException(
                                ErrorCode.STORAGE_ERROR,
                                "records of %s cannot be read from disk: %s"
                                        .formatted(partition, e));
                    } finally {
                        piece.records().release();
                    }
                },
                reader);
    }

    private static FetchBatch.Response open(PartitionFetched piece, long offset, Room room)
            throws IOException {
        if (piece.error() != ErrorCode.NONE) {
            throw new MlogException(piece.error(), ErrorMessage.of(piece.error(), piece.message()));
        }
        RecordsFound.Search search =
                new RecordsFound.Search(
                        piece.records(),
                        piece.aborted(),
                        new RecordsFound.Wanted(offset, PAGE_RECORDS, PAGE_BYTES),
                        room);
        search.goOn(true);
        return new FetchBatch.Response(
                search.found().entries(),
                search.found().nextOffset(),
                piece.highWatermark(),
                piece.logStartOffset());
    }
}
