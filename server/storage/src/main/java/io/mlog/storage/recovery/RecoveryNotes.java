package io.mlog.storage.recovery;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The results of a recovery so far: its steps share and fill them. One thread. */
final class RecoveryNotes {
    final List<Segment> segments = new ArrayList<>();

    /** The segments that were written or truncated. */
    final List<Segment> unforced = new ArrayList<>();

    final List<Damage> damages = new ArrayList<>();
    LeaderEpochs epochs = LeaderEpochs.EMPTY;
    boolean clean;

    /**
     * The segment's file that was opened last: until its segment is kept, nobody else closes it.
     */
    private @Nullable StoreFile lastOpened;

    long scannedBytes;
    long cutBytes;
    boolean cutEmptiedSegment;
    private String cutReason = "";

    /** Opens a segment's file, which is closed if the recovery fails. */
    StoreFile open(FileStore store, SegmentFiles files) throws IOException {
        StoreFile file = store.openCached(files.log(), FileStore.Open.WRITE);
        lastOpened = file;
        return file;
    }

    /** After a failure: the log may be tried again, and descriptors may be what it lacked. */
    void closeFiles(Exception failure) {
        segments.forEach(Segment::release);
        if (lastOpened != null) {
            try {
                lastOpened.close();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    Segment lastSegment() {
        return segments.get(segments.size() - 1);
    }

    /** Offset after the last batch found so far. */
    long endOffset() {
        return lastSegment().end().offset();
    }

    void noteEpoch(BatchWalk walk) {
        epochs = epochs.with(walk.leaderEpoch(), walk.baseOffset());
    }

    /** Only the first reason is reported. */
    void noteCut(String reason) {
        if (cutReason.isEmpty()) {
            cutReason = reason;
        }
    }

    RecoveryReport report() {
        return new RecoveryReport(
                clean,
                scannedBytes,
                cutBytes,
                cutReason,
                cutEmptiedSegment,
                damages.stream().distinct().toList());
    }
}
