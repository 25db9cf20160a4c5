package io.mlog.storage.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** One file of {@link RealFileStore}. */
final class RealStoreFile implements StoreFile {
    /**
     * The JDK copies a heap buffer through a direct one of the same size, which no share counts.
     */
    private static final int MAX_HEAP_PIECE_BYTES = 1 << 20;

    private final Path path;
    private final FileChannel channel;

    RealStoreFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        long at = position;
        try {
            while (source.hasRemaining()) {
                int start = source.position();
                int count = channel.write(nextPiece(source), at);
                source.position(start + count);
                at += count;
            }
        } catch (IOException e) {
            throw named(path, source.remaining(), e);
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            int start = target.position();
            int count;
            try {
                count = channel.read(nextPiece(target), position + total);
            } catch (ClosedChannelException notTheDisk) {
                throw notTheDisk;
            } catch (IOException e) {
                throw new UnreadableFileException(path, e);
            }
            if (count < 0) {
                return total;
            }
            target.position(start + count);
            total += count;
        }
        return total;
    }

    @Override
    public boolean readCached(ByteBuffer target, long position) throws IOException {
        return switch (LinuxCachedRead.read(channel, target, position)) {
            case READ -> true;
            case NOT_CACHED -> false;
            case UNSUPPORTED -> StoreFile.super.readCached(target, position);
        };
    }

    private static ByteBuffer nextPiece(ByteBuffer buffer) {
        return buffer.isDirect() || buffer.remaining() <= MAX_HEAP_PIECE_BYTES
                ? buffer
                : buffer.slice(buffer.position(), MAX_HEAP_PIECE_BYTES);
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    @Override
    public void force() throws IOException {
        channel.force(false);
    }

    @Override
    public boolean startWriteback(long position, long bytes) {
        return LinuxWriteback.start(path, position, bytes);
    }

    @Override
    public ByteBuffer map(long size) throws IOException {
        return channel.map(FileChannel.MapMode.READ_ONLY, 0, size);
    }

    /** Asks the kernel which pages are in memory (mincore); the mapping touches none of them. */
    @Override
    public boolean isInMemory(long position, int bytes) throws IOException {
        if (bytes == 0) {
            return true;
        }
        if (position + bytes > channel.size()) {
            return false; // A mapping would extend the file.
        }
        try (Arena arena = Arena.ofConfined()) {
            return channel.map(FileChannel.MapMode.READ_ONLY, position, bytes, arena).isLoaded();
        }
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /**
     * The same failure, as a {@link NoSpaceException} when the disk was full. The system's message
     * may be translated; when it is not recognized, the free space decides. A read-only or missing
     * disk may look full too, but is not reported as full, since it does not recover by itself.
     */
    static IOException named(Path path, int wantedBytes, IOException e) {
        if (e instanceof NoSuchFileException || e instanceof FileAlreadyExistsException) {
            return e;
        }
        String words = String.valueOf(e.getMessage());
        boolean lost =
                words.contains("Read-only file system") || words.contains("Input/output error");
        boolean full =
                words.contains("No space left on device")
                        || words.contains("Disk quota exceeded")
                        || (!lost && usable(path) < wantedBytes);
        return full ? new NoSpaceException("no space left to write " + path, e) : e;
    }

    /** The system reports 0 of 0 bytes when it knows nothing. */
    private static long usable(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null || parent.toFile().getTotalSpace() == 0
                ? Long.MAX_VALUE
                : parent.toFile().getUsableSpace();
    }
}
