package io.mlog.storage.inspect;

import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordReader;
import io.mlog.storage.file.Damage;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks what the broker itself must be able to read in one segment's batches: markers, and its own
 * records. One thread.
 */
final class ContentCheck {
    private final Path segment;
    private final Optional<Function<LogRecord, DumpLine>> format;
    private final TransactionCheck transactions;

    ContentCheck(Path segment, Contents contents, TransactionCheck transactions) {
        this.segment = segment;
        this.format = contents.recordsOf(segment);
        this.transactions = transactions;
    }

    /**
     * The marker that the present batch is; empty for any other batch, and for one that compaction
     * has emptied.
     */
    static Optional<MarkerBatch> marker(Path segment, BatchWalk walk)
            throws IOException, CorruptBatchException {
        if (!BatchHeader.control(walk.header(), 0)
                || BatchHeader.recordCount(walk.header(), 0) == 0) {
            return Optional.empty();
        }
        String expected = "a commit or abort marker";
        try {
            return Optional.of(
                    MarkerBatch.read(walk.headerOrMarker(), 0)
                            .orElseThrow(() ->
                                    corrupt(
                                            segment,
                                            walk,
                                            expected,
                                            "another type of control batch")));
        } catch (MlogException e) {
            throw corrupt(segment, walk, expected, e.reason());
        }
    }

    /** Takes the present batch, whose checksum is right. */
    void check(BatchWalk walk) throws IOException, CorruptBatchException {
        if (marker(segment, walk).isEmpty()
                && format.isPresent()
                && walk.sizeBytes() <= SegmentDump.MOST_BATCH_BYTES) {
            readRecords(walk, format.get());
        }
        transactions.batch(walk.headerOrMarker());
    }

    private void readRecords(BatchWalk walk, Function<LogRecord, DumpLine> line)
            throws IOException, CorruptBatchException {
        ByteBuffer batch = ByteBuffer.allocate(walk.sizeBytes());
        walk.copyTo(batch);
        try (RecordReader records =
                RecordReader.open(batch.flip(), 0, SegmentDump.MOST_BATCH_BYTES)) {
            while (records.hasNext()) {
                var _ = line.apply(records.next());
            }
        } catch (MlogException | IllegalArgumentException e) {
            throw corrupt(
                    segment, walk, "records in the topic's format", String.valueOf(e.getMessage()));
        }
    }

    private static CorruptBatchException corrupt(
            Path segment, BatchWalk walk, String expected, String found) {
        return new CorruptBatchException(
                new Damage(
                        segment.toString(), walk.position(), walk.baseOffset(), expected, found));
    }
}
