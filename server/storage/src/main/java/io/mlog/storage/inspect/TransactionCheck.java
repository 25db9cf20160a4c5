package io.mlog.storage.inspect;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.SegmentFiles;
import io.mlog.storage.segment.SegmentTransactions;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the transactions through one log, and holds the snapshots of producers and the files
 * {@code .txnidx} against them. Behind damage, which may hide a marker, it concludes nothing. One
 * use, one thread.
 */
final class TransactionCheck {
    private final FileStore store;
    private final CheckReport report;
    private final boolean stoppedCleanly;

    /** First offsets by producer. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    /** Those that the walk has not reached, by offset. */
    private final TreeMap<Long, Snapshot> snapshots = new TreeMap<>();

    private @Nullable Index index;
    private long logStartOffset;
    private long nextOffset = -1;
    private boolean unbroken = true;

    private record Snapshot(Path file, Map<Long, Long> open) {}

    private record Index(Path file, SegmentTransactions saved, SegmentTransactions found) {}

    TransactionCheck(FileStore store, CheckReport report, boolean stoppedCleanly) {
        this.store = store;
        this.report = report;
        this.stoppedCleanly = stoppedCleanly;
    }

    /**
     * Before the first segment: batches below this offset are deleted, and a broker may have
     * forgotten them.
     */
    void startAt(long offset) {
        logStartOffset = offset;
    }

    /** Before the first segment: a snapshot has these open transactions at {@code offset}. */
    void expect(Path snapshot, long offset, Map<Long, Long> firstOffsets) {
        snapshots.put(offset, new Snapshot(snapshot, firstOffsets));
    }

    /**
     * An index that is missing, partial or of other batches is no fault: the broker notices that.
     */
    void segment(SegmentFiles files) {
        Path file = files.transactionIndex();
        index = null;
        try {
            if (store.exists(file)) {
                index =
                        new Index(
                                file,
                                SegmentTransactions.decode(
                                        CheckedFile.read(store, file, FileKind.TRANSACTION_INDEX)),
                                new SegmentTransactions(new BatchBoundary(files.baseOffset(), 0)));
            }
        } catch (IOException e) {
            report.tell(stoppedCleanly, CheckReport.asDamage(file, e));
        } catch (BufferUnderflowException e) {
            wrong(file, -1, "the declared number of entries", "fewer");
        }
    }

    /** Takes the next sound batch: its header, or the whole of a marker. */
    void batch(ByteBuffer batch) {
        long offset = BatchHeader.baseOffset(batch, 0);
        unbroken &= nextOffset < 0 || nextOffset == offset;
        nextOffset = BatchHeader.lastOffset(batch, 0) + 1;
        if (nextOffset <= logStartOffset) {
            index = null;
            return;
        }
        compareIndex(batch);
        if (!unbroken) {
            return;
        }
        if (BatchHeader.transactional(batch, 0) && BatchHeader.recordCount(batch, 0) > 0) {
            long producerId = BatchHeader.producerId(batch, 0);
            if (BatchHeader.control(batch, 0)) {
                ended(producerId, offset);
            } else {
                open.putIfAbsent(producerId, offset);
            }
        }
        Snapshot reached = snapshots.remove(nextOffset);
        if (reached != null) {
            open.forEach((producerId, first) -> {
                if (reached.open.getOrDefault(producerId, Long.MAX_VALUE) > first) {
                    wrong(
                            reached.file,
                            first,
                            "an open transaction of producer " + producerId,
                            "none");
                }
            });
        }
    }

    private void ended(long producerId, long markerOffset) {
        open.remove(producerId);
        for (Snapshot later : snapshots.tailMap(markerOffset, false).values()) {
            long first = later.open.getOrDefault(producerId, Long.MAX_VALUE);
            if (first < markerOffset) {
                wrong(
                        later.file,
                        first,
                        "a transaction of producer "
                                + producerId
                                + " that ended at offset "
                                + markerOffset,
                        "an open transaction");
            }
        }
    }

    private void compareIndex(ByteBuffer batch) {
        Index present = index;
        if (present != null && present.found.end().offset() == BatchHeader.baseOffset(batch, 0)) {
            present.found.add(batch, 0);
            if (present.saved.contradicts(present.found)) {
                wrong(
                        present.file,
                        -1,
                        "the transactions of its segment",
                        "different transactions; delete this file and the broker rebuilds it");
            }
        }
    }

    /** The log ends at {@code endOffset}. */
    void finish(Path partition, long endOffset) {
        if (unbroken && endOffset == nextOffset) {
            open.forEach(
                    (producerId, first) -> report.openTransaction(partition, producerId, first));
        }
    }

    private void wrong(Path file, long offset, String expected, String found) {
        report.finding(
                new Damage(file.toString(), CheckedFile.HEADER_BYTES, offset, expected, found));
    }
}
