package io.mlog.partitions.flush;

import io.mlog.storage.file.WholeDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes partitions in rounds: one sync of the whole disk serves every partition that was waiting
 * when the round began.
 *
 * <p>That sync also writes the unwritten data of other programs, and reports their failures. So
 * {@link GroupFlusher} takes over a round that takes long, file by file, and all later flushes
 * until a sync is quick again. When a sync fails, the partitions' files are forced to find out
 * whose write failed. So are those of every other partition at its next flush: the sync may have
 * written them too, and the next one would not tell the failure again.
 */
public final class DiskFlusher implements Flusher {
    private static final Logger LOG = LoggerFactory.getLogger(DiskFlusher.class);

    /** A round takes a few milliseconds, unless the disk has other work. */
    private static final long LONG_MS = 30;

    /** Time between two checks whether a sync is worth it again. */
    private static final long LOOK_MS = 100;

    private final LinkedBlockingQueue<FlushTarget> queue = new LinkedBlockingQueue<>();
    private final WholeDisk disk;
    private final FlushMeter meter;
    private final Consumer<Throwable> fatal;
    private final DiskTrials trials;
    private final GroupFlusher files;
    private final RoundWatch watch;
    private final Thread thread;

    /** Whether rounds are used at present; otherwise each file is flushed by itself. */
    private volatile boolean quick = true;

    /** The round whose sync is running. */
    private @Nullable FlushRound waiting; // guarded by this

    /** Whether {@link #files} has taken over that round. */
    private boolean taken; // guarded by this

    /**
     * Starts its threads.
     *
     * @param disk the disk with all targets; closed with this
     * @param fileThreads number of threads that flush single files
     * @param fatal called with an internal error of a target; the broker then stops
     */
    public DiskFlusher(
            WholeDisk disk, int fileThreads, FlushMeter meter, Consumer<Throwable> fatal) {
        this(disk, fileThreads, meter, fatal, LONG_MS);
    }

    /**
     * The same with another limit.
     *
     * @param longMs duration from which a round counts as long
     */
    DiskFlusher(
            WholeDisk disk,
            int fileThreads,
            FlushMeter meter,
            Consumer<Throwable> fatal,
            long longMs) {
        long longNanos = TimeUnit.MILLISECONDS.toNanos(longMs);
        this.trials = new DiskTrials(disk, longNanos, System::nanoTime);
        this.disk = disk;
        this.meter = meter;
        this.fatal = fatal;
        this.files = new GroupFlusher(fileThreads, meter, this::add, fatal);
        this.watch = new RoundWatch(longNanos, this::takeOver, fatal);
        this.thread = Thread.ofPlatform().daemon().name("mlog-disk-flusher").start(this::work);
    }

    @Override
    public void schedule(FlushTarget target) {
        if (target.ticket().want()) {
            add(target);
        }
    }

    @Override
    public WholeDisk wholeDisk() {
        return disk;
    }

    private void add(FlushTarget target) {
        if (quick) {
            queue.add(target);
        } else {
            files.add(target);
        }
    }

    private void work() {
        try {
            while (true) {
                FlushTarget next =
                        quick ? queue.take() : queue.poll(LOOK_MS, TimeUnit.MILLISECONDS);
                if (next instanceof Stop) {
                    return;
                }
                if (next == null) {
                    if (trials.isQuickAgain(files.waiting())) {
                        resumeRounds();
                    }
                } else if (quick) {
                    round(next);
                } else {
                    files.add(next);
                }
            }
        } catch (Throwable bug) {
            fatal.accept(bug);
        }
    }

    /** Flushes all waiting targets in one round; a single target is cheaper by itself. */
    private void round(FlushTarget first) {
        List<FlushTarget> targets = new ArrayList<>();
        FlushTarget next = first;
        while (next != null && !(next instanceof Stop)) {
            if (next.ticket().missed(trials.failedSyncs())) {
                next.ticket().begin();
                files.takeOver(next, next::flush);
            } else {
                targets.add(next);
            }
            next = queue.poll();
        }
        if (next != null) {
            queue.add(next);
        }
        FlushRound round = FlushRound.begin(targets, files, this::add, meter);
        if (round.size() == 0) {
            round.end(files, this::add);
            return;
        }
        if (round.size() > 1 && trials.isCrowded(round.size())) {
            trials.givenUp(false);
            quick = false;
            round.giveTo(files);
            return;
        }
        begins(round);
        boolean failed = false;
        if (round.size() == 1) {
            round.forceOnly();
        } else if (trials.sync()) {
            round.synced();
        } else {
            failed = true;
        }
        if (isStillOurs(round)) {
            if (failed) {
                round.giveTo(files);
            } else {
                round.end(files, this::add);
            }
        }
    }

    private void begins(FlushRound round) {
        synchronized (this) {
            waiting = round;
            taken = false;
        }
        watch.begins(round);
    }

    /**
     * Ends the wait for a round. When the file threads took it over, the sync counts as slower only
     * if they finished first.
     */
    private synchronized boolean isStillOurs(FlushRound round) {
        watch.ends();
        waiting = null;
        if (!taken) {
            if (round.size() > 1) { // One file's flush leaves what others wrote in memory.
                trials.won();
            }
            resumeRounds();
        } else if (round.wasSyncedFirst()) {
            resumeRounds();
        } else {
            trials.givenUp(true);
        }
        return !taken;
    }

    private void resumeRounds() {
        if (!quick) {
            quick = true;
            files.handBack(queue::add);
        }
    }

    /** The round takes long: the file threads take it over. */
    private synchronized void takeOver(FlushRound round) {
        if (waiting != round) {
            return;
        }
        quick = false;
        if (!taken && round.size() > 1) {
            LOG.debug("the file system sync is slow: each partition is fsynced separately");
            taken = true;
            round.giveTo(files);
        }
        FlushTarget next = queue.poll();
        while (next != null && !(next instanceof Stop)) {
            files.add(next);
            next = queue.poll();
        }
        if (next != null) {
            queue.add(next);
        }
    }

    /** Flushes everything queued, ends the threads, and waits for them. */
    @Override
    public void close() {
        queue.add(new Stop());
        Ends.await(List.of(thread));
        watch.close();
        files.close();
        try {
            disk.close();
        } catch (IOException e) {
            LOG.warn("{}", e.toString());
        }
    }
}
