package io.mlog.shares.delivery;

import io.mlog.services.shares.Acknowledgement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import kafka.server.share.OpenSharePartition;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.server.share.fetch.InFlightBatch;
import org.apache.kafka.server.share.fetch.RecordState;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/**
 * The records of one group and partition that wait for a retry. Owned by the thread of the
 * deliveries. A wait takes the place of the record's lock, also in the memory budget.
 *
 * <p>The store knows that a record waits, but not since when, so the next leader starts the wait
 * again. Usually the record's next acknowledgement replaces the stored mark. If no worker fetches
 * the record, the end of the wait is stored before the partition is unloaded. Otherwise a worker
 * that polls rarely would start the wait again with each poll.
 */
final class RetryWaits {
    private static final long STORE_END_AFTER_MS = 1_000;

    private final DeliveryContext context;
    private final GroupSettings settings;
    private final OpenSharePartition partition;
    private final QuickFailures quickFailures;
    private final Runnable changed;
    private final Alarm alarm;
    private final long seed;

    /** The ranges of the current request to which the group's backoff does not apply. */
    private final NavigableMap<Long, Acknowledgement> overrides = new TreeMap<>();

    private PriorityQueue<Wait> waits = newQueue();
    private boolean hasUnstoredEnds;
    private boolean storingEnds;
    private long lastEndMs;

    /** The wait of a range of records. {@code delayMs} is negative for the group's backoff. */
    private record Wait(
            PersisterStateBatch range, int delayMs, float jitter, long sinceMs, long dueMs) {}

    /**
     * Holds back no record yet.
     *
     * @param changed called when records have become available
     */
    RetryWaits(
            DeliveryContext context,
            Lead lead,
            GroupSettings settings,
            OpenSharePartition partition,
            QuickFailures quickFailures,
            Runnable changed) {
        this.context = context;
        this.settings = settings;
        this.partition = partition;
        this.quickFailures = quickFailures;
        this.changed = changed;
        alarm = new Alarm(context, this::endDue);
        seed = (long) lead.key().hashCode() << Integer.SIZE;
    }

    private static PriorityQueue<Wait> newQueue() {
        return new PriorityQueue<>(1, Comparator.comparingLong(Wait::dueMs));
    }

    /** Lets Kafka load the stored ranges without their marks, and starts their waits again. */
    void initialize(List<StateBatch> stored) {
        List<PersisterStateBatch> marked = new ArrayList<>();
        for (StateBatch each : stored) {
            if (StoredWait.isWaiting(each.deliveryState())) {
                marked.add(PersisterStateBatch.from(each));
                each.setDeliveryState(RecordState.AVAILABLE.id());
            }
        }
        partition.maybeInitialize().join();
        // With the largest jitter, no wait is shorter than it was at the previous leader.
        marked.forEach(range ->
                start(range, StoredWait.delayMs(range.deliveryState()), 1, context.nowMs()));
    }

    /** Applies the acknowledgement's own delay until {@link #clearOverrides}. */
    void override(Acknowledgement range) {
        overrides.put(range.firstOffset(), range);
    }

    void clearOverrides() {
        overrides.clear();
    }

    /**
     * Starts the wait, if there is one, of records that have just become available.
     *
     * @return the range as it is to be stored
     */
    PersisterStateBatch released(PersisterStateBatch range) {
        int delayMs = ownDelayMs(range.firstOffset());
        if (delayMs == 0 || storingEnds || range.deliveryCount() == 0) {
            return range;
        }
        if (delayMs < 0 && settings.backoff().firstMs() == 0) {
            if (range.deliveryCount() == 1) {
                quickFailures.failedFirst(range);
            }
            return range;
        }
        // Records that fail together return together, so that their batch is not sent for each.
        long nowMs = context.nowMs();
        start(range, delayMs, (float) new SplittableRandom(seed + nowMs).nextDouble(), nowMs);
        return new PersisterStateBatch(
                range.firstOffset(),
                range.lastOffset(),
                StoredWait.state(delayMs),
                range.deliveryCount());
    }

    private int ownDelayMs(long offset) {
        Map.Entry<Long, Acknowledgement> found = overrides.floorEntry(offset);
        return found != null && offset <= found.getValue().lastOffset()
                ? found.getValue().delayMs()
                : Acknowledgement.GROUP_BACKOFF;
    }

    private void start(PersisterStateBatch range, int delayMs, float jitter, long nowMs) {
        partition
                .statesOf(range.firstOffset(), range.lastOffset())
                .replaceAll((_, before) -> {
                    before.cancelAndClearAcquisitionLockTimeoutTask();
                    return new WaitingState(before.deliveryCount());
                });
        schedule(range, delayMs, jitter, nowMs);
        setAlarm();
    }

    private void schedule(PersisterStateBatch range, int delayMs, float jitter, long sinceMs) {
        long dueMs =
                sinceMs
                        + (delayMs < 0
                                ? settings.backoff().delayMs(range.deliveryCount(), jitter)
                                : delayMs);
        forEach(range, state -> state.dueMs = dueMs);
        waits.add(new Wait(range, delayMs, jitter, sinceMs, dueMs));
    }

    private void forEach(PersisterStateBatch range, Consumer<WaitingState> action) {
        for (var each : partition.statesOf(range.firstOffset(), range.lastOffset()).values()) {
            if (each instanceof WaitingState state) {
                action.accept(state);
            }
        }
    }

    private void setAlarm() {
        if (waits.isEmpty()) {
            alarm.cancel();
            // The queue's array never shrinks.
            waits = newQueue();
        } else {
            alarm.set(waits.element().dueMs);
        }
    }

    private void endDue() {
        lastEndMs = context.nowMs();
        while (!waits.isEmpty() && waits.element().dueMs <= lastEndMs) {
            forEach(waits.remove().range, state -> state.ended = true);
            hasUnstoredEnds = true;
        }
        setAlarm();
        partition.findAvailableRecords();
        changed.run();
    }

    /** Applies the group's new backoff as if it had been set when the waits began. */
    void settingsChanged() {
        List<Wait> before = List.copyOf(waits);
        waits.clear();
        before.forEach(each -> schedule(each.range, each.delayMs, each.jitter, each.sinceMs));
        setAlarm();
    }

    /** Stores that records which no worker has fetched are no longer waiting. */
    void storeEnds() {
        if (!hasUnstoredEnds || context.nowMs() - lastEndMs < STORE_END_AFTER_MS) {
            return;
        }
        hasUnstoredEnds = false;
        List<PersisterStateBatch> available = new ArrayList<>();
        for (InFlightBatch batch : partition.cachedState().values()) {
            if (batch.offsetState() == null) {
                continue;
            }
            batch.offsetState()
                    .forEach((offset, each) -> {
                        if (each instanceof WaitingState state
                                && state.ended
                                && !state.endStored
                                && state.state() == RecordState.AVAILABLE) {
                            state.endStored = true;
                            available.add(
                                    new PersisterStateBatch(
                                            offset,
                                            offset,
                                            RecordState.AVAILABLE.id(),
                                            (short) state.deliveryCount()));
                        }
                    });
        }
        if (!available.isEmpty()) {
            storingEnds = true;
            var _ = partition.write(available);
            storingEnds = false;
        }
    }

    boolean hasUnstoredEnds() {
        return hasUnstoredEnds;
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    /** The first offset that waits or can be fetched. */
    long nextOffset() {
        return waits.stream()
                .mapToLong(each -> Math.max(each.range.firstOffset(), partition.startOffset()))
                .reduce(partition.nextFetchOffset(), Math::min);
    }

    /** Ends the waits of records that the start offset has skipped. */
    void forgetSkipped() {
        if (waits.removeIf(each -> each.range.lastOffset() < partition.startOffset())) {
            setAlarm();
        }
    }

    void close() {
        waits.clear();
        alarm.cancel();
    }
}
