package io.mlog.storage.file;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies of the latest small appends of all logs, in one buffer of a fixed size. They save the
 * journal, the followers and the consumers one system call per log each. New copies overwrite the
 * oldest; the reader then uses the file.
 *
 * <p>Any thread. A reader takes no lock: it checks afterwards that its bytes were not overwritten.
 */
public final class RecentAppends {
    /** For larger appends, a system call costs less than the additional copy. */
    private static final int MAX_COPY_BYTES = 16 << 10;

    /** A system call also costs less than a search through more appends of one file. */
    private static final int MAX_VISITED_COPIES = 32;

    // A copy begins with the address of the file's previous copy and its own file position.
    private static final int POSITION = Long.BYTES;
    private static final int HEADER_BYTES = POSITION + Integer.BYTES;
    private static final long NONE = -1;

    private final byte[] bytes;
    private final ByteBuffer headers;

    /** Number of bytes that were ever used or skipped. Written under the monitor. */
    private volatile long end;

    /** One append to a file, and the appends directly before it. */
    public final class Copy {
        private final long address;
        private final int endPosition;

        private Copy(long address, int endPosition) {
            this.address = address;
            this.endPosition = endPosition;
        }

        private boolean isContinuedBy(RecentAppends owner, int position) {
            return owner == RecentAppends.this && position == endPosition;
        }

        /**
         * Fills the remainder of {@code target} with the file's bytes from {@code position} on.
         *
         * @return false if some of them are not here; the target's position is then unchanged
         */
        public boolean read(ByteBuffer target, int position) {
            if (target.remaining() > endPosition - position) {
                return false;
            }
            int missingEnd = position + target.remaining();
            long next = address;
            for (int visited = 0; visited < MAX_VISITED_COPIES && next != NONE; visited++) {
                long current = next;
                int at = (int) (current % bytes.length);
                next = headers.getLong(at);
                int copyPosition = headers.getInt(at + POSITION);
                if (!isIntact(current)) {
                    return false;
                }
                int from = Math.max(position, copyPosition);
                if (from < missingEnd) {
                    target.put(
                            target.position() + from - position,
                            bytes,
                            at + HEADER_BYTES + from - copyPosition,
                            missingEnd - from);
                    missingEnd = from;
                }
                // The newer copies are overwritten after this one.
                if (missingEnd == position && isIntact(current)) {
                    target.position(target.limit());
                    return true;
                }
            }
            return false;
        }
    }

    public RecentAppends(int capacityBytes) {
        this.bytes = new byte[capacityBytes];
        this.headers = ByteBuffer.wrap(bytes);
    }

    /** Whether this thread's reads of the copy so far have returned its own bytes. */
    private boolean isIntact(long address) {
        VarHandle.acquireFence();
        return end - address <= bytes.length;
    }

    /**
     * Copies {@code source} from index {@code from} to its limit; null if that is too large.
     *
     * @param position where the bytes are in their file
     * @param previous the file's last copy, unless the file was truncated since
     */
    public @Nullable Copy add(ByteBuffer source, int from, int position, @Nullable Copy previous) {
        int size = source.limit() - from;
        if (size > Math.min(MAX_COPY_BYTES, bytes.length - HEADER_BYTES)) {
            return null;
        }
        long before =
                previous != null && previous.isContinuedBy(this, position)
                        ? previous.address
                        : NONE;
        synchronized (this) {
            long address = end;
            int at = (int) (address % bytes.length);
            if (HEADER_BYTES + size > bytes.length - at) {
                address += bytes.length - at;
                at = 0;
            }
            end = address + HEADER_BYTES + size;
            VarHandle.storeStoreFence();
            headers.putLong(at, before).putInt(at + POSITION, position);
            source.get(from, bytes, at + HEADER_BYTES, size);
            return new Copy(address, position + size);
        }
    }
}
