package io.mlog.storage.file;

import static io.mlog.storage.file.AppendBuffer.NONE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A segment's file, whose last appends may exist only in the {@link AppendBuffer}. Reads see them
 * like the rest of the file. An fsync ({@link #force}) covers them only after {@link
 * #writeBuffered}.
 *
 * <p>One thread appends at a time. Any thread may read the buffered appends or write them to disk.
 * Changes hold the monitor, and reads take no lock.
 */
public final class BufferedFile implements StoreFile {
    /** A larger write would save little, and would delay the thread that makes it. */
    private static final int MAX_UNWRITTEN_BYTES = 64 << 10;

    /** A system call costs less than a search through more appends. */
    private static final int MAX_VISITED_APPENDS = 32;

    private static final int ALL_WRITTEN = Integer.MAX_VALUE;

    private final StoreFile file;

    private volatile @Nullable AppendBuffer buffer;

    /** The address of the last append in the buffer. */
    private volatile long lastAddress = NONE;

    /** The position after that append. */
    private volatile int end;

    /** The position of the first byte that is only in the buffer. */
    private volatile int unwrittenPosition = ALL_WRITTEN;

    private volatile Runnable writer = () -> {};
    private boolean abandoned; // guarded by this

    public BufferedFile(StoreFile file) {
        this.file = file;
    }

    /**
     * Appends only to the buffer, if the buffer has space.
     *
     * @param position the end of the file
     * @param writer calls {@link #writeBuffered} and handles its failure
     * @return false if the caller must {@link #write} instead; the source is then unchanged
     */
    public synchronized boolean defer(
            AppendBuffer shared, ByteBuffer source, int position, Runnable writer) {
        boolean first = unwrittenPosition == ALL_WRITTEN;
        if (abandoned
                || !shared.defersWrites()
                || !copy(shared, source, source.position(), position, first)) {
            return false;
        }
        if (first) {
            this.writer = writer;
            unwrittenPosition = position;
        }
        source.position(source.limit());
        return true;
    }

    /**
     * Caches for readers an append that was just written to the file. The append starts at index
     * {@code from} of the source.
     */
    public synchronized void remember(
            AppendBuffer shared, ByteBuffer source, int from, int position) {
        var _ = copy(shared, source, from, position, false);
    }

    private boolean copy(
            AppendBuffer shared, ByteBuffer source, int from, int position, boolean first) {
        long previous = position == end ? lastAddress : NONE;
        long address = shared.add(source, from, position, previous, first ? this : null);
        if (address == NONE) {
            return false;
        }
        if (previous == NONE) {
            buffer = shared; // A data directory has only one buffer.
        }
        lastAddress = address;
        end = position + source.limit() - from;
        return true;
    }

    public boolean hasUnwritten() {
        return unwrittenPosition != ALL_WRITTEN;
    }

    /** Whether the buffered appends are enough for one large write. */
    public boolean isDue() {
        return end - unwrittenPosition >= MAX_UNWRITTEN_BYTES;
    }

    /** Writes the buffered appends. After a failure they stay buffered. */
    public synchronized void writeBuffered() throws IOException {
        int from = unwrittenPosition;
        if (from != ALL_WRITTEN) {
            ByteBuffer bytes = ByteBuffer.allocate(end - from);
            if (!buffer().read(lastAddress, bytes, from, Integer.MAX_VALUE)) {
                throw new ClosedChannelException(); // The file was abandoned.
            }
            file.write(bytes.flip(), from);
            unwrittenPosition = ALL_WRITTEN;
            buffer().written(this);
        }
    }

    /** Writes the buffered appends through the file's log, and returns whether that succeeded. */
    public boolean tryWriteBuffered() {
        int before = unwrittenPosition;
        if (before == ALL_WRITTEN) {
            return true;
        }
        writer.run();
        return unwrittenPosition != before;
    }

    /**
     * Frees the buffered appends of a log that is offline or closed. Afterwards only the journal
     * has them.
     */
    public synchronized void abandon() {
        abandoned = true;
        if (hasUnwritten()) {
            buffer().written(this);
        }
    }

    private AppendBuffer buffer() {
        return Objects.requireNonNull(buffer);
    }

    /** Fills {@code target} from memory; returns false if the caller must {@link #read} instead. */
    public boolean readRecent(ByteBuffer target, int position) {
        long address = lastAddress;
        return address != NONE && buffer().read(address, target, position, MAX_VISITED_APPENDS);
    }

    /**
     * Reads from the file all bytes that were written to it, even if the buffer still has them, so
     * that checksum verification sees what is on disk.
     */
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        while (true) {
            int from = unwrittenPosition;
            int upTo = (int) Math.min(end, position + target.remaining());
            if (upTo <= Math.max(from, position)) {
                return file.read(target, position);
            }
            int at = target.position();
            int size = (int) (upTo - position);
            int onDisk = (int) Math.max(0, from - position);
            ByteBuffer rest = target.slice(at + onDisk, size - onDisk);
            if (buffer().read(lastAddress, rest, upTo - rest.remaining(), Integer.MAX_VALUE)) {
                int read = onDisk == 0 ? 0 : file.read(target.slice(at, onDisk), position);
                int count = read < onDisk ? read : size;
                target.position(at + count);
                return count;
            }
            if (unwrittenPosition == from) {
                throw new ClosedChannelException(); // The file was abandoned.
            }
        }
    }

    @Override
    public boolean readCached(ByteBuffer target, long position) throws IOException {
        return position + target.remaining() <= unwrittenPosition
                ? file.readCached(target, position)
                : StoreFile.super.readCached(target, position);
    }

    @Override
    public long size() throws IOException {
        return hasUnwritten() ? end : file.size();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        if (hasUnwritten()) {
            writeBuffered();
        }
        file.write(source, position);
    }

    @Override
    public synchronized void truncate(long size) throws IOException {
        if (size < end) {
            writeBuffered();
            lastAddress = NONE;
            end = 0;
        }
        file.truncate(size);
    }

    @Override
    public void force() throws IOException {
        file.force();
    }

    @Override
    public boolean startWriteback(long position, long bytes) {
        return file.startWriteback(position, bytes);
    }

    @Override
    public ByteBuffer map(long size) throws IOException {
        writeBuffered();
        return file.map(size);
    }

    @Override
    public boolean isInMemory(long position, int bytes) throws IOException {
        int onDisk = (int) Math.min(bytes, unwrittenPosition - position);
        return onDisk <= 0 || file.isInMemory(position, onDisk);
    }

    /**
     * As {@link #channel()}, for a reader of the bytes before {@code upTo}. If some of them are
     * only in the buffer, it first writes the buffered appends.
     */
    public @Nullable FileChannel channel(int upTo) {
        return upTo <= unwrittenPosition || tryWriteBuffered() ? file.channel() : null;
    }

    @Override
    public @Nullable FileChannel channel() {
        return channel(end);
    }

    @Override
    public void releaseChannel() {
        file.releaseChannel();
    }

    @Override
    public void releaseDescriptor() {
        file.releaseDescriptor();
    }

    @Override
    public void close() throws IOException {
        abandon();
        file.close();
    }
}
