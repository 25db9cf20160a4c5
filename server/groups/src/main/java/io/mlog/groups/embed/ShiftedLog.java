package io.mlog.groups.embed;

import io.mlog.services.coordinator.CoordinatorLog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the tombstones of unloaded groups into a log whose offsets the coordinator predicts. The
 * coordinator sees offsets without these records. One for each load; any thread.
 */
final class ShiftedLog {
    /** Held during an append, so that both writers agree on the order. */
    private final Object appending = new Object();

    /** Tombstones above the high watermark. Guarded by this, which no append holds. */
    private final Deque<Inserted> uncommitted = new ArrayDeque<>();

    private long insertedRecords; // guarded by appending
    private long committedRecords; // guarded by this

    private record Inserted(long endOffset, int records, CompletableFuture<Void> committed) {}

    /** Appends the coordinator's batches and returns the log end offset as it counts. */
    long append(CoordinatorLog log, int epoch, ByteBuffer batches, boolean raisesEpoch) {
        synchronized (appending) {
            return log.append(epoch, batches, raisesEpoch) - insertedRecords;
        }
    }

    /** Appends one batch that the coordinator does not know; completes when it is committed. */
    CompletableFuture<Void> insert(CoordinatorLog log, int epoch, ByteBuffer batch, int records) {
        synchronized (appending) {
            // The high watermark may pass the batch before the append returns.
            Inserted inserted =
                    new Inserted(log.endOffset() + records, records, new CompletableFuture<>());
            synchronized (this) {
                uncommitted.addLast(inserted);
            }
            try {
                log.append(epoch, batch);
            } catch (RuntimeException notAppended) {
                synchronized (this) {
                    uncommitted.remove(inserted);
                }
                throw notAppended;
            }
            insertedRecords += records;
            return inserted.committed;
        }
    }

    /** Takes the log's high watermark and returns it as the coordinator counts. */
    long highWatermark(long offset) {
        List<Inserted> passed = new ArrayList<>();
        long shifted;
        synchronized (this) {
            while (!uncommitted.isEmpty() && uncommitted.getFirst().endOffset <= offset) {
                passed.add(uncommitted.removeFirst());
                committedRecords += passed.getLast().records;
            }
            shifted = offset - committedRecords;
        }
        passed.forEach(each -> each.committed.complete(null));
        return shifted;
    }
}
