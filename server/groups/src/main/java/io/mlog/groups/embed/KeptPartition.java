package io.mlog.groups.embed;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.embed.KeptLedger.Move;
import io.mlog.groups.embed.KeptRecord.RecordKey;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.MlogException;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.runtime.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionInfoData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what the {@link KeptLedger} of one load decides, one round at a time, and retries. Each
 * step writes the new copy of an offset before the tombstone of the old one, so any step can be
 * interrupted and repeated. Any thread; never blocks. The steps run on the coordinator's threads.
 */
final class KeptPartition {
    private static final Logger LOG = LoggerFactory.getLogger(KeptPartition.class);
    private static final Retry RETRY = Retry.every(1_000);

    /** More than a record takes besides its key and value. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private final Context context;
    private final CoordinatorLoad load;
    private final TopicPartition name;
    private final PartitionLedger groups;
    private final KeptLedger kept;

    // Guarded by this.
    private boolean running;
    private boolean again;
    private boolean retryScheduled;
    private boolean warned;

    /** What all partitions share. */
    record Context(
            Supplier<CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord>> runtime,
            CoordinatorLogs logs,
            Persister shareStates,
            Time time,
            Timer timer,
            int writeTimeoutMs) {}

    KeptPartition(Context context, CoordinatorLoad load, PartitionLedger groups) {
        this.context = context;
        this.load = load;
        this.groups = groups;
        name = new TopicPartition(OffsetsTopic.NAME, load.partition());
        kept = new KeptLedger(groups);
    }

    KeptLedger ledger() {
        return kept;
    }

    /** Starts a round if there is work: first moves, then restores, then removals. */
    void settle() {
        if (load.isCancelled() || !kept.hasWork()) {
            return;
        }
        synchronized (this) {
            again = running;
            if (running) {
                return;
            }
            running = true;
        }
        var _ =
                each(kept.moves(), this::move)
                        .thenCompose(_ -> each(kept.restorable(), this::restore))
                        .thenCompose(_ -> each(kept.removable(), this::remove))
                        .whenComplete((_, _) -> roundEnded());
    }

    private void roundEnded() {
        boolean unfinished = !load.isCancelled() && kept.hasWork();
        boolean now;
        boolean later;
        synchronized (this) {
            running = false;
            now = again;
            later = unfinished && !now && !retryScheduled;
            retryScheduled |= later;
            warned &= unfinished;
        }
        if (now) {
            settle();
        } else if (later) {
            context.timer.add(
                    new TimerTask(RETRY.delayMs(1)) {
                        @Override
                        public void run() {
                            synchronized (KeptPartition.this) {
                                retryScheduled = false;
                            }
                            settle();
                        }
                    });
        }
    }

    /** A step that fails does not stop the others. */
    private <T> CompletableFuture<Void> each(List<T> work, Function<T, CompletableFuture<?>> step) {
        return CompletableFuture.allOf(
                work.stream()
                        .map(one ->
                                CompletableFuture.completedFuture(one)
                                        .thenCompose(item -> step.apply(item).thenApply(_ -> true))
                                        .exceptionally(this::failed))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private boolean failed(Throwable failure) {
        boolean cancelled = load.isCancelled();
        synchronized (this) {
            if (warned || cancelled) {
                return false;
            }
            warned = true;
        }
        LOG.warn(
                "cannot update the offsets of deleted topics in {}; retrying every {} ms: {}",
                name,
                RETRY.delayMs(1),
                MlogException.causeOf(failure).toString());
        return false;
    }

    private CompletableFuture<Void> move(Move move) {
        return write(
                        steps -> {
                            // The topic may have been undeleted under its old name meanwhile.
                            if (!kept.moves().contains(move)) {
                                return new CoordinatorResult<>(List.of(), move.groups());
                            }
                            boolean keep = !kept.topics().isGone(move.topic().id());
                            KeptSteps.Moved moved = steps.move(move.topic(), keep);
                            var _ = insert(moved.kept());
                            return new CoordinatorResult<>(
                                    moved.removals(), moved.waiting(), null, true, false);
                        })
                .thenAccept(waiting -> kept.moved(move, waiting));
    }

    private CompletableFuture<?> restore(RecordKey key) {
        return (key.share() ? initializeAbsentState(key) : CompletableFuture.completedFuture(null))
                .thenCompose(_ ->
                        write(steps -> {
                            Optional<List<CoordinatorRecord>> records =
                                    steps.restore(key, context.time.milliseconds());
                            return new CoordinatorResult<>(
                                    records.orElse(List.of()), (Boolean) records.isPresent());
                        }))
                .thenCompose(restored -> delete(() -> restored ? List.of(key) : List.of()));
    }

    /** A state coordinator may have dropped the state, and members cannot fetch without any. */
    private CompletableFuture<Void> initializeAbsentState(RecordKey key) {
        var wanted =
                partitions(
                        kept.record(key),
                        partition -> PartitionFactory.newPartitionStateData(partition, 0, -1));
        return context.shareStates
                .initializeState(
                        new InitializeShareGroupStateParameters.Builder()
                                .setGroupTopicPartitionData(wanted)
                                .build())
                .thenAccept(result -> requireSuccess(result.topicsData()));
    }

    private CompletableFuture<?> remove(Uuid topicId) {
        return delete(() -> {
            if (!kept.removable().contains(topicId)) {
                return List.of();
            }
            if (kept.topics().isKept(topicId)) {
                LOG.warn(
                        "dropping the kept offsets of the deleted topic with ID {} from {}, because kept offsets exceed {} bytes of memory. If the topic is undeleted, its groups in this partition start without offsets",
                        TopicStates.topicId(topicId),
                        name,
                        kept.limitBytes());
            }
            return kept.keysOf(topicId);
        });
    }

    /** Deletes everything that is kept for the group; completes when that is committed. */
    CompletableFuture<Void> forget(String group) {
        List<KeptRecord> records = kept.recordsOf(group);
        if (records.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.allOf(
                        records.stream()
                                .filter(record -> record.key().share())
                                .map(this::deleteState)
                                .toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> delete(() -> records.stream().map(KeptRecord::key).toList()));
    }

    private CompletableFuture<Void> deleteState(KeptRecord record) {
        GroupTopicPartitionData<PartitionIdData> wanted =
                partitions(record, PartitionFactory::newPartitionIdData);
        return context.shareStates
                .deleteState(
                        new DeleteShareGroupStateParameters.Builder()
                                .setGroupTopicPartitionData(wanted)
                                .build())
                .thenAccept(result -> requireSuccess(result.topicsData()));
    }

    private static <P extends PartitionInfoData> GroupTopicPartitionData<P> partitions(
            KeptRecord record, Function<Integer, P> data) {
        List<P> all = record.offsets().stream().map(each -> data.apply(each.partition())).toList();
        return new GroupTopicPartitionData<>(
                record.key().group(), List.of(new TopicData<>(record.key().topicId(), all)));
    }

    private static void requireSuccess(List<TopicData<PartitionErrorData>> results) {
        results.stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(each -> Errors.forCode(each.errorCode()).maybeThrow());
    }

    /** Completes when the tombstones are committed. */
    private CompletableFuture<Void> delete(Supplier<List<RecordKey>> keys) {
        return write(_ ->
                        new CoordinatorResult<>(
                                List.of(),
                                insert(keys.get().stream().map(KeptRecord::tombstone).toList()),
                                null,
                                true))
                .thenCompose(committed ->
                        committed.orTimeout(context.writeTimeoutMs, TimeUnit.MILLISECONDS));
    }

    private <T> CompletableFuture<T> write(
            Function<KeptSteps, CoordinatorResult<T, CoordinatorRecord>> step) {
        return context.runtime
                .get()
                .scheduleWriteOperation(
                        "write-kept-offsets", name, shard -> step.apply(steps(shard)));
    }

    /** The runtime finds a state by its partition alone, so it may belong to a later load. */
    private KeptSteps steps(GroupCoordinatorShard shard) {
        if (load.isCancelled()) {
            throw Errors.NOT_COORDINATOR.exception();
        }
        return new KeptSteps(shard, groups, kept);
    }

    /** Appends records that the coordinator must not replay; completes when they are committed. */
    private CompletableFuture<Void> insert(List<KeptRecord> records) {
        CoordinatorLog log =
                context.logs.log(load.partition()).orElseThrow(Errors.NOT_COORDINATOR::exception);
        CompletableFuture<Void> committed = CompletableFuture.completedFuture(null);
        for (int from = 0; from < records.size(); ) {
            List<SimpleRecord> batch = new ArrayList<>();
            int bytes = 0;
            while (from + batch.size() < records.size() && bytes < log.maxBatchBytes() / 2) {
                SimpleRecord next =
                        records.get(from + batch.size()).write(context.time.milliseconds());
                batch.add(next);
                bytes += RECORD_OVERHEAD_BYTES + next.key().remaining();
                bytes += next.value() == null ? 0 : next.value().remaining();
            }
            MemoryRecords encoded =
                    MemoryRecords.withRecords(Compression.NONE, batch.toArray(SimpleRecord[]::new));
            try {
                committed = load.log().insert(log, load.epoch(), encoded.buffer(), batch.size());
            } catch (MlogException e) {
                throw KafkaErrors.of(e);
            }
            records.subList(from, from + batch.size()).forEach(kept::apply);
            from += batch.size();
        }
        return committed;
    }
}
