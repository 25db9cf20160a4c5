package io.mlog.records;

/**
 * Limits the bytes that one request reads from the page cache and decompresses on its event loop
 * (decision 12). A read with a budget never waits for the disk or for memory. It throws {@link
 * HandOffException} instead, and also when the budget is spent. Owner: the request's event loop.
 */
public final class LoopBudget implements Room {
    /** About a millisecond of reading or of lz4, and a few of gzip. */
    public static final int BYTES = 2 << 20;

    /** The memory that the work may hold. The memory budget does not count so little. */
    private static final int MAX_HELD_BYTES = 512 << 10;

    private long remainingBytes = BYTES;
    private long heldBytes;

    /**
     * Counts bytes that are read or decompressed.
     *
     * @throws HandOffException if the budget is spent
     */
    @Override
    public void spend(long bytes) {
        remainingBytes -= bytes;
        if (remainingBytes < 0) {
            throw new HandOffException("the request has spent its budget on the event loop");
        }
    }

    public boolean isSpent() {
        return remainingBytes <= 0;
    }

    @Override
    public void take(long bytes) {
        if (heldBytes + bytes > MAX_HELD_BYTES) {
            throw new HandOffException("the read needs memory from the memory budget");
        }
        heldBytes += bytes;
    }

    @Override
    public void giveBack(long bytes) {
        heldBytes -= bytes;
    }

    @Override
    public void giveBackAll() {
        heldBytes = 0;
    }
}
