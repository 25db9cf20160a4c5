package io.mlog.storage.segment;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The intact batches of a file that may be corrupt anywhere. Immutable.
 *
 * <p>After corruption, the search tries every position. The checksum does not cover a base offset,
 * and a record's value can look like a batch. A batch after corruption therefore counts only if an
 * adjacent batch or the end of the file confirms its offset, and no later batch contradicts it. A
 * set-aside file has no known end offset, so the corrupt batch's header must confirm its last
 * batch.
 *
 * @param runs in offset order, each of at most {@value #RUN_BYTES} bytes or one batch
 * @param compactedEnd the offset after the last batch from which records were removed; 0 if none
 * @param unreadable whether a read has failed. Such bytes count as corrupt.
 */
public record IntactBatches(List<Run> runs, long compactedEnd, boolean unreadable) {
    public static final int RUN_BYTES = 1 << 20;

    private static final int WINDOW_BYTES = 256 << 10;
    private static final int MAGIC_POSITION = 16;

    /** A failing disk can take seconds for each read. */
    private static final int MAX_FAILED_BLOCKS = 64;

    private static final long UNKNOWN_END = Long.MAX_VALUE;

    /** Adjacent batches. */
    public record Run(BatchBoundary from, BatchBoundary to) {
        public int sizeBytes() {
            return to.position() - from.position();
        }
    }

    /**
     * Reads a segment, which the caller holds. Blocks.
     *
     * @param end the segment's size, and the offset at which the next segment begins
     */
    public static IntactBatches of(Segment segment, BatchBoundary end, LeaderEpochs epochs)
            throws IOException {
        return new Search(segment.file(), end, epochs).run(segment.first(), segment.baseOffset());
    }

    /** Reads a file whose batches reach from {@code first} to {@code end}, in any leader epochs. */
    public static IntactBatches of(StoreFile file, BatchBoundary first, BatchBoundary end)
            throws IOException {
        return new Search(file, end, LeaderEpochs.EMPTY).run(first, first.offset());
    }

    /** Reads a set-aside file, whose first batch may begin below the offset in its name. */
    public static IntactBatches ofSetAside(StoreFile file, long namedOffset) throws IOException {
        var end = new BatchBoundary(UNKNOWN_END, (int) Math.min(file.size(), Integer.MAX_VALUE));
        return new Search(file, end, LeaderEpochs.EMPTY).run(new BatchBoundary(namedOffset, 0), 0);
    }

    /** The bytes at a position, with zeros for those that are missing or cannot be read. */
    public static ByteBuffer bytes(StoreFile file, int position, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        new Search(file, new BatchBoundary(0, 0), LeaderEpochs.EMPTY).read(bytes, position);
        return bytes;
    }

    /** Whether compaction has removed records from this batch, or it is a gap batch. */
    public static boolean isCompacted(ByteBuffer batch, int at) {
        return BatchHeader.compactedOffsets(batch, at) > 0;
    }

    private static final class Search {
        private final StoreFile file;
        private final BatchBoundary end;
        private final LeaderEpochs epochs;
        private final ByteBuffer window;
        private final ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        private int windowStart;
        private int failedReads;
        private long compactedEnd;

        Search(StoreFile file, BatchBoundary end, LeaderEpochs epochs) {
            this.file = file;
            this.end = end;
            this.epochs = epochs;
            this.window = ByteBuffer.allocate(Math.min(WINDOW_BYTES, end.position())).limit(0);
        }

        IntactBatches run(BatchBoundary first, long minOffset) throws IOException {
            List<Run> runs = new ArrayList<>();
            int anchored = 0;
            long floor = minOffset;
            int position = 0;
            while (position <= end.position() - BatchHeader.SIZE) {
                if (!isIntact(position)) {
                    position++;
                    continue;
                }
                BatchBoundary start =
                        new BatchBoundary(BatchHeader.baseOffset(header, 0), position);
                int firstBytes = BatchHeader.sizeBytes(header, 0);
                if (start.offset() < floor) {
                    if (start.offset() >= minOffset) {
                        runs.subList(anchored, runs.size())
                                .removeIf(run -> run.to.offset() > start.offset());
                    }
                    position += firstBytes;
                    continue;
                }
                List<Run> chain = new ArrayList<>();
                BatchBoundary last = follow(start, chain);
                if (start.equals(first)
                        || last.equals(end)
                        || (last.position() == end.position()
                                && end.offset() == UNKNOWN_END
                                && precedes(runs.isEmpty() ? first : runs.getLast().to, start))
                        || last.position() > position + firstBytes) {
                    runs.addAll(chain);
                    floor = last.offset();
                    anchored = start.equals(first) ? runs.size() : anchored;
                }
                position = last.position();
            }
            return new IntactBatches(List.copyOf(runs), compactedEnd, failedReads > 0);
        }

        /**
         * Whether the header of a corrupt batch says that it ends at the offset of {@code next}.
         * Two fields say so, and the corruption may be in one of them.
         */
        private boolean precedes(BatchBoundary corrupt, BatchBoundary next) throws IOException {
            if (next.position() - corrupt.position() < BatchHeader.SIZE) {
                return false;
            }
            int at = load(corrupt.position(), BatchHeader.SIZE);
            long offsets = next.offset() - corrupt.offset();
            return offsets > 0
                    && (BatchHeader.lastOffsetDelta(window, at) + 1L == offsets
                            || BatchHeader.recordCount(window, at) == offsets);
        }

        /** Adds the batch in the header and those that continue it, and returns their end. */
        private BatchBoundary follow(BatchBoundary start, List<Run> chain) throws IOException {
            BatchBoundary from = start;
            BatchBoundary at = start;
            do {
                int size = BatchHeader.sizeBytes(header, 0);
                if (!at.equals(from) && at.position() - from.position() > RUN_BYTES - size) {
                    chain.add(new Run(from, at));
                    from = at;
                }
                at = new BatchBoundary(BatchHeader.lastOffset(header, 0) + 1, at.position() + size);
                if (isCompacted(header, 0)) {
                    compactedEnd = Math.max(compactedEnd, at.offset());
                }
            } while (isIntact(at.position()) && BatchHeader.baseOffset(header, 0) == at.offset());
            chain.add(new Run(from, at));
            return at;
        }

        private boolean isIntact(int position) throws IOException {
            int room = end.position() - position;
            if (room < BatchHeader.SIZE) {
                return false;
            }
            int at = load(position, BatchHeader.SIZE);
            if (window.get(at + MAGIC_POSITION) != BatchHeader.MAGIC) {
                return false;
            }
            header.put(0, window, at, BatchHeader.SIZE);
            int size = BatchHeader.sizeBytes(header, 0);
            long base = BatchHeader.baseOffset(header, 0);
            long last = BatchHeader.lastOffset(header, 0);
            if (size < BatchHeader.SIZE || size > room || last < base || last >= end.offset()) {
                return false;
            }
            int epoch = epochs.epochAt(base);
            return (epoch < 0 || epoch == BatchHeader.leaderEpoch(header, 0))
                    && checksum(position, size) == BatchHeader.crc(header, 0);
        }

        private long checksum(int position, int size) throws IOException {
            CRC32C crc = new CRC32C();
            for (int done = BatchHeader.CRC_START; done < size; ) {
                int at = load(position + done, 1);
                int count = Math.min(size - done, window.limit() - at);
                crc.update(window.array(), at, count);
                done += count;
            }
            return crc.getValue();
        }

        /** Returns the index in the window of these bytes of the file. */
        private int load(int position, int bytes) throws IOException {
            if (position < windowStart || position - windowStart + bytes > window.limit()) {
                windowStart = position;
                window.clear().limit(Math.min(window.capacity(), end.position() - position));
                read(window, position);
            }
            return position - windowStart;
        }

        /** Fills the buffer from index 0 to its limit, and leaves its position unchanged. */
        void read(ByteBuffer target, int position) throws IOException {
            if (readOrZero(target.slice(), position)) {
                return;
            }
            for (int done = 0; done < target.limit() && failedReads < MAX_FAILED_BLOCKS; ) {
                int inBlock = FileStore.BLOCK_BYTES - (position + done) % FileStore.BLOCK_BYTES;
                int count = Math.min(inBlock, target.limit() - done);
                readOrZero(target.slice(done, count), position + done);
                done += count;
            }
        }

        private boolean readOrZero(ByteBuffer target, int position) throws IOException {
            boolean read = true;
            try {
                file.read(target, position);
            } catch (NoDescriptorException | ClosedChannelException notTheDisk) {
                throw notTheDisk;
            } catch (IOException _) {
                failedReads++;
                target.position(0);
                read = false;
            }
            target.put(new byte[target.remaining()]);
            return read;
        }
    }
}
