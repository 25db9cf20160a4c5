package io.mlog.storage.inspect;

import io.mlog.model.Plural;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.recovery.SegmentOpener;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks one segment: each batch's header, length and checksum, that offsets and epochs continue,
 * and its indexes. After a broken header the check continues at the next valid batch that the index
 * names. One use, one thread.
 */
final class SegmentCheck {
    private final FileStore store;
    private final SegmentFiles files;
    private final DurableExtent extent;
    private final @Nullable LeaderEpochs epochs;
    private final ContentCheck content;
    private final CheckReport report;
    private final ByteBuffer window;
    private @Nullable BatchBoundary atReach;
    private long maxTimestamp = Long.MIN_VALUE;
    private boolean timesKnown = true;
    private @Nullable Damage pending;
    private int size;

    /**
     * @param epochs of the log; null when they are not known
     * @param window scratch memory
     */
    SegmentCheck(
            FileStore store,
            SegmentFiles files,
            DurableExtent extent,
            @Nullable LeaderEpochs epochs,
            ContentCheck content,
            CheckReport report,
            ByteBuffer window) {
        this.store = store;
        this.files = files;
        this.extent = extent;
        this.epochs = epochs;
        this.content = content;
        this.report = report;
        this.window = window;
    }

    /**
     * The result of a check.
     *
     * @param sizeBytes of the file
     * @param end boundary after the last batch; null when damage hides it
     * @param atReach the first boundary at or after the end of the durable bytes; null when damage
     *     hides it
     */
    record Outcome(int sizeBytes, @Nullable BatchBoundary end, @Nullable BatchBoundary atReach) {}

    Outcome run() throws IOException {
        report.segment();
        try (StoreFile file = store.open(files.log(), FileStore.Open.READ);
                IndexCursor index = IndexCursor.open(store, files, extent, report)) {
            size = SegmentOpener.size(files.log(), file);
            BatchBoundary first = new BatchBoundary(files.baseOffset(), 0);
            atReach = extent.durableBytes() == 0 ? first : null;
            BatchBoundary end = walkAll(file, first, index);
            if (end != null && index != null) {
                index.finish(end, maxTimestamp, timesKnown);
            }
            return new Outcome(size, end, atReach);
        }
    }

    private @Nullable BatchBoundary walkAll(
            StoreFile file, BatchBoundary first, @Nullable IndexCursor index) throws IOException {
        BatchBoundary from = first;
        while (from != null) {
            BatchWalk walk = new BatchWalk(file, files.log(), from, size, window);
            Damage damage = walk(walk, index);
            if (damage == null) {
                // The end of a bad batch is not known.
                boolean lastIsGood = pending == null;
                tellPending("");
                return lastIsGood ? walk.after() : null;
            }
            timesKnown = false;
            // A header that does not continue the log after a batch known to be bad is a
            // consequence of that batch.
            Damage told = pending == null ? damage : pending;
            pending = told;
            from = behind(file, (int) told.position(), index);
            tellPending(rest(told, from));
            if (from == null && !extent.covers((int) told.position())) {
                return walk.after();
            }
        }
        return null;
    }

    /**
     * Walks to the end and returns null, or returns the damage at a header that does not continue
     * the log.
     */
    private @Nullable Damage walk(BatchWalk walk, @Nullable IndexCursor index) throws IOException {
        try {
            while (walk.next()) {
                tellPending("");
                check(walk);
                if (index != null) {
                    index.meet(
                            new BatchBoundary(walk.baseOffset(), walk.position()),
                            maxTimestamp,
                            timesKnown);
                }
                maxTimestamp = Math.max(maxTimestamp, walk.maxTimestamp());
            }
            return null;
        } catch (CorruptBatchException e) {
            return e.damage();
        }
    }

    private void check(BatchWalk walk) throws IOException {
        report.batch((long) walk.endPosition() - walk.position());
        try {
            walk.checkCrc();
            checkEpoch(walk);
            content.check(walk);
        } catch (CorruptBatchException e) {
            timesKnown = false;
            pending = e.damage();
        }
        if (atReach == null && walk.endPosition() >= extent.durableBytes()) {
            atReach = walk.after();
        }
    }

    /** The checksum does not cover the epoch, so it is compared with the checkpoint. */
    private void checkEpoch(BatchWalk walk) throws CorruptBatchException {
        // The checkpoint drops the epochs of deleted records, which may still be in the segment.
        if (epochs == null || walk.baseOffset() < epochs.first().offset()) {
            return;
        }
        int expected = epochs.epochAt(walk.baseOffset());
        if (walk.leaderEpoch() != expected) {
            throw new CorruptBatchException(
                    new Damage(
                            files.log().toString(),
                            walk.position(),
                            walk.baseOffset(),
                            "leader epoch " + expected,
                            String.valueOf(walk.leaderEpoch())));
        }
    }

    private String rest(Damage damage, @Nullable BatchBoundary goesOnAt) {
        return goesOnAt == null
                ? "; the remaining "
                        + Plural.of(size - damage.position(), "byte")
                        + " cannot be read"
                : "; valid batches resume at position " + goesOnAt.position();
    }

    private void tellPending(String more) {
        Damage damage = pending;
        if (damage != null) {
            pending = null;
            report.tell(
                    extent.covers((int) damage.position()),
                    new Damage(
                            damage.file(),
                            damage.position(),
                            damage.offset(),
                            damage.expected(),
                            damage.found() + more));
        }
    }

    /** The first batch after {@code position} that an index entry leads to. */
    private @Nullable BatchBoundary behind(
            StoreFile file, int position, @Nullable IndexCursor index) throws IOException {
        if (index == null) {
            return null;
        }
        for (BatchBoundary named = index.nextAfter(position);
                named != null;
                named = index.nextAfter(position)) {
            if (named.position() < size && isBatch(file, named)) {
                return named;
            }
            index.skip();
        }
        return null;
    }

    private boolean isBatch(StoreFile file, BatchBoundary at) throws IOException {
        try {
            return new BatchWalk(file, files.log(), at, size, window).next();
        } catch (CorruptBatchException e) {
            return false;
        }
    }
}
