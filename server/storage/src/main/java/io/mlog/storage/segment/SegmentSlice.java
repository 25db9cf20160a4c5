package io.mlog.storage.segment;

import io.mlog.records.RecordsSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A range of whole batches in one segment. The slice retains the segment until the slice is
 * released.
 */
public final class SegmentSlice implements RecordsSlice {
    private static final int CHUNK_BYTES = 128 << 10;

    private final Segment segment;
    private final int position;
    private final int sizeBytes;
    private final long endOffset;
    private final AtomicBoolean released = new AtomicBoolean();

    /** Stays open until the slice is released. Only the slice's owner sets it. */
    private volatile @Nullable FileChannel channel;

    /** Takes over one reference to the segment from the caller. */
    public SegmentSlice(Segment segment, BatchBoundary from, BatchBoundary to) {
        this.segment = segment;
        this.position = from.position();
        this.sizeBytes = to.position() - from.position();
        this.endOffset = to.offset();
    }

    public Segment segment() {
        return segment;
    }

    /** The offset after the last batch. */
    public long endOffset() {
        return endOffset;
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public @Nullable FileChannel fileChannel() {
        if (channel == null) {
            channel = segment.file().channel(position + sizeBytes);
        }
        return channel;
    }

    @Override
    public long filePosition() {
        return position;
    }

    @Override
    public void read(int from, ByteBuffer target) throws IOException {
        int length = Math.min(target.remaining(), sizeBytes - from);
        int limit = target.limit();
        target.limit(target.position() + length);
        try {
            if (segment.file().readRecent(target, position + from)) {
                return;
            }
            int count = segment.file().read(target, (long) position + from);
            if (count < length) {
                throw new EOFException(
                        segment.path() + " ends before " + (position + from + length));
            }
        } finally {
            target.limit(limit);
        }
    }

    @Override
    public void load() throws IOException {
        if (segment.file().isInMemory(position, sizeBytes)) {
            return;
        }
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(sizeBytes, CHUNK_BYTES));
        for (int from = 0; from < sizeBytes; from += chunk.capacity()) {
            read(from, chunk.clear());
        }
    }

    @Override
    public void release() {
        if (!released.compareAndSet(false, true)) {
            throw new IllegalStateException("a slice of " + segment.path() + " released twice");
        }
        if (channel != null) {
            segment.file().releaseChannel();
        }
        segment.release();
    }
}
