package io.mlog.shares.delivery;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.runtime.Retry;
import io.mlog.shares.state.StateException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;

/** Reads a group's stored state in a partition, and finds the start offset of a new group. */
final class StateLoad {
    private static final long RETRY_MS = 10_000;

    /** The state of a new subscription is being initialized. It also slows a client's retries. */
    private static final long UNINITIALIZED_RETRY_MS = 300;

    private static final Retry RETRY = Retry.every(25);

    private final DeliveryContext context;
    private final Lead lead;

    /**
     * The result.
     *
     * @param state always has a start offset
     * @param storedStartOffset -1 if the start offset is not stored yet
     */
    record Loaded(PartitionResult state, long storedStartOffset) {}

    private StateLoad(DeliveryContext context, Lead lead) {
        this.context = context;
        this.lead = lead;
    }

    /** Starts to load. The future fails with {@link MlogException}; cancelling it ends retries. */
    static CompletableFuture<Loaded> start(DeliveryContext context, Lead lead) {
        StateLoad load = new StateLoad(context, lead);
        CompletableFuture<Loaded> attempts =
                RETRY.run(
                        context,
                        () ->
                                context.store()
                                        .read(lead.key(), lead.leaderEpoch())
                                        .thenCompose(load::withStartOffset),
                        (_, failure, elapsedMs) ->
                                failure != null
                                        && elapsedMs < timeoutMs(StateException.of(failure)));
        CompletableFuture<Loaded> result = new CompletableFuture<>();
        context.whenDone(
                attempts,
                (loaded, failure) -> {
                    if (failure == null) {
                        result.complete(loaded);
                    } else if (!result.isDone()) {
                        result.completeExceptionally(load.error(StateException.of(failure)));
                    }
                });
        result.whenComplete((_, _) -> attempts.cancel(false));
        return result;
    }

    private static long timeoutMs(StateException failure) {
        return isAbsent(failure) ? UNINITIALIZED_RETRY_MS : failure.isRetriable() ? RETRY_MS : 0;
    }

    private static boolean isAbsent(StateException failure) {
        return failure.error() == Errors.INVALID_REQUEST
                || failure.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private MlogException error(StateException failure) {
        return isAbsent(failure)
                ? new MlogException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        lead + " has no state yet: a member must subscribe to the topic first")
                : unreadable(lead, failure);
    }

    /** Kafka's clients retry after this error, but report COORDINATOR_NOT_AVAILABLE. */
    private static MlogException unreadable(Lead lead, StateException failure) {
        return new MlogException(
                ErrorCode.NOT_LEADER,
                "the state of " + lead + " cannot be read: " + failure.reason());
    }

    /** Fails with {@link MlogException} unless the store has a start offset. */
    static CompletableFuture<Void> requireStartOffset(DeliveryContext context, Lead lead) {
        return context.store()
                .summary(lead.key())
                .exceptionally(failure -> {
                    throw unreadable(lead, StateException.of(failure));
                })
                .thenAccept(stored -> {
                    if (stored.startOffset() < 0) {
                        throw new MlogException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                lead + " has no start offset yet: a member must fetch first");
                    }
                });
    }

    private CompletableFuture<Loaded> withStartOffset(PartitionResult state) {
        long stored = state.startOffset();
        return stored >= 0
                ? CompletableFuture.completedFuture(new Loaded(state, stored))
                : currentReset()
                        .thenCompose(this::firstOffset)
                        .thenApply(offset -> new Loaded(state.setStartOffset(offset), stored));
    }

    /** A new group gets its configs just before its first fetch, possibly at another broker. */
    private CompletableFuture<ShareGroupAutoOffsetResetStrategy> currentReset() {
        return context.broker()
                .currentImage()
                .get()
                .thenApply(image -> new GroupSettings(lead.key().group(), image).reset());
    }

    /** If no record is recent enough, the group starts at the end as it was before the search. */
    private CompletableFuture<Long> firstOffset(ShareGroupAutoOffsetResetStrategy reset) {
        return switch (reset.type()) {
            case EARLIEST -> find(new OffsetWanted.Earliest());
            case LATEST -> find(new OffsetWanted.Latest());
            case BY_DURATION ->
                    find(new OffsetWanted.Latest())
                            .thenCompose(end ->
                                    find(new OffsetWanted.AtOrAfter(Math.max(0, reset.timestamp())))
                                            .thenApply(found -> found < 0 ? end : found));
        };
    }

    private CompletableFuture<Long> find(OffsetWanted wanted) {
        return context.broker()
                .records()
                .findOffset(lead.partition(), wanted)
                .thenApply(OffsetFound::offset);
    }
}
