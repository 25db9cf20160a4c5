package io.mlog.partitions;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions that need {@link Partition#tick}. A leader whose followers only wait for
 * records needs no tick while their sessions are alive, and one check of each session covers all
 * such leaders. Any other partition has made a {@link Request}.
 *
 * <p>Owned by the thread that calls {@link #tick}; requests come from any thread.
 */
final class LeaderTicks {
    /**
     * A leader counts at most half the lag time between two visits, so the ticks must resume this
     * much earlier: one period of the tick.
     */
    private static final long MARGIN_MS = 500;

    /** Bounds how long the heartbeat of an ended session is kept. */
    private static final long MAX_SILENCE_MS = 2000;

    private final Queue<Partition> requested = new ConcurrentLinkedQueue<>();

    /** The sessions on which resting leaders rely. */
    private final Set<FetchHeartbeat> heartbeats = new HashSet<>();

    private @Nullable PartitionContext context;

    /** Requests the next tick for one partition. Any thread; takes no lock. */
    static final class Request implements Runnable {
        private final AtomicBoolean made = new AtomicBoolean(true);
        private volatile Runnable enqueue = () -> {};

        @Override
        public void run() {
            if (!made.get() && made.compareAndSet(false, true)) {
                enqueue.run();
            }
        }
    }

    /** Takes a new partition, which is visited at the next tick. Any thread. */
    void add(Partition partition) {
        partition.tickRequest().enqueue = () -> requested.add(partition);
        requested.add(partition);
    }

    /**
     * Visits the partitions that need it.
     *
     * @param hosted the partitions that have not been removed
     * @param unsound whether a log may be offline or corrupt, which makes no request
     * @return the number of visits
     */
    int tick(Map<TopicPartition, Partition> hosted, long controllerSilentMs, boolean unsound) {
        List<Partition> taken = new ArrayList<>();
        for (Partition next = requested.poll(); next != null; next = requested.poll()) {
            if (next.equals(hosted.get(next.name()))) {
                taken.add(next);
            }
        }
        for (Partition each : taken) {
            each.tickRequest().made.set(false);
            context = each.context();
        }
        PartitionContext shared = context;
        if (shared == null) {
            return 0;
        }
        long halfLagMs = shared.isrLimits().lagTimeMs() / 2;
        long maxSilenceMs = Math.min(halfLagMs - MARGIN_MS, MAX_SILENCE_MS);
        long nowMs = shared.clock().millis();
        boolean silent = heartbeats.removeIf(each -> !each.isWithin(maxSilenceMs, nowMs));
        Collection<Partition> due =
                silent || unsound || controllerSilentMs > halfLagMs ? hosted.values() : taken;
        for (Partition each : due) {
            if (!each.tick(controllerSilentMs, session -> relyOn(session, maxSilenceMs, nowMs))) {
                each.tickRequest().run();
            }
        }
        return due.size();
    }

    private boolean relyOn(FetchHeartbeat heartbeat, long maxSilenceMs, long nowMs) {
        boolean alive = heartbeat.isWithin(maxSilenceMs, nowMs);
        if (alive) {
            heartbeats.add(heartbeat);
        }
        return alive;
    }
}
