package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.coordinator.PartitionLoad;
import io.mlog.services.coordinator.TopicLoads;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.server.util.timer.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Passes leaderships to one of Kafka's coordinators, and loads its partitions with {@link
 * PartitionLoad}. Any thread; changes are guarded by the monitor, and no method blocks.
 *
 * <p>Kafka's runtime queues elections, and finds the state of a load by its partition alone. The
 * end of an old load would therefore activate a newer state that is still empty. Only the load of
 * the last queued election runs, and a load is cancelled before its resignation is queued.
 */
public final class LogLoader implements CoordinatorLoader<CoordinatorRecord> {
    private final CoordinatorLogs logs;
    private final TopicLoads status;
    private final CoordinatorRecords records;
    private final Executor executor;
    private final BiConsumer<Integer, Integer> onElection;
    private final BiConsumer<Integer, OptionalInt> onResignation;

    private final Map<Integer, Integer> leaderEpochs = new HashMap<>();

    /** By partition, the number of elections that the runtime has not processed yet. */
    private final Map<Integer, Integer> queuedElections = new HashMap<>();

    private final Map<Integer, CoordinatorLoad> loads = new ConcurrentHashMap<>();
    private boolean closed;

    /**
     * Leads nothing yet.
     *
     * @param executor runs the loads one at a time
     * @param onElection the coordinator's method of that name
     * @param onResignation the coordinator's method of that name
     */
    public LogLoader(
            CoordinatorLogs logs,
            TopicLoads status,
            CoordinatorRecords records,
            Executor executor,
            BiConsumer<Integer, Integer> onElection,
            BiConsumer<Integer, OptionalInt> onResignation) {
        this.logs = logs;
        this.status = status;
        this.records = records;
        this.executor = executor;
        this.onElection = onElection;
        this.onResignation = onResignation;
    }

    /** Begins the runtime of the coordinator, which loads and writes through this object. */
    public <S extends CoordinatorShard<CoordinatorRecord>>
            CoordinatorRuntime.Builder<S, CoordinatorRecord> newRuntime(
                    String logPrefix, CoordinatorEvents events, Time time, Timer timer) {
        return new CoordinatorRuntime.Builder<S, CoordinatorRecord>()
                .withLogPrefix(logPrefix)
                .withLogContext(new LogContext("[" + logPrefix + "] "))
                .withEventProcessor(events)
                .withLoader(this)
                .withPartitionWriter(newWriter())
                .withTime(time)
                .withTimer(timer)
                .withCoordinatorRuntimeMetrics(new SilentRuntimeMetrics());
    }

    /** Creates a writer for the same coordinator. */
    public PartitionWriter newWriter() {
        return new LogWriter(logs, this, records);
    }

    /**
     * Loads the partition. A led partition resigns first, because a higher epoch alone causes no
     * reload.
     */
    public synchronized void elect(int partition, int leaderEpoch) {
        if (closed) {
            return;
        }
        unload(partition, true);
        if (leaderEpochs.put(partition, leaderEpoch) != null) {
            onResignation.accept(partition, OptionalInt.empty());
        }
        status.reading(partition);
        queuedElections.merge(partition, 1, Integer::sum);
        onElection.accept(partition, leaderEpoch);
    }

    /** Drops the partition's state and loads it again, if this broker leads it. */
    synchronized void reload(int partition) {
        if (leaderEpochs.containsKey(partition)) {
            elect(partition, leaderEpoch(partition));
        }
    }

    /** Unloads the partition, if this broker leads it. */
    public synchronized void resign(int partition) {
        if (leaderEpochs.remove(partition) != null) {
            stopServing(partition);
        }
    }

    /** The epoch of the partition's last election; -1 after a resignation. */
    public synchronized int leaderEpoch(int partition) {
        return leaderEpochs.getOrDefault(partition, -1);
    }

    /** The load of the partition's current state; null if there is none. Takes no lock. */
    @Nullable CoordinatorLoad current(int partition) {
        return loads.get(partition);
    }

    /** Passes no epoch, because the runtime ignores a resignation without a higher one. */
    private void stopServing(int partition) {
        unload(partition, false);
        status.ended(partition);
        onResignation.accept(partition, OptionalInt.empty());
    }

    private void unload(int partition, boolean loadFollows) {
        CoordinatorLoad load = loads.remove(partition);
        if (load != null) {
            load.cancel();
        }
        records.unloaded(partition, loadFollows);
    }

    /** The runtime calls this for each election, and after an append at an unexpected offset. */
    @Override
    public CompletableFuture<LoadSummary> load(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        return new CompletableFuture<>() {
            // A load that ended before the runtime listens would be reported out of order.
            @Override
            public CompletableFuture<LoadSummary> whenComplete(
                    BiConsumer<? super LoadSummary, ? super Throwable> action) {
                CompletableFuture<LoadSummary> result = super.whenComplete(action);
                begin(partition, playback, this);
                return result;
            }
        };
    }

    private synchronized void begin(
            TopicPartition name,
            CoordinatorPlayback<CoordinatorRecord> playback,
            CompletableFuture<LoadSummary> done) {
        int partition = name.partition();
        queuedElections.computeIfPresent(partition, (_, count) -> count == 1 ? null : count - 1);
        if (queuedElections.containsKey(partition) || !leaderEpochs.containsKey(partition)) {
            return;
        }
        CoordinatorLog log = logs.log(partition).orElse(null);
        int epoch = log == null ? -1 : log.leaderEpoch();
        if (log == null || epoch < 0) {
            stopServing(partition);
            return;
        }
        unload(partition, true);
        Attempt attempt = new Attempt(name, log, epoch, playback, done);
        loads.put(partition, attempt.load);
        executor.execute(attempt.reader::run);
    }

    /**
     * Fills one empty state. A failure replaces the state, so it keeps no memory until the retry.
     */
    private final class Attempt implements PartitionLoad.Target {
        private final PartitionLoad reader;
        private final CoordinatorLoad load;
        private final CompletableFuture<LoadSummary> done;
        private final long startMs = Time.SYSTEM.milliseconds();
        private Optional<Runnable> beforeServing = Optional.empty();

        Attempt(
                TopicPartition name,
                CoordinatorLog log,
                int epoch,
                CoordinatorPlayback<CoordinatorRecord> playback,
                CompletableFuture<LoadSummary> done) {
            this.done = done;
            reader = new PartitionLoad(status, name.partition(), log, epoch, executor, this);
            load = new CoordinatorLoad(name, epoch, reader, playback);
        }

        /**
         * Reads everything in one task, because a load's memory limit depends on the earlier loads.
         */
        @Override
        public boolean replay() {
            beforeServing = records.replay(load);
            if (beforeServing.isEmpty()) {
                ifCurrent(LogLoader.this::reload);
            }
            return false;
        }

        @Override
        public void loaded() {
            beforeServing.orElseThrow().run();
            done.complete(load.summary(startMs));
            records.serving(load.partition());
        }

        @Override
        public void failed() {
            ifCurrent(LogLoader.this::reload);
        }

        @Override
        public void leadershipLost() {
            ifCurrent(LogLoader.this::stopServing);
        }

        private void ifCurrent(IntConsumer action) {
            synchronized (LogLoader.this) {
                if (load.equals(current(load.partition()))) {
                    action.accept(load.partition());
                }
            }
        }
    }

    /**
     * Cancels all loads. Kafka would log an error for a resignation that its shutdown overtakes, so
     * none is queued.
     */
    @Override
    public synchronized void close() {
        closed = true;
        for (int partition : leaderEpochs.keySet()) {
            unload(partition, false);
            status.ended(partition);
        }
        leaderEpochs.clear();
    }
}
