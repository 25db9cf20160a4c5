package io.mlog.storage.recovery;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.SealedIndexCheck;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import io.mlog.storage.segment.SegmentIndex;
import io.mlog.storage.segment.SegmentLoad;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the segments of a log in the ways that recovery needs. One thread; blocks. */
public final class SegmentOpener {
    private final LogContext context;
    private final LogConfig config;
    private final SegmentListing listing;
    private final RecoveryNotes notes;

    SegmentOpener(
            LogContext context, LogConfig config, SegmentListing listing, RecoveryNotes notes) {
        this.context = context;
        this.config = config;
        this.listing = listing;
        this.notes = notes;
    }

    /** A sealed segment before the recovery point. */
    Segment openTrusted(SegmentFiles files, long nextBase) throws IOException {
        StoreFile file = notes.open(context.store(), files);
        BatchBoundary end = new BatchBoundary(nextBase, size(files.log(), file));
        SealedIndexCheck check = SealedIndexCheck.of(context.store(), files, end);
        if (check.good()) {
            return Segment.sealed(context.store(), files, file, end, check.maxTimestamp(), null);
        }
        SegmentLoad load = SegmentLoad.headersOnly(context.store(), files, file, end);
        if (load.damage() != null) {
            notes.damages.add(load.damage());
        } else if (load.end().offset() != nextBase) {
            notes.damages.add(hole(files, load.end(), nextBase));
        }
        return Segment.sealed(context.store(), files, file, end, load.maxTimestamp(), load.index());
    }

    /** Describes missing batches. */
    static Damage hole(SegmentFiles files, BatchBoundary end, long nextBase) {
        return new Damage(
                files.log().toString(),
                end.position(),
                end.offset(),
                "batches up to offset " + nextBase,
                "the end of the file");
    }

    /**
     * Walks a segment: by its index as far as that is trusted, header by header up to {@code
     * checkFrom}, and with checksums after it.
     */
    SegmentLoad walk(
            SegmentFiles files,
            StoreFile file,
            int size,
            int checkFrom,
            SegmentLoad.Listener listener)
            throws IOException {
        SegmentIndex index =
                listing.has(SegmentFiles.INDEX)
                        ? SegmentIndex.load(context.store(), files, false)
                        : null;
        BatchBoundary first = new BatchBoundary(files.baseOffset(), 0);
        int believed = Math.min(size, checkFrom);
        SegmentIndex usable =
                index == null
                        ? SegmentIndex.empty(context.store(), files)
                        : index.last(first).position() < believed ? index : index.cutAt(believed);
        SegmentLoad load = SegmentLoad.walk(file, usable, first, size, checkFrom, config, listener);
        if (load.end().position() < believed && usable.count() > 0) {
            SegmentIndex anew = SegmentIndex.empty(context.store(), files);
            load = SegmentLoad.walk(file, anew, first, size, checkFrom, config, listener);
        }
        return load;
    }

    /** Keeps a segment as it is; reads after {@code end} are answered as damaged. */
    void sealDamaged(SegmentFiles files, StoreFile file, BatchBoundary end, SegmentLoad load)
            throws IOException {
        load.index().seal(end, load.maxTimestamp());
        notes.segments.add(
                Segment.sealed(
                        context.store(), files, file, end, load.maxTimestamp(), load.index()));
    }

    /**
     * Creates an empty file for the lost first segment. Otherwise the log would start later, and
     * the followers of this replica would delete their copies.
     */
    void replaceMissingStart(long offset) throws IOException {
        long nextBase = notes.segments.getFirst().baseOffset();
        SegmentFiles files = context.files(offset);
        try (StoreFile file = context.store().open(files.log(), FileStore.Open.CREATE)) {
            file.force();
        }
        context.store().syncDirectory(context.directory());
        notes.segments.add(0, openTrusted(files, nextBase));
    }

    /** Begins a new segment, durably. */
    void startAt(long offset) throws IOException {
        Segment first = Segment.create(context.store(), context.files(offset));
        notes.segments.add(first);
        first.fsync();
        context.store().syncDirectory(context.directory());
    }

    /** The size of a segment's file, which this module never lets grow beyond 2 GiB. */
    public static int size(Path path, StoreFile file) throws IOException {
        long size = file.size();
        if (size > Integer.MAX_VALUE) {
            throw CheckedFile.damaged(path, 0, "a segment below 2 GiB", size + " bytes");
        }
        return (int) size;
    }
}
