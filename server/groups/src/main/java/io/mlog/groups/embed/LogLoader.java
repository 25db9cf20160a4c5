package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.embed.LoadEpochs.Tenure;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.MlogException;
import io.mlog.services.CoordinatorLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;

/**
 * Reads a partition from its beginning to its end, uncommitted tail included, into a coordinator's
 * state. Loads run one after the other on a thread that exists only while there are any. The queue
 * is bounded: one load for each partition, superseded ones, which end at once, and the deletions of
 * unloaded groups that clients wait for.
 */
final class LogLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final int IDLE_SECONDS = 10;

    private static final long COMMIT_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final CoordinatorLogs logs;
    private final LoadEpochs tenures;
    private final RecordObserver passing;
    private final GroupMemory memory;
    private final IntConsumer reload;
    private final Time time;
    private final ThreadPoolExecutor executor;

    /**
     * Starts no thread yet.
     *
     * @param reload begins another load of a partition, with an empty state
     */
    LogLoader(
            CoordinatorLogs logs,
            LoadEpochs tenures,
            RecordObserver passing,
            GroupMemory memory,
            IntConsumer reload,
            Time time) {
        this.memory = memory;
        this.reload = reload;
        this.logs = logs;
        this.tenures = tenures;
        this.passing = passing;
        this.time = time;
        executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("group-loader").factory());
        executor.allowCoreThreadTimeOut(true);
    }

    @Override
    public CompletableFuture<LoadSummary> load(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        memory.loading(partition.partition());
        CompletableFuture<LoadSummary> done = begin(partition, playback);
        return done.whenComplete((_, failure) -> {
            if (failure != null) {
                memory.loadFailed(partition.partition());
            }
        });
    }

    /** Runs tasks between the loads. */
    Executor betweenLoads() {
        return executor;
    }

    private CompletableFuture<LoadSummary> begin(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        CoordinatorLog log = logs.log(partition.partition()).orElse(null);
        if (log == null) {
            return CompletableFuture.failedFuture(
                    KafkaErrors.notLeader(partition + " has no replica on this broker"));
        }
        int epoch = log.leaderEpoch();
        if (epoch < 0) {
            return CompletableFuture.failedFuture(
                    KafkaErrors.notLeader("this broker does not lead " + partition));
        }
        Tenure tenure = tenures.begin(partition.partition(), epoch);
        CompletableFuture<LoadSummary> done = new CompletableFuture<>();
        long queuedMs = time.milliseconds();
        long patientUntilNanos = time.nanoseconds() + COMMIT_PATIENCE_NANOS;
        executor.execute(() -> {
            awaitCommitted(log, tenure, patientUntilNanos);
            run(partition, log, tenure, playback, queuedMs, done);
        });
        return done;
    }

    private void run(
            TopicPartition partition,
            CoordinatorLog log,
            Tenure tenure,
            CoordinatorPlayback<CoordinatorRecord> playback,
            long queuedMs,
            CompletableFuture<LoadSummary> done) {
        if (tenure.superseded()) {
            return;
        }
        try {
            long startMs = time.milliseconds();
            int number = partition.partition();
            PartitionLedger ledger = memory.newLedger();
            LogReplay replay = new LogReplay(partition, log, tenure, playback, passing, ledger);
            passing.loading(number);
            if (memory.isOversized(number)) {
                replay.count();
                memory.select(number, ledger);
                replay.replaySelected();
            } else if (!replay.replayAll(memory.roomBytes(number))) {
                memory.oversized(number);
                reload.accept(number);
                return;
            }
            if (log.leaderEpoch() != tenure.epoch()) {
                throw KafkaErrors.notLeader(
                        "this broker lost the leadership of " + partition + " while loading it");
            }
            LoadSummary summary =
                    new LoadSummary(
                            startMs,
                            time.milliseconds(),
                            startMs - queuedMs,
                            replay.records(),
                            replay.bytes());
            tenure.unlessSuperseded(() -> {
                passing.loadingEnds(number, tenure.epoch());
                memory.loaded(number, ledger);
                done.complete(summary);
            });
        } catch (MlogException e) {
            tenure.unlessSuperseded(() -> done.completeExceptionally(KafkaErrors.of(e)));
        } catch (RuntimeException e) {
            tenure.unlessSuperseded(() -> done.completeExceptionally(e));
        }
    }

    /**
     * Waits until the records of the previous leader are committed, which takes a moment after an
     * election. A coordinator that starts earlier would return offsets older than the acknowledged
     * ones, or none. A tail that stays uncommitted for longer is loaded as uncommitted. Partitions
     * elected together share one wait.
     */
    private void awaitCommitted(CoordinatorLog log, Tenure tenure, long untilNanos) {
        long end = log.endOffset();
        while (log.highWatermark() < end
                && !tenure.superseded()
                && time.nanoseconds() - untilNanos < 0) {
            LockSupport.parkNanos(LOOK_EVERY_NANOS);
        }
    }

    /** The coordinator closes this. A running load ends after its current batch. */
    @Override
    public void close() {
        tenures.endAll();
        executor.close();
    }
}
