package io.mlog.partitions.flush;

import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalRound;
import java.util.List;
import java.util.function.Consumer;

/**
 * Flushes partitions in rounds: one write and one fsync of the journal serve every partition that
 * was waiting when the round began. Partitions that the journal does not take go to a {@link
 * GroupFlusher}, so a large fsync never delays a round.
 */
public final class JournalFlusher implements Flusher {
    private final FlushQueue queue = new FlushQueue();
    private final Journal journal;
    private final FlushMeter meter;
    private final GroupFlusher segmentFlusher;
    private final Thread thread;
    private volatile boolean closing;

    /**
     * Starts its threads.
     *
     * @param fileThreads number of threads that fsync segments
     * @param fatal called with an internal error of a target; the broker then stops
     */
    public JournalFlusher(
            Journal journal, int fileThreads, FlushMeter meter, Consumer<Throwable> fatal) {
        this.journal = journal;
        this.meter = meter;
        this.segmentFlusher = new GroupFlusher(fileThreads, meter, this::add, fatal);
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("mlog-journal")
                        .start(() -> {
                            try {
                                work();
                            } catch (Throwable bug) {
                                fatal.accept(bug);
                            }
                        });
    }

    @Override
    public void schedule(FlushTarget target) {
        if (target.ticket().want()) {
            add(target);
        }
    }

    @Override
    public void scheduleAll(List<FlushTarget> targets) {
        if (targets.size() == 1) {
            schedule(targets.getFirst());
        } else {
            queue.addWanted(targets);
        }
    }

    /** Does not wake the journal's thread for a target that the thread would only pass on. */
    private void add(FlushTarget target) {
        if (target.pendingBytes() > JournalRound.BYPASS_BYTES_PER_LOG
                && queue.isIdle()
                && journal.hasRoom()) {
            segmentFlusher.add(target);
        } else {
            queue.add(target);
        }
    }

    private void work() throws InterruptedException {
        for (FlushTarget next = queue.take(); !(next instanceof Stop); next = queue.take()) {
            next.ticket().begin();
            if (next.usesJournal()) {
                beginRound(next);
            } else {
                flushSeparately(next);
            }
        }
    }

    private void beginRound(FlushTarget first) {
        JournalRound round = journal.begin(queue.size() + 1);
        if (round == null) {
            flushUnlessJournalHasSpace(first);
        } else {
            run(new FlushRound(round, this::flushSeparately), first);
        }
    }

    private void run(FlushRound round, FlushTarget first) {
        meter.measure(() -> {
            round.add(first);
            while (round.hasSpace()) {
                FlushTarget next = queue.poll();
                if (next == null) {
                    break;
                }
                next.ticket().begin();
                round.add(next);
            }
            round.write();
            return round.commit(this::ended);
        });
    }

    private void ended(FlushTarget target) {
        if (target.ticket().end()) {
            queue.add(target);
        }
    }

    private void flushSeparately(FlushTarget target) {
        segmentFlusher.takeOver(target, target::flush);
    }

    /**
     * Flushes the target's segments, unless the journal has space again when the target's turn
     * comes. The journal is usually ready long before the segment threads have flushed thousands of
     * partitions. The remaining partitions then return to the journal.
     */
    private void flushUnlessJournalHasSpace(FlushTarget target) {
        boolean hadSpace = journal.hasRoom(); // If so, it lacked a file descriptor.
        segmentFlusher.takeOver(
                target,
                () -> {
                    if (hadSpace || closing || !journal.hasRoom()) {
                        return target.flush();
                    }
                    schedule(target);
                    return 0;
                });
    }

    /** Flushes everything queued, ends the threads, and waits for them. */
    @Override
    public void close() {
        closing = true;
        queue.add(new Stop());
        Ends.await(List.of(thread));
        segmentFlusher.close();
    }
}
