package io.mlog.storage.log;

import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.Boundaries;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The files to force so that everything appended to a log so far is durable, and the log's state
 * afterwards. Made and carried out while no other flush and no truncation is in progress.
 */
final class FlushPlan {
    private final List<Dirty> dirty;
    private final Segment last;
    private final Boundaries known;
    private final BatchBoundary end;
    private final LeaderEpochs epochs;
    private final boolean names;

    /** A segment to force, and its count of truncations when the plan was made. */
    private record Dirty(Segment segment, int cuts) {}

    private FlushPlan(
            List<Dirty> dirty,
            Segment last,
            Boundaries known,
            BatchBoundary end,
            LeaderEpochs epochs,
            boolean names) {
        this.dirty = dirty;
        this.last = last;
        this.known = known;
        this.end = end;
        this.epochs = epochs;
        this.names = names;
    }

    /**
     * Plans a flush; the log may grow meanwhile.
     *
     * @param names whether a file was created, renamed or deleted since the last flush
     * @param flushedBase base offset of the last segment whose name is known to be durable
     */
    static FlushPlan of(LogState log, boolean names, long flushedBase) {
        Segment[] list = log.segments().list();
        Segment last = list[list.length - 1];
        Boundaries known = last.boundaries();
        BatchBoundary end = last.end();
        List<Dirty> dirty = dirtySegments(list);
        // The epochs are read after the end: an epoch is noted before its first batch becomes
        // visible.
        return new FlushPlan(
                dirty, last, known, end, log.epochs(), names || last.baseOffset() != flushedBase);
    }

    private static List<Dirty> dirtySegments(Segment[] list) {
        List<Dirty> dirty = new ArrayList<>(2);
        for (int i = list.length - 1; i >= 0; i--) {
            int cuts = list[i].truncationCount();
            if (!list[i].isFlushed()) {
                dirty.add(new Dirty(list[i], cuts));
            } else if (i < list.length - 1) {
                break;
            }
        }
        return dirty;
    }

    /** Whether a file must be forced. */
    boolean hasFiles() {
        return !dirty.isEmpty() || names;
    }

    long endOffset() {
        return end.offset();
    }

    LeaderEpochs epochs() {
        return epochs;
    }

    /** Forces the files one after the other, and the names in the log's directory. */
    void force(LogContext context) throws IOException {
        for (Dirty each : dirty) {
            forceHeld(each.segment);
        }
        if (names) {
            if (end.position() == 0) {
                forceHeld(last); // The journal may continue it without any fsync of the segment.
            }
            context.store().syncDirectory(context.directory());
        }
    }

    private static void forceHeld(Segment segment) throws IOException {
        if (!segment.retain()) {
            return; // Retention has dropped the segment meanwhile: its bytes need not be durable.
        }
        try {
            segment.fsync();
        } finally {
            segment.release();
        }
    }

    /** Marks the plan as done: everything is on disk. */
    LogPosition done() {
        for (Dirty each : dirty) {
            boolean grows = each.segment == last;
            each.segment.flushed(grows ? end.position() : each.segment.end().position(), each.cuts);
        }
        known.remember(end);
        return new LogPosition(last.baseOffset(), end.position(), end.offset());
    }
}
