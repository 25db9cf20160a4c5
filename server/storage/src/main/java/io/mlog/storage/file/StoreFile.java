package io.mlog.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * An open file of a {@link FileStore}, used by position and by many threads at once. Closing it
 * more than once does nothing.
 */
public interface StoreFile extends Closeable {
    /** Present size in bytes. */
    long size() throws IOException;

    /**
     * Writes all that remains in {@code source} at {@code position}, growing the file. When it
     * fails, a part may have been written.
     *
     * @throws NoSpaceException when the disk is full
     */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Fills {@code target} from {@code position} until it is full or the file ends.
     *
     * @return bytes read, 0 at or beyond the end of the file
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Fills {@code target} from {@code position} if that needs no wait for the disk.
     *
     * @param target a direct buffer
     * @return false if some bytes are not in memory, or the file ends before them; the target's
     *     position and content are then undefined
     */
    default boolean readCached(ByteBuffer target, long position) throws IOException {
        int bytes = target.remaining();
        return isInMemory(position, bytes) && read(target, position) == bytes;
    }

    /** Cuts the file to {@code size} bytes; does nothing when it is not longer. */
    void truncate(long size) throws IOException;

    /**
     * Makes the bytes written so far durable, and the file size needed to read them. A failure is
     * final: the operating system may have dropped the bytes and would report a second try as a
     * success.
     */
    void force() throws IOException;

    /**
     * Starts to write the dirty pages of a range to the disk, so that a later {@link #force} has
     * less to do. Makes nothing durable, and leaves every failure for that call to report. Blocks
     * only while the disk's queue is full.
     *
     * @param bytes more than 0; the range is extended to whole pages
     * @return false if nothing was started, as on systems other than Linux
     */
    boolean startWriteback(long position, long bytes);

    /**
     * The first {@code size} bytes as read-only memory, which stays readable after the file is
     * closed or unlinked. The file must never be cut below that size.
     */
    ByteBuffer map(long size) throws IOException;

    /**
     * Whether reading these bytes, which the file has, would not wait for the disk, as far as the
     * operating system tells. Does not block and reads nothing.
     */
    boolean isInMemory(long position, int bytes) throws IOException;

    /**
     * The operating system's file for zero-copy sending, or null when none is available. It stays
     * open until the caller calls {@link #releaseChannel}. Does not block.
     */
    @Nullable FileChannel channel();

    /** Ends the use of one result of {@link #channel} that was not null. */
    default void releaseChannel() {}

    /** A hint that the file will not be used soon, so it needs no descriptor. */
    default void releaseDescriptor() {}

    @Override
    void close() throws IOException;
}
