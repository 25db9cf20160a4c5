package io.mlog.transactions;

import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.transactions.MarkerCommand;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes markers to the partitions that this broker leads. Any thread.
 *
 * <p>In version 1 of the protocol a producer's transactions share one epoch. A marker that was sent
 * again, and whose first copy arrives late, would end the next transaction half-way; so the last
 * one is remembered for the latest {@value #REMEMBERED} pairs of producer and partition, and taken
 * only in the leadership for which it is meant: another broker may have written it in between.
 */
public final class MarkerWriter {
    static final long TIMEOUT_MS = 5_000;
    private static final int REMEMBERED = 20_000;

    private final HostedPartitions hosted;
    private final Function<MarkerCommand, CompletableFuture<Void>> groups;
    private final LinkedHashMap<Place, Attempt> last = new LinkedHashMap<>(); // guarded by this

    private record Place(TopicPartition partition, TopicId topicId, long producerId) {}

    private record Attempt(MarkerCommand marker, CompletableFuture<Void> committed) {
        /**
         * Whether {@code other} needs no append: it is an earlier marker, or a copy of this one.
         */
        boolean covers(MarkerCommand other) {
            return marker.coordinatorEpoch() == other.coordinatorEpoch()
                    && (marker.serial() > other.serial()
                            || (marker.serial() == other.serial()
                                    && !committed.isCompletedExceptionally()));
        }
    }

    /**
     * Writes to {@code hosted}.
     *
     * @param groups writes to {@code __consumer_offsets}, where only the group coordinator may
     */
    public MarkerWriter(
            HostedPartitions hosted, Function<MarkerCommand, CompletableFuture<Void>> groups) {
        this.hosted = hosted;
        this.groups = groups;
    }

    /** See {@link io.mlog.services.transactions.TransactionService#write}. */
    public CompletableFuture<Void> write(MarkerCommand marker) {
        Partition partition = hosted.find(marker.partition());
        if (partition == null) {
            return CompletableFuture.failedFuture(hosted.refusal(marker.partition()));
        }
        if (!marker.topicId().equals(TopicId.ZERO)
                && !marker.topicId().equals(partition.topicId())) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.NOT_LEADER,
                            "%s has the topic ID %s on this broker, not %s"
                                    .formatted(
                                            marker.partition(),
                                            partition.topicId(),
                                            marker.topicId())));
        }
        if (marker.raisesEpoch() || marker.serial() == MarkerCommand.NO_SERIAL) {
            return append(partition, marker);
        }
        if (marker.leaderEpoch() != partition.writer().leaderEpoch()) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.NOT_LEADER,
                            "this broker does not lead %s in leader epoch %d"
                                    .formatted(marker.partition(), marker.leaderEpoch())));
        }
        CompletableFuture<Void> begin = new CompletableFuture<>();
        Attempt own = new Attempt(marker, begin.thenCompose(begun -> append(partition, marker)));
        Optional<CompletableFuture<Void>> earlier = enter(own);
        if (earlier.isEmpty()) {
            begin.complete(null);
        }
        return earlier.orElse(own.committed).copy();
    }

    private CompletableFuture<Void> append(Partition partition, MarkerCommand marker) {
        return marker.partition().topic().equals(InternalTopics.CONSUMER_OFFSETS)
                ? groups.apply(marker)
                : partition.writer().mark(marker, TIMEOUT_MS);
    }

    /**
     * Returns the answer when {@code next} is not to be appended. An attempt under way counts: if a
     * copy overtook it, it might be appended in the next transaction.
     */
    private synchronized Optional<CompletableFuture<Void>> enter(Attempt next) {
        Place place =
                new Place(next.marker.partition(), next.marker.topicId(), next.marker.producerId());
        Attempt known = last.get(place);
        if (known != null && known.covers(next.marker)) {
            return Optional.of(known.committed);
        }
        if (known != null && known.marker.coordinatorEpoch() > next.marker.coordinatorEpoch()) {
            return Optional.of(
                    CompletableFuture.failedFuture(
                            new MlogException(
                                    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
                                    "the marker has coordinator epoch %d, but a marker with epoch %d was already received"
                                            .formatted(
                                                    next.marker.coordinatorEpoch(),
                                                    known.marker.coordinatorEpoch()))));
        }
        last.putLast(place, next);
        if (last.size() > REMEMBERED) {
            last.pollFirstEntry();
        }
        return Optional.empty();
    }
}
