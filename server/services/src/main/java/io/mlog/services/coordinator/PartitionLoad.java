package io.mlog.services.coordinator;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads a partition of an internal topic into a feature's state, for one leadership.
 *
 * <p>The load first waits, without a timeout and without a thread, until the whole log is
 * committed. The previous leader may have acknowledged the records above this broker's high
 * watermark, so a state without them would be stale. A failed read is retried and reported through
 * {@link TopicLoads}. A cancelled load never completes.
 *
 * <p>The load runs on a serial executor that may block. Any thread may cancel it.
 */
public final class PartitionLoad {
    private static final int READ_BYTES = 1 << 20;

    private final TopicLoads loads;
    private final int partition;
    private final CoordinatorLog log;
    private final int epoch;
    private final Executor executor;
    private final Target target;

    private boolean cancelled; // guarded by this
    private CoordinatorLog.@Nullable Registration waiting; // guarded by this

    // Owned by the executor.
    private long nextOffset;
    private long endOffset;

    /** The state that is loaded. Its methods run on the executor. */
    public interface Target {
        /**
         * Calls {@link PartitionLoad#read} one or more times. An exception fails the attempt.
         *
         * @return true to be called again, after the executor's other tasks
         */
        boolean replay();

        /** The state is complete. A concurrent cancellation waits until this method returns. */
        void loaded();

        /**
         * An attempt has failed. The next one repeats the failed read. A state that cannot take
         * records twice replaces this load with a new one, which observes the same delay.
         */
        default void failed() {}

        /** The load has stopped, because this broker no longer leads in its epoch. */
        default void leadershipLost() {}
    }

    /** Does nothing before {@link #run}. */
    public PartitionLoad(
            TopicLoads loads,
            int partition,
            CoordinatorLog log,
            int epoch,
            Executor executor,
            Target target) {
        this.loads = loads;
        this.partition = partition;
        this.log = log;
        this.epoch = epoch;
        this.executor = executor;
        this.target = target;
    }

    /** Starts the load. Call it once, on the executor; the load schedules its further steps. */
    public void run() {
        stopWaiting();
        if (!unlessCancelled(() -> loads.reading(partition)) || !checkLeadership()) {
            return;
        }
        long delayMs = loads.retryDelayMs(partition);
        endOffset = log.endOffset();
        if (delayMs > 0) {
            waitFor(loads.timer().after(delayMs, this::resume)::cancel);
        } else if (log.highWatermark() < endOffset) {
            awaitCommit(endOffset);
        } else {
            replay();
        }
    }

    private void awaitCommit(long offset) {
        unlessCancelled(() -> loads.awaitsCommit(partition, offset));
        AtomicBoolean reached = new AtomicBoolean();
        waitFor(
                log.onHighWatermark(
                        epoch,
                        highWatermark -> {
                            if (highWatermark >= offset && !reached.getAndSet(true)) {
                                resume();
                            }
                        }));
    }

    private void replay() {
        boolean more;
        try {
            more = target.replay();
        } catch (RuntimeException e) {
            String reason = e instanceof MlogException known ? known.reason() : e.toString();
            if (checkLeadership() && unlessCancelled(() -> loads.failed(partition, reason))) {
                target.failed();
                resume();
            }
            return;
        }
        if (more) {
            resume();
        } else if (checkLeadership()) {
            unlessCancelled(() -> {
                loads.ended(partition);
                target.loaded();
            });
        }
    }

    private boolean checkLeadership() {
        boolean leads = log.leaderEpoch() == epoch;
        if (!leads && unlessCancelled(() -> loads.ended(partition))) {
            target.leadershipLost();
        }
        return leads;
    }

    /**
     * Reads about a megabyte, and passes each batch to the consumer, which verifies the checksum.
     *
     * @return false at the end of the log, and after a cancellation
     */
    public boolean read(Consumer<ByteBuffer> consumer) {
        long from = Math.max(nextOffset, log.startOffset());
        nextOffset = from;
        if (from >= endOffset || isCancelled()) {
            return false;
        }
        ByteBuffer batches = log.read(from, READ_BYTES).slice();
        if (!batches.hasRemaining()) {
            nextOffset = endOffset; // Compaction has removed the remaining records.
        }
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            if (isCancelled()) {
                return false;
            }
            long lastOffset = BatchHeader.lastOffset(batches, at);
            if (lastOffset < nextOffset) {
                throw new MlogException(
                        ErrorCode.CORRUPT_MESSAGE,
                        "the batch at offset %d has the last offset %d"
                                .formatted(nextOffset, lastOffset));
            }
            consumer.accept(batches.slice(at, BatchHeader.sizeBytes(batches, at)));
            nextOffset = lastOffset + 1;
        }
        return true;
    }

    /** The offset after the batches that were read. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Makes the next read begin at the log start offset. */
    public void rewind() {
        nextOffset = 0;
    }

    /**
     * Ends the load after its current batch. Unless another load follows, call {@link
     * TopicLoads#ended} next.
     */
    public void cancel() {
        synchronized (this) {
            cancelled = true;
        }
        stopWaiting();
    }

    /** Returns whether the action ran. A concurrent cancellation waits for it. */
    public synchronized boolean unlessCancelled(Runnable action) {
        if (cancelled) {
            return false;
        }
        action.run();
        return true;
    }

    private synchronized boolean isCancelled() {
        return cancelled;
    }

    private void resume() {
        unlessCancelled(() -> executor.execute(this::run));
    }

    private void waitFor(CoordinatorLog.Registration event) {
        if (!unlessCancelled(() -> waiting = event)) {
            event.close();
        }
    }

    private void stopWaiting() {
        CoordinatorLog.Registration event;
        synchronized (this) {
            event = waiting;
            waiting = null;
        }
        if (event != null) {
            event.close();
        }
    }
}
