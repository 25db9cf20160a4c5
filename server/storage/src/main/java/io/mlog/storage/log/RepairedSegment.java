package io.mlog.storage.log;

import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The replacement of corrupt segments: a temporary file with their intact batches and copies of the
 * others. Closing it deletes a file that was not swapped in. One use, one thread; blocks.
 */
final class RepairedSegment implements Copies.Sink, AutoCloseable {
    /** The log or a source has changed during the attempt. */
    static final class Outdated extends IOException {
        private static final long serialVersionUID = 1L;

        Outdated() {
            super("the log has changed");
        }
    }

    /** Passes the batches of a range to the new segment. */
    interface Filler {
        void fill(long from, long to) throws IOException;
    }

    private final LogState log;
    private final Copies copies;
    private final List<SurveyedSegment> old;
    private final Consumer<ByteBuffer> written;
    private final Segment target;
    private boolean filling;
    private boolean filledWithGap;

    RepairedSegment(
            LogState log, Copies copies, List<SurveyedSegment> old, Consumer<ByteBuffer> written)
            throws IOException {
        long bytes = old.stream().mapToLong(each -> each.end().position()).sum();
        if (!log.disk().fitsCompacted(bytes)) {
            throw new NoSpaceException("the disk has no space for another " + bytes + " bytes");
        }
        SegmentFiles files = old.getFirst().segment().files().at(CheckedFile.TEMPORARY);
        log.store().delete(files.log());
        this.log = log;
        this.copies = copies;
        this.old = old;
        this.written = written;
        this.target = Segment.create(log.store(), files);
    }

    /** Copies the intact batches that end after {@code keptFrom}, and fills all other offsets. */
    void write(long keptFrom, Filler filler) throws IOException {
        for (SurveyedSegment each : old) {
            for (Run run : each.intact().runs()) {
                if (run.to().offset() > keptFrom) {
                    ByteBuffer batches = each.bytes(run.from().position(), run.sizeBytes());
                    long end = run.to().offset();
                    if (copies.trim(batches, run.from().offset(), end, true) != end) {
                        throw new Outdated();
                    }
                    ByteBuffer kept = from(batches, keptFrom);
                    fillTo(BatchHeader.baseOffset(kept, 0), filler);
                    batches(kept);
                }
            }
        }
        fillTo(old.getLast().end().offset(), filler);
        target.fsync();
        target.seal();
    }

    /** The batches from the first one that ends after {@code offset}. */
    static ByteBuffer from(ByteBuffer batches, long offset) {
        int at = 0;
        while (at < batches.limit() && BatchHeader.lastOffset(batches, at) < offset) {
            at += BatchHeader.sizeBytes(batches, at);
        }
        return batches.slice(at, batches.limit() - at);
    }

    private void fillTo(long offset, Filler filler) throws IOException {
        filling = true;
        if (target.end().offset() < offset) {
            filler.fill(target.end().offset(), offset);
        }
        filling = false;
    }

    @Override
    public void batches(ByteBuffer batches) throws IOException {
        log.health().check();
        if (BatchHeader.baseOffset(batches, 0) != target.end().offset()) {
            throw new Outdated();
        }
        if ((long) target.end().position() + batches.limit() > Integer.MAX_VALUE) {
            throw new Copies.Obstacle("the repaired segment would exceed 2 GiB");
        }
        filledWithGap |=
                filling
                        && GapBatch.is(batches, 0)
                        && BatchHeader.lastOffset(batches, 0) >= copies.startOffset();
        written.accept(batches);
        target.append(batches.duplicate(), 0, LogConfig.DEFAULT.indexIntervalBytes());
    }

    @Override
    public void missing(OffsetGap offsets) throws Outdated {
        throw new Outdated();
    }

    /** Whether offsets that had no intact batch here have no records now. */
    boolean isFilledWithGap() {
        return filledWithGap;
    }

    /** Durably sets aside the corrupt bytes of the old segments, as {@code OFFSET-cut-N.log}. */
    void setAsideCorruptBytes(SetAsideCopy copy) throws IOException {
        for (SurveyedSegment each : old) {
            for (Run hole : each.holes(copies.startOffset())) {
                copy.setAsideCorrupt(each.segment().file(), hole);
            }
        }
    }

    Segment segment() {
        return target;
    }

    @Override
    public void close() throws IOException {
        target.release();
        log.store().delete(target.path());
    }
}
