package io.mlog.systemtests.history;

import java.util.ArrayList;
import java.util.List;

/**
 * What the clients of one partition sent, and when they were told what: the {@link History} of each
 * moment. Times are those of {@link System#nanoTime}. Any thread.
 */
public final class DatedHistory {
    private final String partition;
    private final List<RecordId> sent = new ArrayList<>();
    private final List<Acknowledgement> acknowledgements = new ArrayList<>();

    private record Acknowledgement(RecordId record, long offset, long nanos) {}

    /** The history of a partition of this name, in which nothing has happened. */
    public DatedHistory(String partition) {
        this.partition = partition;
    }

    /** A record is about to be sent. A writer's numbers rise. */
    public synchronized void sent(RecordId record) {
        sent.add(record);
    }

    /** A writer was told at this time that its record is safe at this offset. */
    public synchronized void acknowledged(RecordId record, long offset, long nanos) {
        acknowledgements.add(new Acknowledgement(record, offset, nanos));
    }

    /** How many records were acknowledged before this time. */
    public synchronized long acknowledgedBefore(long nanos) {
        return acknowledgements.stream().filter(told -> told.nanos - nanos < 0).count();
    }

    /**
     * Holds what was told before a time against a log that ended then. What was not acknowledged by
     * then may be in the log or not.
     *
     * @param log the record at each offset, from 0
     * @return all that was found; empty when all is well
     */
    public synchronized List<Violation> against(List<RecordId> log, long nanos) {
        History history = new History(partition);
        sent.forEach(history::sent);
        for (Acknowledgement told : acknowledgements) {
            if (told.nanos - nanos < 0) {
                history.acknowledged(told.record, told.offset);
            }
        }
        return history.against(log);
    }
}
