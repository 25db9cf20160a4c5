package io.mlog.partitions.flush;

/** The part of a {@link FlushTarget} in a round of the journal. */
public interface JournaledFlush {
    /**
     * Takes note that the round is durable. Sends no response yet.
     *
     * @return how many records became durable
     */
    long end();

    /**
     * Continues the requests that waited. It is called after {@link #end} of all parts of the
     * round, so that one fetch response has the new records of all their partitions.
     */
    void wakeRequests();
}
