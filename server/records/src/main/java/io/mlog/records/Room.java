package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;

/**
 * The memory of one piece of work on records. Code asks before it allocates anything whose size
 * depends on the data, because a small batch can decompress to hundreds of megabytes. Used by one
 * thread at a time.
 */
public interface Room {
    /** For tools and for records that a broker wrote itself: only limits single allocations. */
    Room UNSHARED =
            new Room() {
                @Override
                public void take(long bytes) {
                    long limitBytes = Runtime.getRuntime().maxMemory() / 3;
                    if (bytes > limitBytes) {
                        throw tooLarge(bytes, limitBytes);
                    }
                }

                @Override
                public void giveBack(long bytes) {}

                @Override
                public void giveBackAll() {}
            };

    /**
     * Reserves memory, and may wait for it.
     *
     * @throws MlogException MESSAGE_TOO_LARGE if this process cannot hold that much,
     *     REQUEST_TIMED_OUT if other work did not release it in time
     */
    void take(long bytes);

    /** Releases memory that was taken. */
    void giveBack(long bytes);

    /** Releases everything that was taken; more can be taken afterwards. */
    void giveBackAll();

    /** Counts decompressed bytes, for a {@link LoopBudget}. */
    default void spend(long bytes) {}

    /** The error for work that can never fit. */
    static MlogException tooLarge(long neededBytes, long limitBytes) {
        return new MlogException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the operation needs %s bytes of memory, and the limit of this process is %s: raise its MLOG_HEAP, or use a Kafka client, which encodes and decompresses records itself"
                        .formatted(neededBytes, limitBytes));
    }

    /**
     * As {@link #take}, for a library's memory outside the heap, of which it already has {@code
     * heldBytes}.
     */
    default void takeOffHeap(long bytes, long heldBytes) {}

    /** Releases such memory, which {@link #giveBackAll} does not. */
    default void giveBackOffHeap(long bytes) {}
}
