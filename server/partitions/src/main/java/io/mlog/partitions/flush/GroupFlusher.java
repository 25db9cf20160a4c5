package io.mlog.partitions.flush;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Flushes each partition that needs it with one {@code fdatasync}, which covers all records
 * appended before the flush began. Records that arrive during a partition's flush share the next
 * one.
 *
 * <p>A few threads work in parallel, so that a slow file delays only its own partition. The queue
 * holds every target at most once, so the number of partitions bounds it.
 */
public final class GroupFlusher implements Flusher {
    private final LinkedBlockingQueue<Job> queue = new LinkedBlockingQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final FlushMeter meter;
    private final Consumer<FlushTarget> requeue;
    private final Consumer<Throwable> fatal;

    /**
     * A target to be flushed.
     *
     * @param rest the remaining part of a flush that was begun elsewhere; null for a new flush
     */
    private record Job(FlushTarget target, @Nullable LongSupplier rest) {}

    /**
     * Starts {@code threadCount} threads.
     *
     * @param fatal called with an internal error of a target; the broker then stops
     */
    public GroupFlusher(int threadCount, FlushMeter meter, Consumer<Throwable> fatal) {
        this(threadCount, meter, null, fatal);
    }

    /**
     * Starts {@code threadCount} threads for flushes that another flusher passes on.
     *
     * @param requeue receives a target that needs another flush after one has ended; null to queue
     *     the target in this flusher
     */
    GroupFlusher(
            int threadCount,
            FlushMeter meter,
            @Nullable Consumer<FlushTarget> requeue,
            Consumer<Throwable> fatal) {
        this.meter = meter;
        this.requeue = requeue == null ? this::add : requeue;
        this.fatal = fatal;
        for (int i = 0; i < threadCount; i++) {
            threads.add(Thread.ofPlatform().daemon().name("mlog-flusher-" + i).start(this::work));
        }
    }

    @Override
    public void schedule(FlushTarget target) {
        if (target.ticket().want()) {
            add(target);
        }
    }

    /** Adds a target whose ticket has become QUEUED. */
    void add(FlushTarget target) {
        queue.add(new Job(target, null));
    }

    /**
     * Continues a flush that was begun elsewhere; {@code rest} returns how many records it made
     * durable.
     */
    void takeOver(FlushTarget target, LongSupplier rest) {
        queue.add(new Job(target, rest));
    }

    private void work() {
        try {
            for (Job next = queue.take(); !(next.target instanceof Stop); next = queue.take()) {
                flush(next.target, next.rest);
            }
        } catch (Throwable bug) {
            fatal.accept(bug);
        }
    }

    private void flush(FlushTarget target, @Nullable LongSupplier rest) {
        if (rest == null) {
            target.ticket().begin();
        }
        meter.measure(rest == null ? target::flush : rest);
        if (target.ticket().end()) {
            requeue.accept(target);
        }
    }

    /** Flushes everything queued, ends the threads, and waits for them. */
    @Override
    public void close() {
        threads.forEach(thread -> add(new Stop()));
        Ends.await(threads);
    }
}
