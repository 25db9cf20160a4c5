package io.mlog.storage.inspect;

import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.recovery.SegmentOpener;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prints the batches of a segment's file, up to the first invalid header. One use, one thread. */
final class SegmentDump {
    /** A batch larger than this is not opened to print its records. */
    static final int MOST_BATCH_BYTES = 16 << 20;

    private static final int WINDOW_BYTES = 256 << 10;

    private final Path path;
    private final StoreFile file;
    private final boolean records;
    private final Function<LogRecord, DumpLine> format;
    private final Consumer<DumpLine> sink;
    private long damages;

    SegmentDump(
            Path path,
            StoreFile file,
            boolean records,
            Contents contents,
            Consumer<DumpLine> sink) {
        this.path = path;
        this.file = file;
        this.records = records;
        this.format = contents.recordsOf(path).orElse(RecordLine::of);
        this.sink = sink;
    }

    long run() throws IOException {
        return runTo(SegmentOpener.size(path, file));
    }

    /** Prints the batches before the position {@code end}. */
    long runTo(int end) throws IOException {
        return run(new BatchBoundary(baseOffset(), 0), end);
    }

    /** Prints the batches from {@code first} up to the position {@code end} of the file. */
    long run(BatchBoundary first, int end) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(Math.min(WINDOW_BYTES, end - first.position()));
        BatchWalk walk = new BatchWalk(file, path, first, end, window);
        try {
            while (walk.next()) {
                print(walk);
            }
        } catch (CorruptBatchException e) {
            damaged(e.damage());
        }
        return damages;
    }

    /** From the file's name, or from its first bytes when the name has no offset. */
    private long baseOffset() throws IOException {
        OptionalLong named = SegmentFiles.number(path, "", SegmentFiles.LOG);
        if (named.isPresent()) {
            return named.getAsLong();
        }
        ByteBuffer first = ByteBuffer.allocate(Long.BYTES);
        return file.read(first, 0) < Long.BYTES ? 0 : first.getLong(0);
    }

    private void print(BatchWalk walk) throws IOException {
        boolean whole = true;
        try {
            walk.checkCrc();
        } catch (CorruptBatchException e) {
            whole = false;
            damaged(e.damage());
        }
        sink.accept(line(walk, whole));
        if (whole && BatchHeader.control(walk.header(), 0)) {
            printMarker(walk);
        } else if (records && whole) {
            printRecords(walk);
        }
    }

    private void printMarker(BatchWalk walk) throws IOException {
        try {
            ContentCheck.marker(path, walk)
                    .ifPresent(marker ->
                            sink.accept(
                                    DumpLine.of(
                                            "marker",
                                            "offset",
                                            walk.baseOffset(),
                                            "result",
                                            marker.commit() ? "commit" : "abort",
                                            "producerId",
                                            marker.producerId(),
                                            "producerEpoch",
                                            (int) marker.epoch(),
                                            "coordinatorEpoch",
                                            marker.coordinatorEpoch())));
        } catch (CorruptBatchException e) {
            damaged(e.damage());
        }
    }

    private void printRecord(BatchWalk walk, LogRecord record) {
        try {
            sink.accept(format.apply(record));
        } catch (IllegalArgumentException e) {
            damaged(
                    new Damage(
                            path.toString(),
                            walk.position(),
                            record.offset(),
                            "a record in the topic's format",
                            String.valueOf(e.getMessage())));
            sink.accept(RecordLine.of(record));
        }
    }

    private static DumpLine line(BatchWalk walk, boolean whole) {
        ByteBuffer header = walk.header();
        return DumpLine.of(
                "batch",
                "position",
                walk.position(),
                "sizeBytes",
                walk.endPosition() - walk.position(),
                "baseOffset",
                walk.baseOffset(),
                "lastOffset",
                walk.nextOffset() - 1,
                "leaderEpoch",
                walk.leaderEpoch(),
                "records",
                BatchHeader.recordCount(header, 0),
                "codec",
                codec(BatchHeader.codecId(header, 0)),
                "timestampType",
                BatchHeader.logAppendTime(header, 0) ? "LogAppendTime" : "CreateTime",
                "baseTimestampMs",
                BatchHeader.baseTimestamp(header, 0),
                "maxTimestampMs",
                BatchHeader.maxTimestamp(header, 0),
                "producerId",
                BatchHeader.producerId(header, 0),
                "producerEpoch",
                (int) BatchHeader.producerEpoch(header, 0),
                "baseSequence",
                BatchHeader.baseSequence(header, 0),
                "transactional",
                BatchHeader.transactional(header, 0),
                "control",
                BatchHeader.control(header, 0),
                "crc",
                String.format("%08x", BatchHeader.crc(header, 0)),
                "whole",
                whole);
    }

    private static String codec(int id) {
        return id < Codec.values().length ? Codec.of(id).toString() : String.valueOf(id);
    }

    private void printRecords(BatchWalk walk) throws IOException {
        int size = walk.endPosition() - walk.position();
        if (size > MOST_BATCH_BYTES) {
            notShown(
                    walk,
                    size + " bytes, above the limit of " + MOST_BATCH_BYTES + " for decoding");
            return;
        }
        ByteBuffer batch = ByteBuffer.allocate(size);
        file.read(batch, walk.position());
        try (RecordReader reader = RecordReader.open(batch.flip(), 0, MOST_BATCH_BYTES)) {
            while (reader.hasNext()) {
                printRecord(walk, reader.next());
            }
        } catch (MlogException e) {
            notShown(walk, e.reason());
        }
    }

    private void notShown(BatchWalk walk, String reason) {
        sink.accept(
                DumpLine.of("recordsNotShown", "baseOffset", walk.baseOffset(), "reason", reason));
    }

    private void damaged(Damage damage) {
        damages++;
        sink.accept(FileDump.damage(damage));
    }
}
