package io.mlog.storage.journal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies of the latest small appends of all logs, in one buffer of a fixed size. They save a round
 * one system call per log. New copies overwrite the oldest; the round then reads the segment. Any
 * thread.
 */
public final class RecentAppends {
    /** For larger appends, a system call costs less than the additional copy. */
    private static final int MAX_COPY_BYTES = 16 << 10;

    private final byte[] bytes;

    /** Number of bytes that were ever used or skipped. Guarded by this. */
    private long end;

    /** The batches of one append. */
    public final class Copy {
        private final long start;
        private final int sizeBytes;

        private Copy(long start, int sizeBytes) {
            this.start = start;
            this.sizeBytes = sizeBytes;
        }

        /** Fills {@code target} from index 0; false if it has another size or the copy is gone. */
        boolean copyTo(ByteBuffer target) {
            synchronized (RecentAppends.this) {
                if (target.limit() != sizeBytes || end - start > bytes.length) {
                    return false;
                }
                target.put(0, bytes, (int) (start % bytes.length), sizeBytes);
                return true;
            }
        }
    }

    RecentAppends(int capacityBytes) {
        this.bytes = new byte[capacityBytes];
    }

    /** Copies {@code source} from index {@code from} to its limit; null if that is too large. */
    @Nullable Copy add(ByteBuffer source, int from) {
        int size = source.limit() - from;
        if (size > Math.min(MAX_COPY_BYTES, bytes.length)) {
            return null;
        }
        synchronized (this) {
            int at = (int) (end % bytes.length);
            if (size > bytes.length - at) {
                end += bytes.length - at;
                at = 0;
            }
            source.get(from, bytes, at, size);
            end += size;
            return new Copy(end - size, size);
        }
    }
}
