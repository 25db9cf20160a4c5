package io.mlog.partitions;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.replication.ReplicaFetchCommand;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaFetched;
import io.mlog.services.replication.ReplicaFetched.Found;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.services.runtime.Timer;
import io.mlog.services.runtime.WakeUps;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fetch session of one follower broker at this leader (decision 23). It holds one pending fetch
 * for each partition, and the requests that have no response yet. Events are handled one at a time,
 * each on the thread that delivers it, with no lock held: {@link DeferredActions} orders them.
 *
 * <p>A pending fetch waits until records, a divergence or an error complete it. Requests get their
 * responses oldest first, with the results of all fetches that are ready. A higher high watermark
 * without records is sent with the next response, or after a period of {@value
 * #HIGH_WATERMARK_DELAY_MS} ms without any response. That takes at most two periods, and no
 * acknowledgement waits for it.
 *
 * <p>A higher log start offset also completes a pending fetch, because the follower confirms that
 * offset with its next fetch (R13). This needs two entries in the response: followers ignore the
 * offsets in an entry with an error, and only an error completes a fetch without records.
 *
 * <p>Bounds: one pending fetch for each partition, and {@link ReplicaFetchCommand#MAX_OUTSTANDING}
 * requests.
 */
final class ReplicaSession {
    /** How long a new high watermark waits for a response that can carry it. */
    static final long HIGH_WATERMARK_DELAY_MS = 10;

    /** How many times in a row a fetch is read while its partition keeps changing. */
    private static final int MAX_READ_ATTEMPTS = 8;

    private final ReplicaIdentity follower;
    private final int id;
    private final Context context;
    private final FetchHeartbeat heartbeat;
    private final DeferredActions steps = new DeferredActions();
    private final Map<TopicIdPartition, PendingReplicaFetch> pendingFetches = new LinkedHashMap<>();

    /**
     * The last high watermark sent to the follower for each partition. An entry is kept as long as
     * the partition's fetches complete with records.
     */
    private final Map<TopicIdPartition, Long> sentHighWatermarks = new HashMap<>();

    /** Fetches whose partitions have changed since the last step. Any thread adds to the queue. */
    private final Queue<PendingReplicaFetch> woken = new ConcurrentLinkedQueue<>();

    private final Consumer<PendingReplicaFetch> wake = this::wake;
    private final Runnable respondToWoken = this::respondToWoken;

    /** Fetches to read for the next response, in the order in which they became ready. */
    private final ArrayDeque<PendingReplicaFetch> ready = new ArrayDeque<>();

    /** Fetches for which only a new high watermark must be sent. */
    private final Set<PendingReplicaFetch> highWatermarkUpdates = new LinkedHashSet<>();

    /** Fetches from a follower that has newer metadata than this broker has applied. */
    private final Set<PendingReplicaFetch> early = new LinkedHashSet<>();

    private final ArrayDeque<Parked> parked = new ArrayDeque<>();
    private int nextEpoch = ReplicaFetchCommand.FIRST_EPOCH;
    private boolean updatesDue;
    private boolean updateTimerRunning;

    /** Whether a response has carried the high watermarks since their timer was started. */
    private boolean updatesSent;

    private boolean waitTimerRunning;
    private boolean ended;

    /**
     * The shared services of all sessions of a broker.
     *
     * @param partitions finds the partitions hosted here
     * @param maxRecords the maximum number of records of one partition in one response
     * @param bytesOut counts the records' bytes
     * @param fatal called with an internal error; the broker then stops
     */
    record Context(
            Function<TopicIdPartition, @Nullable FetchSource> partitions,
            Timer timer,
            InstantSource clock,
            int maxRecords,
            LongAdder bytesOut,
            Consumer<Throwable> fatal) {}

    private record Parked(
            ReplicaFetchCommand command, long sinceMs, Consumer<ReplicaFetched> done) {
        boolean isOver(long nowMs) {
            long waited = nowMs - sinceMs;
            return waited >= command.maxWaitMs() || waited < 0; // below 0: the clock was set back
        }
    }

    ReplicaSession(ReplicaIdentity follower, int id, Context context) {
        this.follower = follower;
        this.id = id;
        this.context = context;
        this.heartbeat = new FetchHeartbeat(context.clock().millis());
    }

    /** Whether a request belongs to this session. Any thread. */
    boolean isOf(ReplicaFetchCommand command) {
        return id == command.sessionId() && follower.equals(command.replica());
    }

    /** Handles a fetch request. Any thread. */
    WaitingFetch request(ReplicaFetchCommand command, Consumer<ReplicaFetched> done) {
        Parked request = new Parked(command, context.clock().millis(), done);
        WakeUps.after(() -> runStep(() -> arrived(request)));
        return () -> runStep(this::discardState);
    }

    /** Called when this broker has applied newer metadata. Any thread. */
    void metadataApplied() {
        runStep(() -> {
            for (PendingReplicaFetch fetch : List.copyOf(early)) {
                acknowledge(fetch);
            }
            respond();
        });
    }

    /** Ends the session, and fails the waiting requests. Any thread; idempotent. */
    void end(ErrorCode error) {
        runStep(() -> rejectAll(error));
    }

    private void runStep(Runnable step) {
        steps.add(() -> {
            try {
                takeWoken();
                step.run();
            } catch (RuntimeException | Error bug) {
                context.fatal().accept(bug);
            }
        });
        steps.drain();
    }

    private void arrived(Parked request) {
        if (ended) {
            reject(request, ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
            return;
        }
        parked.add(request);
        if (request.command().sessionEpoch() != nextEpoch) {
            rejectAll(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
            return;
        }
        nextEpoch = ReplicaFetchCommand.epochAfter(nextEpoch);
        renewWhenDue(request);
        request.command().asks().forEach(this::addFetch);
        respond();
    }

    /**
     * Reports the follower's positions to the partitions again. A new request shows that the
     * follower is alive and that its pending fetches are still valid. The follower sends a request
     * at least once in its maximum wait time.
     */
    private void renewWhenDue(Parked request) {
        long nowMs = request.sinceMs();
        long dueMs = request.command().maxWaitMs() * 4L / 5;
        long renewedMs = heartbeat.renewedMs();
        if (nowMs - renewedMs < dueMs && nowMs >= renewedMs) {
            return;
        }
        heartbeat.renew(nowMs);
        if (heartbeat.idleFetches() == pendingFetches.size()) {
            return;
        }
        for (PendingReplicaFetch fetch : List.copyOf(pendingFetches.values())) {
            if (!fetch.isIdle() && (!fetch.isKnown() || fetch.isEarly())) {
                acknowledge(fetch);
                fetch.tryToIdle(follower, heartbeat);
            }
        }
    }

    private void addFetch(ReplicaFetchPartition wanted) {
        long sentHighWatermark = sentHighWatermarks.getOrDefault(wanted.partition(), -1L);
        PendingReplicaFetch fetch = new PendingReplicaFetch(wanted, sentHighWatermark, wake);
        PendingReplicaFetch former = pendingFetches.put(fetch.id(), fetch);
        if (former != null) {
            drop(former);
        }
        acknowledge(fetch);
        if (!fetch.isEarly()) {
            becomesReady(fetch);
        }
    }

    private void acknowledge(PendingReplicaFetch fetch) {
        boolean wasEarly = early.remove(fetch);
        fetch.acknowledge(context.partitions().apply(fetch.id()), follower);
        if (fetch.isEarly()) {
            early.add(fetch);
        } else if (wasEarly || fetch.isKnown()) {
            becomesReady(fetch);
        }
    }

    private void wake(PendingReplicaFetch fetch) {
        woken.add(fetch);
        WakeUps.fetch(respondToWoken);
    }

    /**
     * The first call after a request serves all of that request's partitions. Later calls find the
     * queue empty.
     */
    private void respondToWoken() {
        if (!woken.isEmpty()) {
            runStep(this::respond);
        }
    }

    /** Precedes every step, so that a fetch is not renewed as idle after its log has grown. */
    private void takeWoken() {
        for (PendingReplicaFetch fetch = woken.poll(); fetch != null; fetch = woken.poll()) {
            if (isPending(fetch)) {
                becomesReady(fetch);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // an earlier fetch is a different object
    private boolean isPending(PendingReplicaFetch fetch) {
        return pendingFetches.get(fetch.id()) == fetch;
    }

    private void becomesReady(PendingReplicaFetch fetch) {
        if (fetch.markReady()) {
            ready.add(fetch);
        }
    }

    private void drop(PendingReplicaFetch fetch) {
        fetch.endIdle();
        fetch.unwatch();
        highWatermarkUpdates.remove(fetch);
        early.remove(fetch);
    }

    /** Responds to the requests that are due, or for which there are results. */
    private void respond() {
        while (!parked.isEmpty()) {
            Parked oldest = parked.element();
            boolean expired = oldest.isOver(context.clock().millis());
            if (expired && oldest.command().maxWaitMs() > 0) {
                rejectEarlyFetches();
            }
            boolean due = expired || parked.size() >= ReplicaFetchCommand.MAX_OUTSTANDING;
            List<Found> found = collect(oldest.command().maxBytes(), due);
            if (found.isEmpty() && !due) {
                startWaitTimer(oldest);
                return;
            }
            parked.remove();
            oldest.done().accept(new ReplicaFetched(ErrorCode.NONE, id, found));
        }
    }

    /**
     * Fails the fetches whose metadata has not arrived within the maximum wait time. The follower
     * then pauses.
     */
    private void rejectEarlyFetches() {
        early.forEach(this::becomesReady);
        early.clear();
    }

    private List<Found> collect(int maxBytes, boolean due) {
        List<Found> found = new ArrayList<>();
        int bytes = 0;
        for (PendingReplicaFetch fetch = ready.poll(); fetch != null; fetch = ready.poll()) {
            fetch.clearReady();
            if (!isPending(fetch)) {
                continue;
            }
            Found result = readOrWatch(fetch, Math.max(0, maxBytes - bytes), bytes == 0);
            if (result == null) {
                fetch.markReady();
                ready.addFirst(fetch);
                break;
            }
            if (result.endsAsk()) {
                complete(fetch, result);
                found.add(result);
                bytes += result.records().sizeBytes();
            } else if (fetch.startsEarlierThan(result)) {
                fetch.unwatch();
                complete(fetch, result);
                found.add(result);
                found.add(Found.refused(fetch.id(), ReplicaFetched.REPORT_LOG_START));
            }
        }
        context.bytesOut().add(bytes);
        if (due || updatesDue || !found.isEmpty()) {
            addHighWatermarkUpdates(found);
        } else {
            startUpdateTimer();
        }
        return found;
    }

    /**
     * Reads a fetch, and registers it with its partition if there is nothing to return.
     *
     * @return a result that completes the fetch or has a higher log start offset; an empty result
     *     if the fetch now waits; null if the partition changed meanwhile, so that the fetch must
     *     be read again for the next response
     */
    private @Nullable Found readOrWatch(
            PendingReplicaFetch fetch, int maxBytes, boolean atLeastOneBatch) {
        for (int attempts = 0; attempts < MAX_READ_ATTEMPTS; attempts++) {
            Found result = fetch.read(context.maxRecords(), maxBytes, atLeastOneBatch);
            if (result.endsAsk() || fetch.startsEarlierThan(result)) {
                return result;
            }
            result.records().release();
            boolean hasNewHighWatermark = fetch.hasNewHighWatermark(result);
            if (hasNewHighWatermark) {
                highWatermarkUpdates.add(fetch);
            }
            if (fetch.watch(hasNewHighWatermark)) {
                return result;
            }
            if (!atLeastOneBatch) {
                break;
            }
        }
        return null;
    }

    private void complete(PendingReplicaFetch fetch, Found result) {
        pendingFetches.remove(fetch.id());
        highWatermarkUpdates.remove(fetch);
        if (result.records().sizeBytes() > 0) {
            sentHighWatermarks.put(fetch.id(), fetch.markSent(result));
        } else {
            sentHighWatermarks.remove(fetch.id());
        }
    }

    /** Adds the high watermarks that were not sent yet. Their fetches stay pending. */
    private void addHighWatermarkUpdates(List<Found> found) {
        updatesDue = false;
        updatesSent = true;
        for (PendingReplicaFetch fetch : highWatermarkUpdates) {
            Found result = fetch.read(context.maxRecords(), 0, false);
            result.records().release();
            if (!result.endsAsk()) {
                sentHighWatermarks.put(fetch.id(), fetch.markSent(result));
                found.add(result);
            }
            if (result.endsAsk() || !fetch.watch(false)) {
                fetch.unwatch();
                becomesReady(fetch);
            }
        }
        highWatermarkUpdates.clear();
    }

    private void startUpdateTimer() {
        if (!updateTimerRunning && !highWatermarkUpdates.isEmpty()) {
            updateTimerRunning = true;
            updatesSent = false;
            after(
                    HIGH_WATERMARK_DELAY_MS,
                    () -> {
                        updateTimerRunning = false;
                        // Under a steady load, the next response with records carries the remaining
                        // high watermarks too.
                        updatesDue = !updatesSent && !highWatermarkUpdates.isEmpty();
                        respond();
                    });
        }
    }

    private void startWaitTimer(Parked oldest) {
        if (!waitTimerRunning) {
            waitTimerRunning = true;
            long waited = context.clock().millis() - oldest.sinceMs();
            after(
                    Math.max(1, oldest.command().maxWaitMs() - waited),
                    () -> {
                        waitTimerRunning = false;
                        respond();
                    });
        }
    }

    private void after(long delayMs, Runnable step) {
        context.timer().after(delayMs, () -> runStep(step));
    }

    /**
     * Drops all pending fetches and requests, because the follower's connection or session has
     * ended.
     */
    private void discardState() {
        ended = true;
        pendingFetches.values().forEach(PendingReplicaFetch::unwatch);
        pendingFetches.clear();
        sentHighWatermarks.clear();
        ready.clear();
        highWatermarkUpdates.clear();
        early.clear();
        parked.clear();
    }

    private void rejectAll(ErrorCode error) {
        List<Parked> rejected = List.copyOf(parked);
        discardState();
        rejected.forEach(each -> reject(each, error));
    }

    private static void reject(Parked request, ErrorCode error) {
        request.done().accept(ReplicaFetched.refused(error));
    }
}
