package io.mlog.partitions;

import io.mlog.services.runtime.Timer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits until everything that a leader's log has at the beginning is committed. A record that was
 * written with acks=1 is acknowledged before that, and a program that writes and then reads up to
 * the end must find it. Any thread.
 */
final class CommittedEnd implements AdvanceListener {
    /** Longer than a flush takes; a replica that is away must not delay every look-up. */
    private static final long PATIENCE_MS = 500;

    private final Partition partition;
    private final long end;
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private Timer.@Nullable Cancellable timeout; // guarded by this

    private CommittedEnd(Partition partition, long end) {
        this.partition = partition;
        this.end = end;
    }

    /** Completes once it is committed, at the latest after half a second; never fails. */
    static CompletableFuture<Void> reached(Partition partition, Timer timer) {
        return reached(partition, partition.log().logEndOffset(), timer, PATIENCE_MS);
    }

    /** The same for the offsets below {@code end}, with another timeout. */
    static CompletableFuture<Void> reached(
            Partition partition, long end, Timer timer, long timeoutMs) {
        CommittedEnd wait = new CommittedEnd(partition, end);
        if (!wait.isOver()) {
            wait.begin(timer, timeoutMs);
        }
        return wait.reached;
    }

    private void begin(Timer timer, long timeoutMs) {
        synchronized (this) {
            timeout = timer.after(timeoutMs, this::end);
        }
        advanced();
    }

    @Override
    public void advanced() {
        long seen;
        do {
            seen = partition.reader().changes();
            if (isOver()) {
                end();
                return;
            }
        } while (!partition.reader().watch(this, seen));
    }

    /**
     * Also when this replica does not lead or serve any more: the look-up itself says so. And when
     * the patience ended while this was about to watch, or the partition would keep it.
     */
    private boolean isOver() {
        boolean over =
                reached.isDone()
                        || partition.highWatermark() >= end
                        || !partition.leadsNow()
                        || partition.offline().isPresent();
        if (over) {
            reached.complete(null);
        }
        return over;
    }

    private void end() {
        synchronized (this) {
            if (timeout != null) {
                timeout.cancel();
            }
        }
        partition.reader().unwatch(this);
        reached.complete(null);
    }
}
