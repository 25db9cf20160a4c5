package io.mlog.partitions;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.flush.WakeUps;
import io.mlog.services.ReplicaFetchCommand;
import io.mlog.services.ReplicaFetchPartition;
import io.mlog.services.ReplicaFetched;
import io.mlog.services.ReplicaFetched.Found;
import io.mlog.services.ReplicaIdentity;
import io.mlog.services.Timer;
import io.mlog.services.WaitingFetch;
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
 * The waiting fetches of one follower broker at this leader, one for each partition, and its
 * unanswered requests (decision 23). Events are handled one after the other, each on the thread
 * that brings it, with no lock held: {@link DeferredActions} orders them.
 *
 * <p>A fetch of a partition, called an ask, waits until records, a divergence or an error answer
 * it. Requests are answered oldest first, with the results of all asks that are ready. A higher
 * high watermark alone is sent with the next answer, or after a period of {@value #NEWS_MS} ms
 * without any answer. That takes two periods at most, and no acknowledgement waits for it.
 *
 * <p>A higher log start offset also ends an ask, because the follower confirms that offset with its
 * next ask (R13). It takes two entries: followers ignore the offsets in an entry with an error, and
 * only an error ends an ask without records.
 *
 * <p>Bounded: one ask for each partition, and {@link ReplicaFetchCommand#MAX_OUTSTANDING} requests.
 */
final class ReplicaSession {
    /** How long a new high watermark waits for an answer that can carry it. */
    static final long NEWS_MS = 10;

    /** How often in a row an ask is checked again while its partition changes. */
    private static final int MOST_LOOKS = 8;

    private final ReplicaIdentity follower;
    private final int id;
    private final Context context;
    private final FetchHeartbeat heartbeat;
    private final DeferredActions turns = new DeferredActions();
    private final Map<TopicIdPartition, PendingReplicaFetch> standing = new LinkedHashMap<>();

    /**
     * High watermarks sent to the follower, kept as long as its asks are answered only by records.
     */
    private final Map<TopicIdPartition, Long> told = new HashMap<>();

    /** Asks whose partitions have changed since the last step. Any thread adds to it. */
    private final Queue<PendingReplicaFetch> woken = new ConcurrentLinkedQueue<>();

    private final Consumer<PendingReplicaFetch> wake = this::wake;
    private final Runnable answerWoken = this::answerWoken;

    /** Asks to read for the next answer, in the order in which they became ready. */
    private final ArrayDeque<PendingReplicaFetch> ready = new ArrayDeque<>();

    /** Asks for which only a new high watermark is to be sent. */
    private final Set<PendingReplicaFetch> news = new LinkedHashSet<>();

    /** Asks with newer metadata than this broker has acted on. */
    private final Set<PendingReplicaFetch> early = new LinkedHashSet<>();

    private final ArrayDeque<Parked> parked = new ArrayDeque<>();
    private int nextEpoch = ReplicaFetchCommand.FIRST_EPOCH;
    private boolean newsDue;
    private boolean newsTimed;

    /** Whether an answer has carried the high watermarks since their timer was started. */
    private boolean newsSent;

    private boolean waitTimed;
    private boolean ended;

    /**
     * The shared services of all sessions of a broker.
     *
     * @param partitions finds the partitions hosted here
     * @param maxRecords most records of one partition in one answer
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

    /** Takes a request. Any thread. */
    WaitingFetch request(ReplicaFetchCommand command, Consumer<ReplicaFetched> done) {
        Parked request = new Parked(command, context.clock().millis(), done);
        WakeUps.after(() -> turn(() -> arrived(request)));
        return () -> turn(this::forget);
    }

    /** This broker has acted on newer metadata. Any thread. */
    void metadataActed() {
        turn(() -> {
            for (PendingReplicaFetch ask : List.copyOf(early)) {
                acknowledge(ask);
            }
            answer();
        });
    }

    /** Ends the session; waiting requests are refused. Any thread; idempotent. */
    void end(ErrorCode error) {
        turn(() -> refuseAll(error));
    }

    private void turn(Runnable step) {
        turns.add(() -> {
            try {
                takeWoken();
                step.run();
            } catch (RuntimeException | Error bug) {
                context.fatal().accept(bug);
            }
        });
        turns.drain();
    }

    private void arrived(Parked request) {
        if (ended) {
            refuse(request, ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
            return;
        }
        parked.add(request);
        if (request.command().sessionEpoch() != nextEpoch) {
            refuseAll(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
            return;
        }
        nextEpoch = ReplicaFetchCommand.epochAfter(nextEpoch);
        repeatWhenDue(request);
        request.command().asks().forEach(this::take);
        answer();
    }

    /**
     * Repeats the follower's positions to the partitions: a new request shows that the follower is
     * alive and that its asks still hold. The follower sends one at least once in its maximum wait
     * time.
     */
    private void repeatWhenDue(Parked request) {
        long nowMs = request.sinceMs();
        long dueMs = request.command().maxWaitMs() * 4L / 5;
        long repeatedMs = heartbeat.renewedMs();
        if (nowMs - repeatedMs < dueMs && nowMs >= repeatedMs) {
            return;
        }
        heartbeat.renew(nowMs);
        if (heartbeat.idleFetches() == standing.size()) {
            return;
        }
        for (PendingReplicaFetch ask : List.copyOf(standing.values())) {
            if (!ask.isIdle() && (!ask.isKnown() || ask.isEarly())) {
                acknowledge(ask);
                ask.tryToIdle(follower, heartbeat);
            }
        }
    }

    private void take(ReplicaFetchPartition wanted) {
        long known = told.getOrDefault(wanted.partition(), -1L);
        PendingReplicaFetch ask = new PendingReplicaFetch(wanted, known, wake);
        PendingReplicaFetch former = standing.put(ask.id(), ask);
        if (former != null) {
            drop(former);
        }
        acknowledge(ask);
        if (!ask.isEarly()) {
            becomesReady(ask);
        }
    }

    private void acknowledge(PendingReplicaFetch ask) {
        boolean wasEarly = early.remove(ask);
        ask.acknowledge(context.partitions().apply(ask.id()), follower);
        if (ask.isEarly()) {
            early.add(ask);
        } else if (wasEarly || ask.isKnown()) {
            becomesReady(ask);
        }
    }

    private void wake(PendingReplicaFetch ask) {
        woken.add(ask);
        WakeUps.fetch(answerWoken);
    }

    /** The first call after a request serves all its partitions, and the others find nothing. */
    private void answerWoken() {
        if (!woken.isEmpty()) {
            turn(this::answer);
        }
    }

    /** Precedes every step, so that an ask is not renewed as idle after its log has grown. */
    private void takeWoken() {
        for (PendingReplicaFetch ask = woken.poll(); ask != null; ask = woken.poll()) {
            if (stands(ask)) {
                becomesReady(ask);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // an earlier ask is another object
    private boolean stands(PendingReplicaFetch ask) {
        return standing.get(ask.id()) == ask;
    }

    private void becomesReady(PendingReplicaFetch ask) {
        if (ask.becomesReady()) {
            ready.add(ask);
        }
    }

    private void drop(PendingReplicaFetch ask) {
        ask.endIdle();
        ask.unwatch();
        news.remove(ask);
        early.remove(ask);
    }

    /** Answers the requests that are due, or for which there are results. */
    private void answer() {
        while (!parked.isEmpty()) {
            Parked oldest = parked.element();
            boolean over = oldest.isOver(context.clock().millis());
            if (over && oldest.command().maxWaitMs() > 0) {
                refuseEarly();
            }
            boolean due = over || parked.size() >= ReplicaFetchCommand.MAX_OUTSTANDING;
            List<Found> found = collect(oldest.command().maxBytes(), due);
            if (found.isEmpty() && !due) {
                timeWait(oldest);
                return;
            }
            parked.remove();
            oldest.done().accept(new ReplicaFetched(ErrorCode.NONE, id, found));
        }
    }

    /** The metadata has not arrived during a whole wait: the follower gets an error, and pauses. */
    private void refuseEarly() {
        early.forEach(this::becomesReady);
        early.clear();
    }

    private List<Found> collect(int maxBytes, boolean due) {
        List<Found> found = new ArrayList<>();
        int bytes = 0;
        for (PendingReplicaFetch ask = ready.poll(); ask != null; ask = ready.poll()) {
            ask.isRead();
            if (!stands(ask)) {
                continue;
            }
            Found result = look(ask, Math.max(0, maxBytes - bytes), bytes == 0);
            if (result == null) {
                ask.becomesReady();
                ready.addFirst(ask);
                break;
            }
            if (result.endsAsk()) {
                answered(ask, result);
                found.add(result);
                bytes += result.records().sizeBytes();
            } else if (ask.startsEarlierThan(result)) {
                ask.unwatch();
                answered(ask, result);
                found.add(result);
                found.add(Found.refused(ask.id(), ReplicaFetched.REPORT_LOG_START));
            }
        }
        context.bytesOut().add(bytes);
        if (due || newsDue || !found.isEmpty()) {
            tellNews(found);
        } else {
            timeNews();
        }
        return found;
    }

    /**
     * The result that ends the ask or has a higher log start offset, or an empty one while the ask
     * is watched; null when its partition changed meanwhile and the ask is to be read again for the
     * next answer.
     */
    private @Nullable Found look(PendingReplicaFetch ask, int maxBytes, boolean atLeastOneBatch) {
        for (int looks = 0; looks < MOST_LOOKS; looks++) {
            Found result = ask.read(context.maxRecords(), maxBytes, atLeastOneBatch);
            if (result.endsAsk() || ask.startsEarlierThan(result)) {
                return result;
            }
            result.records().release();
            boolean isNews = ask.isNews(result);
            if (isNews) {
                news.add(ask);
            }
            if (ask.watch(isNews)) {
                return result;
            }
            if (!atLeastOneBatch) {
                break;
            }
        }
        return null;
    }

    private void answered(PendingReplicaFetch ask, Found result) {
        standing.remove(ask.id());
        news.remove(ask);
        if (result.records().sizeBytes() > 0) {
            told.put(ask.id(), ask.told(result));
        } else {
            told.remove(ask.id());
        }
    }

    /** Adds the high watermarks that were not sent yet; their asks keep waiting. */
    private void tellNews(List<Found> found) {
        newsDue = false;
        newsSent = true;
        for (PendingReplicaFetch ask : news) {
            Found result = ask.read(context.maxRecords(), 0, false);
            result.records().release();
            if (!result.endsAsk()) {
                told.put(ask.id(), ask.told(result));
                found.add(result);
            }
            if (result.endsAsk() || !ask.watch(false)) {
                ask.unwatch();
                becomesReady(ask);
            }
        }
        news.clear();
    }

    private void timeNews() {
        if (!newsTimed && !news.isEmpty()) {
            newsTimed = true;
            newsSent = false;
            after(
                    NEWS_MS,
                    () -> {
                        newsTimed = false;
                        // Under a steady load, the next records carry the remaining ones too.
                        newsDue = !newsSent && !news.isEmpty();
                        answer();
                    });
        }
    }

    private void timeWait(Parked oldest) {
        if (!waitTimed) {
            waitTimed = true;
            long waited = context.clock().millis() - oldest.sinceMs();
            after(
                    Math.max(1, oldest.command().maxWaitMs() - waited),
                    () -> {
                        waitTimed = false;
                        answer();
                    });
        }
    }

    private void after(long delayMs, Runnable step) {
        context.timer().after(delayMs, () -> turn(step));
    }

    /** The follower's connection is gone, and with it all its asks. */
    private void forget() {
        ended = true;
        standing.values().forEach(PendingReplicaFetch::unwatch);
        standing.clear();
        told.clear();
        ready.clear();
        news.clear();
        early.clear();
        parked.clear();
    }

    private void refuseAll(ErrorCode error) {
        List<Parked> refused = List.copyOf(parked);
        forget();
        refused.forEach(each -> refuse(each, error));
    }

    private static void refuse(Parked request, ErrorCode error) {
        request.done().accept(ReplicaFetched.refused(error));
    }
}
