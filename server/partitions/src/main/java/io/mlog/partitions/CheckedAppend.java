package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.partitions.conditions.AppendCheck;
import io.mlog.partitions.conditions.Verdict;
import io.mlog.partitions.keys.KeyIndex;
import io.mlog.partitions.keys.KeyReader;
import io.mlog.partitions.keys.ReadPosition;
import io.mlog.records.BadRecords.BadRecord;
import io.mlog.records.BatchHeader;
import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.records.RewrittenBatch;
import io.mlog.records.Room;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Appends one batch whose records have conditions or IDs (decision 58). It searches the key index
 * without the partition's lock. Under the lock, it tests whether the search is still current,
 * checks the producer's sequence, and only then applies the verdict. Used by one thread, except for
 * the report of a rejection.
 */
final class CheckedAppend {
    /** Each further round needs another write to one of the batch's own keys or IDs. */
    private static final int MAX_ROUNDS = 8;

    /** A search fails if it overlaps a merge of runs, a compaction or a deletion. */
    private static final int MAX_ATTEMPTS = 3;

    private final PartitionWriter writer;
    private final ReplicaState replica;
    private final ProduceCommand command;
    private final ProduceOperation operation;
    private final int slot;
    private final CheckedAppends counts;

    private record Search(KeyIndex index, ReadPosition position, Verdict verdict) {}

    CheckedAppend(
            PartitionWriter writer,
            ProduceCommand command,
            ProduceOperation operation,
            int slot,
            CheckedAppends counts) {
        this.writer = writer;
        this.replica = writer.replica();
        this.command = command;
        this.operation = operation;
        this.slot = slot;
        this.counts = counts;
    }

    /**
     * Settles the batch's slot now or later, unless this throws. The buffer is used only during the
     * call.
     *
     * @param searchRoom for the stored records that the search reads
     * @param budget null on a thread that may block
     * @throws HandOffException if the call must be repeated without a budget
     * @throws MlogException if nothing was appended
     */
    void run(
            ByteBuffer batch,
            CheckedAppends.Checks checks,
            Room room,
            Room searchRoom,
            @Nullable LoopBudget budget) {
        AppendCheck check =
                new AppendCheck(
                        batch,
                        checks.settings(),
                        obstacle(checks.placed()),
                        command.strict(),
                        room);
        BadRecord malformed = check.malformed();
        if (malformed != null) {
            operation.settle(
                    slot, rejected(ErrorCode.INVALID_RECORD, malformed, OptionalLong.empty()));
            return;
        }
        for (int round = 0; round < MAX_ROUNDS; round++) {
            if (apply(batch, check, search(check, searchRoom, budget), room)) {
                return;
            }
        }
        throw retriable("other producers keep writing the same keys or IDs; retry");
    }

    /** A misplaced record could be the last one of a key, and would not be found. */
    private @Nullable MlogException obstacle(CompletableFuture<Void> placed) {
        if (!placed.isCompletedExceptionally()) {
            return null;
        }
        return MlogException.causeOf(placed.exceptionNow()) instanceof MlogException known
                        && known.code() == ErrorCode.MISPLACED_KEYS
                ? new MlogException(
                        ErrorCode.MISPLACED_KEYS,
                        "topic %s has records outside the partitions of their keys, so a condition cannot be checked: remove those records, or copy the records to a new topic; see 'mlog why topic %1$s'"
                                .formatted(replica.name().topic()))
                : new MlogException(
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        "it is not known yet whether every key is in its partition, because a partition of the topic is offline or its key index is incomplete; retry");
    }

    private Search search(AppendCheck check, Room room, @Nullable LoopBudget budget) {
        KeyIndex index = replica.keys();
        if (index == null) {
            throw retriable("its key index is not built yet; retry");
        }
        for (int attempt = 1; ; attempt++) {
            try {
                KeyReader reader = index.reader(room, budget);
                long expiryMs = replica.context().deletionClock().limit(replica.nowMs());
                return new Search(
                        index,
                        reader.position(),
                        check.decide(reader, replica.tiered().startOffset(), expiryMs));
            } catch (MlogException failure) {
                if (failure.code() != ErrorCode.OFFSET_NOT_AVAILABLE || attempt == MAX_ATTEMPTS) {
                    throw forProducer(failure);
                }
            }
        }
    }

    /** Returns false if the search is outdated. */
    private boolean apply(ByteBuffer batch, AppendCheck check, Search search, Room room) {
        Verdict verdict = search.verdict;
        boolean alone = BatchHeader.recordCount(batch, batch.position()) == 1;
        boolean idempotent =
                BatchHeader.producerId(batch, batch.position()) != BatchHeader.NO_PRODUCER_ID;
        boolean drops = !verdict.duplicates().isEmpty();
        // A duplicate must use up its sequence number, and its offset if the batch has others.
        boolean appends = verdict.rejection() == null && (!drops || idempotent || !alone);
        ByteBuffer kept =
                appends && drops
                        ? RewrittenBatch.withoutDuplicates(batch, verdict.dropped(), room)
                        : batch;
        int bytes = kept.remaining();
        ProduceOperation.Uncommitted waiting = operation.new Uncommitted(slot, replica.name());
        String principal = command.caller().principal();
        long nowMs = replica.nowMs();
        AppendOutcome outcome =
                writer.append(leader -> {
                    if (!check.isCurrent(
                            verdict,
                            search.index,
                            replica.tiered().startOffset(),
                            replica.log().logEndOffset())) {
                        return new AppendOutcome.Outdated();
                    }
                    return appends
                            ? leader.append(
                                    kept,
                                    Origin.PRODUCER,
                                    principal,
                                    waiting,
                                    command.timeoutMs(),
                                    nowMs)
                            : leader.withhold(kept, principal, waiting, command.timeoutMs(), nowMs);
                });
        switch (outcome) {
            case AppendOutcome.Outdated _ -> {
                return false;
            }
            case AppendOutcome.Unconfirmed _ ->
                    throw new IllegalStateException(
                            "a transactional batch for %s was checked by key"
                                    .formatted(replica.name()));
            case AppendOutcome.Refused(ErrorCode error, String message) ->
                    operation.reject(slot, replica.name(), error, message);
            case AppendOutcome.Withheld(long endOffset) ->
                    withheld(search, idempotent ? endOffset - 1 : -1);
            case AppendOutcome.Appended appended -> {
                if (appended.baseOffset() >= search.position.endOffset()) {
                    replica.traffic().received(bytes);
                    counts.conditionsMet.add(check.conditionsMet(verdict));
                    counts.duplicates.add(verdict.duplicates().size());
                }
                PartitionProduced result =
                        accepted(
                                appended,
                                verdict.duplicatesAt(
                                        appended.baseOffset(), appended.appendTimeMs()));
                if (appended.committed()) {
                    operation.settle(slot, result);
                } else {
                    waiting.appended(result);
                }
            }
        }
        return true;
    }

    /**
     * Reports a verdict without an append, once its cause can no longer be lost.
     *
     * @param earlierOffset must be committed too. After a rejection, an idempotent producer
     *     renumbers its unacknowledged batches, so a retry of one would be stored twice.
     */
    private void withheld(Search search, long earlierOffset) {
        Verdict.Rejection rejection = search.verdict.rejection();
        if (rejection == null) {
            Verdict.Duplicate only = search.verdict.duplicates().getFirst();
            reportAfter(
                    search,
                    only.offset(),
                    original(
                            new PartitionProduced.Duplicate(0, only.offset(), only.timestampMs())));
        } else if (rejection.code().retriable()) {
            MlogException failure =
                    retriable("record %d: %s".formatted(rejection.index(), rejection.reason()));
            operation.reject(slot, replica.name(), failure.code(), failure.reason());
        } else {
            BadRecord record = new BadRecord(rejection.index(), rejection.reason());
            reportAfter(
                    search,
                    Math.max(earlierOffset, rejection.causeOffset()),
                    rejected(rejection.code(), record, rejection.currentOffset()));
        }
    }

    private void reportAfter(Search search, long offset, PartitionProduced result) {
        var _ =
                search.index
                        .confirm(search.position, offset)
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                MlogException error = forProducer(MlogException.causeOf(failure));
                                operation.reject(
                                        slot, replica.name(), error.code(), error.reason());
                                return;
                            }
                            if (result.error() == ErrorCode.CONDITION_FAILED) {
                                counts.conditionsFailed.increment();
                            }
                            counts.duplicates.add(result.duplicates().size());
                            operation.settle(slot, result);
                        });
    }

    private PartitionProduced accepted(
            AppendOutcome.Appended appended, List<PartitionProduced.Duplicate> duplicates) {
        return appended.baseOffset() == appended.lastOffset() && !duplicates.isEmpty()
                ? original(duplicates.getFirst())
                : produced(
                        appended.baseOffset(),
                        appended.lastOffset(),
                        appended.appendTimeMs(),
                        duplicates);
    }

    /**
     * A duplicate that is alone in its batch is reported at the original's offset. A Kafka producer
     * learns that offset in no other way, and needs it for its next condition.
     */
    private PartitionProduced original(PartitionProduced.Duplicate only) {
        return produced(only.offset(), only.offset(), only.timestampMs(), List.of(only));
    }

    private PartitionProduced produced(
            long baseOffset,
            long lastOffset,
            long timeMs,
            List<PartitionProduced.Duplicate> duplicates) {
        return new PartitionProduced(
                replica.name(),
                ErrorCode.NONE,
                null,
                baseOffset,
                lastOffset,
                timeMs,
                replica.tiered().startOffset(),
                List.of(),
                duplicates,
                OptionalLong.empty());
    }

    private PartitionProduced rejected(
            ErrorCode code, BadRecord record, OptionalLong currentOffset) {
        String message =
                "the batch for %s is rejected; record %d: %s"
                        .formatted(replica.name(), record.index(), record.reason());
        return new PartitionProduced(
                replica.name(),
                code,
                message,
                -1,
                -1,
                -1,
                -1,
                List.of(record),
                List.of(),
                currentOffset);
    }

    /**
     * After NOT_ENOUGH_REPLICAS, every client knows that the batch is not stored, and retries. The
     * errors of a read would mean something else to a producer.
     */
    private MlogException forProducer(Throwable failure) {
        return failure instanceof MlogException known
                        && (known.code() == ErrorCode.NOT_LEADER
                                || known.code() == ErrorCode.MESSAGE_TOO_LARGE)
                ? known
                : retriable(String.valueOf(failure.getMessage()));
    }

    /** The error is also kept for {@code mlog why}. */
    private MlogException retriable(String reason) {
        String message =
                "%s cannot check conditions and IDs now: %s".formatted(replica.name(), reason);
        replica.countRejection(ErrorCode.NOT_ENOUGH_REPLICAS, message);
        return new MlogException(ErrorCode.NOT_ENOUGH_REPLICAS, message);
    }
}
