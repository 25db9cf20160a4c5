package io.mlog.storage.undelete;

import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.Room;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.KeptSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Copies batches between the {@link KeptRetentionLog}s of two brokers. Both have only committed
 * records, so their ranges can be joined. A copy becomes a labeled segment when it is complete, so
 * a failure or a crash loses at most the work on one segment. Blocks; one thread writes at a time.
 */
public final class KeptRangeCopy {
    private static final int WINDOW_BYTES = 64 << 10;

    /**
     * Whole batches of one segment, from index 0 on.
     *
     * @param nextPosition where the segment continues, or 0
     */
    public record Chunk(ByteBuffer batches, int nextPosition, long newestMs) {}

    /** Calls {@link #read} on another broker. */
    public interface Source {
        Chunk read(long offset, int position) throws IOException;
    }

    /** A short step that needs the directory for itself. */
    public interface Change {
        void apply(KeptRetentionLog.Limits limits) throws IOException;
    }

    /** Orders a change with the other users of the directory, and gives it the current limits. */
    public interface Guard {
        void run(Change change) throws IOException;
    }

    private final DataDirectory data;
    private final FileStore store;
    private final KeptRetentionLog log;

    public KeptRangeCopy(DataDirectory data, KeptRetentionLog log) {
        this.data = data;
        this.store = data.files();
        this.log = log;
    }

    /**
     * Reads verified batches from the one with {@code offset} on.
     *
     * @param position 0, or the next position of the chunk that ended at the offset
     */
    public Chunk read(long offset, int position, Room room) throws IOException {
        List<KeptSegment> segments = log.labeled();
        int index = segments.size() - 1;
        while (index >= 0 && segments.get(index).baseOffset() > offset) {
            index--;
        }
        if (index < 0 || segments.get(index).endOffset() <= offset) {
            throw new IOException("offset %d is no longer kept".formatted(offset));
        }
        KeptSegment segment = segments.get(index);
        long end =
                index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : Long.MAX_VALUE;
        Path path = log.log(segment);
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            var first = new BatchBoundary(position == 0 ? segment.baseOffset() : offset, position);
            int size = (int) file.size();
            var walk = new BatchWalk(file, path, first, size, ByteBuffer.allocate(WINDOW_BYTES));
            int from = position;
            BatchBoundary to = first;
            try {
                while (to.offset() < end
                        && to.position() - from < IntactBatches.RUN_BYTES
                        && walk.next()) {
                    if (walk.nextOffset() <= offset) {
                        from = walk.endPosition();
                    } else {
                        walk.checkCrc();
                    }
                    to = walk.after();
                }
            } catch (CorruptBatchException corrupt) {
                if (to.position() == from) {
                    throw new IOException(corrupt.getMessage(), corrupt);
                }
            }
            room.take(to.position() - from);
            ByteBuffer batches = ByteBuffer.allocate(to.position() - from);
            file.read(batches, from);
            boolean continues = to.position() < size && to.offset() < end;
            return new Chunk(batches.flip(), continues ? to.position() : 0, segment.newestMs());
        }
    }

    /** Adds the offsets from {@code from} to before {@code to} that the directory lacks. */
    public void fill(long from, long to, Source source, Guard guard) throws IOException {
        List<KeptSegment> present = new ArrayList<>();
        guard.run(limits -> {
            // The former size limit would delete the copy at once.
            if (!log.isFullFrom(to, limits)) {
                log.reveal(Math.max(from, limits.floor()), to);
                present.addAll(log.labeled());
                if (present.isEmpty() || present.getLast().endOffset() < to) {
                    throw new IOException("this broker no longer keeps offset " + to);
                }
            }
        });
        long previousEnd = 0;
        for (KeptSegment segment : present) {
            long offset = Math.max(from, previousEnd);
            while (offset < Math.min(to, segment.baseOffset())) {
                offset =
                        copySegment(
                                previousEnd,
                                offset,
                                Math.min(to, segment.baseOffset()),
                                source,
                                guard);
                previousEnd = offset;
            }
            previousEnd = Math.max(previousEnd, segment.endOffset());
        }
    }

    /** Copies up to {@code end} or the end of the source's segment, and returns that offset. */
    private long copySegment(long previousEnd, long start, long end, Source source, Guard guard)
            throws IOException {
        Path temporary = log.directory().resolve("copy" + CheckedFile.TEMPORARY);
        store.delete(temporary);
        try {
            KeptSegment segment;
            try (StoreFile file = store.open(temporary, FileStore.Open.CREATE)) {
                segment = download(file, previousEnd, start, end, source);
                file.force();
            }
            guard.run(limits -> log.collect(Map.of(segment, temporary), limits));
            return segment.endOffset();
        } finally {
            store.delete(temporary);
        }
    }

    private KeptSegment download(
            StoreFile file, long previousEnd, long start, long end, Source source)
            throws IOException {
        long base = start;
        long next = start;
        int epoch = 0;
        for (int position = 0; ; ) {
            Chunk chunk = source.read(next, position);
            ByteBuffer batches = chunk.batches();
            if (batches.limit() > data.diskSpace().spareBytes()) {
                throw new IOException("the disk has no room for the records of other brokers");
            }
            int at = 0;
            do {
                if (!BatchCheck.whole(batches, at).isWhole()) {
                    throw new IOException("no intact batch has offset " + next);
                }
                trimGap(batches, at, next, end);
                long first = BatchHeader.baseOffset(batches, at);
                long after = BatchHeader.lastOffset(batches, at) + 1;
                if (first > next
                        || first < (next == start ? previousEnd : next)
                        || after <= next
                        || after > end) {
                    throw new IOException("the replicas have different batches at offset " + next);
                }
                base = Math.min(base, first);
                next = after;
                epoch = BatchHeader.leaderEpoch(batches, at);
                at += BatchHeader.sizeBytes(batches, at);
            } while (at < batches.limit() && next < end);
            file.write(batches.slice(0, at), file.size());
            position = chunk.nextPosition();
            if (position == 0 || next == end) {
                return new KeptSegment(base, start, next, epoch, chunk.newestMs());
            }
        }
    }

    /** Each replica compacts on its own, so a gap batch can reach beyond the wanted offsets. */
    private static void trimGap(ByteBuffer batches, int at, long start, long end) {
        long from = Math.max(start, BatchHeader.baseOffset(batches, at));
        long to = Math.min(end, BatchHeader.lastOffset(batches, at) + 1);
        if (GapBatch.is(batches, at) && from < to) {
            GapBatch.put(
                    batches, at, from, (int) (to - from), BatchHeader.leaderEpoch(batches, at));
        }
    }
}
