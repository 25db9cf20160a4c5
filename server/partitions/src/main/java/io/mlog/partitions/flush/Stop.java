package io.mlog.partitions.flush;

/** An entry of a flusher's queue that ends the thread that takes it. */
final class Stop implements FlushTarget {
    private final FlushTicket ticket = new FlushTicket();

    @Override
    public long flush() {
        return 0;
    }

    @Override
    public FlushTicket ticket() {
        return ticket;
    }
}
