package io.mlog.schemas.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.FetchedRecord;
import io.mlog.schemas.state.LogRecords;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Version;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import io.mlog.services.text.Redaction;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link RegistryState} up to date with the topic: on request, and every few seconds after
 * the first request. Owned by the registry's thread, on which its futures complete.
 */
public final class LogFollower {
    private static final Logger LOG = LoggerFactory.getLogger(LogFollower.class);

    private static final long PATIENCE_MS = 5000;
    private static final Retry RETRY = Retry.every(100);
    private static final long REFRESH_MS = 10_000;

    /** Compaction may have removed a tombstone that a follower this far behind has not seen. */
    private static final long OUTDATED_MS = 3_600_000;

    private static final int LOGGED_RECORDS = 10;
    private static final int PARTITION = 0;

    private final RegistryLog log;
    private final Worker worker;
    private final RegistryState state;
    private final TextReader texts;
    private final Runnable changed;
    private final RecordedIds ids;
    private final TopicLoads loads;

    private TopicId topicId = TopicId.ZERO;
    private int truncationEpoch;
    private long nextOffset;
    private boolean loaded;
    private long readMs;
    private int unreadable;
    private Timer.@Nullable Cancellable refresh;
    private @Nullable RegistryException lastFailure;
    private volatile @Nullable RegistryException partial;

    /**
     * A version whose record was missing before this round. Usually a newer one has replaced it.
     */
    private @Nullable Version missing;

    /**
     * Callers that arrive during a round need the next one, since a read may already be under way.
     */
    private @Nullable CompletableFuture<Void> round;

    private @Nullable CompletableFuture<Void> nextRound;

    /**
     * Reads nothing yet.
     *
     * @param changed called after the state has changed
     */
    public LogFollower(RegistryLog log, Worker worker, RegistryState state, Runnable changed) {
        this.log = log;
        this.worker = worker;
        this.state = state;
        this.texts =
                new TextReader(
                        log,
                        () -> {
                            var _ = catchUp();
                        });
        this.loads = new TopicLoads(log.topic(), "schemas", worker.timer());
        this.ids = new RecordedIds(log, worker, state);
        this.changed = changed;
    }

    /**
     * By context, the highest ID whose schema the topic has lost, as of the last read. Any thread.
     */
    public Map<String, Integer> lostIds() {
        return ids.lost();
    }

    /** Reports a read of the topic that fails or does not finish. Any thread. */
    public void report(FindingReport report) {
        loads.report(report);
        RegistryException error = partial;
        if (error != null) {
            report.topic(
                    FindingReport.Level.PROBLEM,
                    FindingCause.STATE_NOT_LOADED,
                    log.topic(),
                    1,
                    "In %s, %s.".formatted(log.topic(), error.getMessage()));
        }
    }

    /** See {@link TextReader}. */
    public SchemaText readText(StoredSchema schema) {
        return texts.read(schema);
    }

    /** Whether the state was complete at some time, so that what it contains can be served. */
    public boolean isLoaded() {
        return loaded;
    }

    TopicId topicId() {
        return topicId;
    }

    /** The offset after the records that the state contains. */
    long nextOffset() {
        return nextOffset;
    }

    /**
     * Completes when the state contains everything that was committed before this call. Fails with
     * {@link RegistryException} if the leader cannot be read.
     */
    public CompletableFuture<Void> catchUp() {
        if (nextRound == null) {
            nextRound = new CompletableFuture<>();
        }
        CompletableFuture<Void> mine = nextRound;
        if (round == null) {
            begin();
        }
        return mine;
    }

    /**
     * As {@link #catchUp}, but fails at once if the last attempt failed; it tries again meanwhile.
     * It also fails if the index is partial, and so cannot tell that a schema does not exist.
     */
    public CompletableFuture<Void> catchUpUnlessFailing() {
        RegistryException failure = lastFailure;
        CompletableFuture<Void> caughtUp = catchUp();
        return failure != null
                ? CompletableFuture.failedFuture(failure)
                : caughtUp.thenRun(() -> {
                    if (state.isPartial()) {
                        throw state.partialError();
                    }
                });
    }

    private void begin() {
        round = nextRound;
        nextRound = null;
        loads.reading(PARTITION);
        ids.beforeRead();
        missing = texts.takeMissing();
        read(worker.nowMs() + PATIENCE_MS);
    }

    private void read(long deadlineMs) {
        int epoch = log.truncationEpoch();
        if (epoch != truncationEpoch) {
            truncationEpoch = epoch;
            reset(0);
        }
        worker.whenDone(
                log.read(nextOffset),
                (page, failure) -> {
                    if (failure == null) {
                        takeOrEnd(page);
                    } else if (failure instanceof MlogException refusal
                            && refusal.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                        restart(deadlineMs, failure);
                    } else {
                        retry(deadlineMs, failure);
                    }
                });
    }

    /** A round that never ended would hold up every later request. */
    private void takeOrEnd(RegistryLog.Page page) {
        try {
            take(page);
        } catch (RuntimeException | LinkageError | StackOverflowError bug) {
            LOG.error("the schema registry cannot apply the records of {}", log.topic(), bug);
            end(
                    new RegistryException(
                            Code.STORE_FAILED, "internal error; see the broker's log for details"));
        }
    }

    private void take(RegistryLog.Page page) {
        boolean other = !page.topicId().equals(topicId) || worker.nowMs() - readMs > OUTDATED_MS;
        readMs = worker.nowMs();
        if (other && !topicId.equals(TopicId.ZERO)) {
            reset(0);
            read(readMs + PATIENCE_MS);
            return;
        }
        topicId = page.topicId();
        texts.leaderResponded();
        apply(page);
        if (!page.records().isEmpty()) {
            changed.run();
        }
        if (page.last() && !rewinds()) {
            partial = state.isPartial() ? state.partialError() : null;
            loaded = true;
            ids.afterRead();
            end(null);
        } else {
            read(worker.nowMs() + PATIENCE_MS);
        }
    }

    /** At the end of the log, goes back if the index has too many or too few records. */
    private boolean rewinds() {
        if (missing != null && missing.schema().versions().contains(missing)) {
            LOG.warn(
                    "the schema registry reads {} again, because its record at offset {} was removed",
                    log.topic(),
                    missing.offset());
            reset(0);
            return true;
        }
        OptionalLong leftOut = state.resume();
        if (leftOut.isPresent()) {
            nextOffset = leftOut.getAsLong();
            loaded = false;
        }
        return leftOut.isPresent();
    }

    private void apply(RegistryLog.Page page) {
        for (FetchedRecord record : page.records()) {

            try {
                LogRecords.apply(record.offset(), record.key(), record.value(), state);
            } catch (IllegalArgumentException malformed) {
                if (++unreadable <= LOGGED_RECORDS) {
                    LOG.warn(
                            "the schema registry skips the record at offset {} of {}: {}{}",
                            record.offset(),
                            log.topic(),
                            Redaction.sensitive(String.valueOf(malformed.getMessage())),
                            unreadable == LOGGED_RECORDS
                                    ? "; further such records are not logged"
                                    : "");
                }
            }
            nextOffset = record.offset() + 1;
        }
        nextOffset = page.nextOffset();
    }

    /** Records were deleted, or the topic was replaced by a shorter one. */
    private void restart(long deadlineMs, Throwable why) {
        worker.whenDone(
                log.startOffset(),
                (start, failure) -> {
                    if (failure == null) {
                        reset(start);
                    }
                    retry(deadlineMs, failure == null ? why : failure);
                });
    }

    private void reset(long offset) {
        topicId = TopicId.ZERO;
        nextOffset = offset;
        loaded = false;
        state.clear();
        changed.run();
    }

    private void retry(long deadlineMs, Throwable failure) {
        if (worker.nowMs() < deadlineMs) {
            worker.after(RETRY.delayMs(1), () -> read(deadlineMs));
        } else {
            end(
                    new RegistryException(
                            Code.UNAVAILABLE,
                            "the schema registry cannot read its topic %s (%s); retry, or run 'mlog why topic %s'"
                                    .formatted(
                                            log.topic(),
                                            failure instanceof MlogException refusal
                                                    ? refusal.reason()
                                                    : failure,
                                            log.topic())));
        }
    }

    private void end(@Nullable RegistryException failure) {
        CompletableFuture<Void> ended = Objects.requireNonNull(round);
        lastFailure = failure;
        if (failure == null) {
            loads.ended(PARTITION);
            ended.complete(null);
        } else {
            loads.failed(PARTITION, String.valueOf(failure.getMessage()));
            ended.completeExceptionally(failure);
        }
        round = null;
        if (nextRound != null) {
            begin();
        } else if (failure != null) {
            scheduleRefresh(loads.retryDelayMs(PARTITION));
        } else if (refresh == null && !topicId.equals(TopicId.ZERO)) {
            // Validation asks only about unknown IDs, so it would otherwise never learn of a
            // delete.
            scheduleRefresh(REFRESH_MS);
        }
    }

    private void scheduleRefresh(long delayMs) {
        if (refresh != null) {
            refresh.cancel();
        }
        refresh =
                worker.after(
                        delayMs,
                        () -> {
                            refresh = null;
                            var _ = catchUp();
                        });
    }
}
