package io.mlog.links.sync;

import io.mlog.records.Room;

/**
 * A part of a room that can be released separately. Two rooms would block each other if both
 * outgrew the share for work. One thread.
 */
public final class PartOfRoom implements Room {
    private final Room whole;
    private long heldBytes;

    public PartOfRoom(Room whole) {
        this.whole = whole;
    }

    public long heldBytes() {
        return heldBytes;
    }

    /** Leaves bytes to the owner of the whole room, who releases them there. */
    public void handOver(long bytes) {
        heldBytes -= bytes;
    }

    @Override
    public void take(long bytes) {
        whole.take(bytes);
        heldBytes += bytes;
    }

    @Override
    public void giveBack(long bytes) {
        whole.giveBack(bytes);
        heldBytes -= bytes;
    }

    @Override
    public void giveBackAll() {
        giveBack(heldBytes);
    }

    @Override
    public void takeOffHeap(long bytes, long held) {
        whole.takeOffHeap(bytes, held);
    }

    @Override
    public void giveBackOffHeap(long bytes) {
        whole.giveBackOffHeap(bytes);
    }
}
