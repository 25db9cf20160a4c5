package io.mlog.tiering.read;

import io.mlog.records.RecordsSlice;
import io.mlog.storage.file.StoreFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** Batches of a cached chunk. The chunk stays in the cache until the slice is released. */
final class ChunkSlice implements RecordsSlice {
    private static final int PIECE_BYTES = 128 << 10;

    private final StoreFile file;
    private final int position;
    private final int sizeBytes;
    private final boolean inMemory;
    private final Runnable unpin;
    private volatile @Nullable FileChannel channel;

    /**
     * @param inMemory whether the bytes are known to be in the page cache; asking the kernel costs
     *     about 5 % of a remote read
     */
    ChunkSlice(StoreFile file, int position, int sizeBytes, boolean inMemory, Runnable unpin) {
        this.inMemory = inMemory;
        this.file = file;
        this.position = position;
        this.sizeBytes = sizeBytes;
        this.unpin = unpin;
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public @Nullable FileChannel fileChannel() {
        if (channel == null) {
            channel = file.channel();
        }
        return channel;
    }

    @Override
    public long filePosition() {
        return position;
    }

    @Override
    public void read(int from, ByteBuffer target) throws IOException {
        int wanted = Math.min(target.remaining(), sizeBytes - from);
        if (file.read(target.slice(target.position(), wanted), (long) position + from) < wanted) {
            throw new EOFException("a cached chunk of the remote store is truncated");
        }
        target.position(target.position() + wanted);
    }

    @Override
    public void load() throws IOException {
        if (!inMemory && !file.isInMemory(position, sizeBytes)) {
            ByteBuffer piece = ByteBuffer.allocate(Math.min(sizeBytes, PIECE_BYTES));
            for (int from = 0; from < sizeBytes; from += PIECE_BYTES) {
                read(from, piece.clear());
            }
        }
    }

    @Override
    public void release() {
        if (channel != null) {
            file.releaseChannel();
        }
        unpin.run();
    }
}
