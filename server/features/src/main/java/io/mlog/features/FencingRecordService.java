package io.mlog.features;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.records.LoopBudget;
import io.mlog.services.keys.KeyService;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.LogSummary;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.records.WaitingFetch;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Rejects writes while this broker is isolated from the metadata quorum or cannot use its disk,
 * because other brokers may lead its partitions by now. Produce requests that wait for other
 * replicas then fail too, as on a leader that was replaced, so that their clients move to the new
 * leader immediately instead of waiting for their timeout. Reads continue, because records below
 * the high watermark stay valid. Thread-safe.
 *
 * <p>This class tracks the waiting requests itself instead of getting them from the partitions.
 * While the disk is stalled, an append may hold a partition's lock for the whole stall, and the
 * partition's clients must still get a response.
 */
public final class FencingRecordService implements RecordService {
    private final RecordService records;
    private final Map<Long, WaitingProduce> waiting = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    private volatile Map<Cause, Fence> fences = Map.of(); // replaced while the monitor is held

    /** The causes for which writes are fenced. */
    public enum Cause {
        METADATA,
        DISK,
        /** The broker uploads its last records before it stops. */
        STOP,
        /** The cluster is being restored from a backup. */
        RESTORE,
        /** This broker is alone, and another cluster lists its node ID and address. */
        SECOND_CLUSTER
    }

    /** The partitions that other brokers may lead, and why writes to them are rejected here. */
    private record Fence(Predicate<TopicPartition> partitions, String reason) {}

    /** Delegates every call to {@code records} until {@link #fence} is called. */
    public FencingRecordService(RecordService records) {
        this.records = records;
    }

    /**
     * Rejects writes from now on, and fails the waiting ones, oldest first. Clients get {@code
     * reason} as the error message. Some of the waiting records may still be committed, if the
     * other replicas have them.
     *
     * @param partitions the partitions that another broker may lead; a request with any of them is
     *     rejected
     */
    public void fence(Cause cause, Predicate<TopicPartition> partitions, String reason) {
        change(next -> next.put(cause, new Fence(partitions, reason)));
        new TreeMap<>(waiting)
                .values()
                .forEach(request ->
                        fenceReason(request.partitions)
                                .ifPresent(message -> request.reject(message)));
    }

    /** Accepts writes again, unless another cause remains. */
    public void unfence(Cause cause) {
        change(next -> next.remove(cause));
    }

    private synchronized void change(Consumer<Map<Cause, Fence>> change) {
        Map<Cause, Fence> next = new EnumMap<>(Cause.class);
        next.putAll(fences);
        change.accept(next);
        fences = next;
    }

    /** Whether writes are fenced for that cause. */
    public boolean isFenced(Cause cause) {
        return fences.containsKey(cause);
    }

    private Optional<String> fenceReason(List<TopicPartition> partitions) {
        return fences.values().stream()
                .filter(fence -> partitions.stream().anyMatch(fence.partitions))
                .map(Fence::reason)
                .findFirst();
    }

    @Override
    public void produce(ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        Consumer<List<PartitionProduced>> callback =
                command.acks() == Acks.ALL ? waitingFor(command, done) : done;
        Optional<String> rejection =
                fences.isEmpty() ? Optional.empty() : fenceReason(partitions(command));
        if (rejection.isEmpty()) {
            records.produce(command, callback);
        } else {
            List<TopicPartition> partitions = partitions(command);
            records.rejected(partitions);
            callback.accept(errorResults(partitions, rejection.get()));
        }
    }

    /** Registers the request before the fences are checked, so that a later fence finds it. */
    private WaitingProduce waitingFor(
            ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        WaitingProduce request =
                new WaitingProduce(requests.incrementAndGet(), partitions(command), done);
        waiting.put(request.number, request);
        return request;
    }

    private static List<TopicPartition> partitions(ProduceCommand command) {
        return command.partitions().stream()
                .map(ProduceCommand.PartitionBatches::partition)
                .toList();
    }

    private static List<PartitionProduced> errorResults(
            List<TopicPartition> partitions, String reason) {
        return partitions.stream()
                .map(partition ->
                        PartitionProduced.refused(partition, ErrorCode.NOT_LEADER, reason))
                .toList();
    }

    /** A request that waits for other replicas. It completes once, with the first result. */
    private final class WaitingProduce implements Consumer<List<PartitionProduced>> {
        private final long number;
        private final List<TopicPartition> partitions;
        private final Consumer<List<PartitionProduced>> done;
        private final AtomicBoolean completed = new AtomicBoolean();

        WaitingProduce(
                long number,
                List<TopicPartition> partitions,
                Consumer<List<PartitionProduced>> done) {
            this.number = number;
            this.partitions = partitions;
            this.done = done;
        }

        @Override
        public void accept(List<PartitionProduced> outcome) {
            if (completed.compareAndSet(false, true)) {
                waiting.remove(number);
                done.accept(outcome);
            }
        }

        void reject(String reason) {
            accept(errorResults(partitions, reason));
        }
    }

    @Override
    public WaitingFetch fetch(FetchCommand command, Consumer<List<PartitionFetched>> done) {
        return records.fetch(command, done);
    }

    @Override
    public KeyService keys() {
        return records.keys();
    }

    @Override
    public void countSent(TopicPartition partition, long bytes) {
        records.countSent(partition, bytes);
    }

    @Override
    public CompletableFuture<OffsetFound> findOffset(
            TopicPartition partition, OffsetWanted wanted) {
        return records.findOffset(partition, wanted);
    }

    @Override
    public CompletableFuture<OffsetFound> findOffset(
            TopicPartition partition, OffsetWanted wanted, LoopBudget budget) {
        return records.findOffset(partition, wanted, budget);
    }

    @Override
    public OffsetAndEpoch endOfEpoch(
            TopicPartition partition, int currentLeaderEpoch, int leaderEpoch) {
        return records.endOfEpoch(partition, currentLeaderEpoch, leaderEpoch);
    }

    @Override
    public List<SavedProducer> producers(TopicPartition partition, int most) {
        return records.producers(partition, most);
    }

    @Override
    public CompletableFuture<Long> deleteRecords(
            TopicPartition partition, long beforeOffset, long timeoutMs) {
        return records.deleteRecords(partition, beforeOffset, timeoutMs);
    }

    @Override
    public Optional<PartitionStatus> status(TopicPartition partition) {
        return records.status(partition);
    }

    @Override
    public Optional<LogSummary> summary(TopicPartition partition) {
        return records.summary(partition);
    }

    @Override
    public Optional<Integer> readerOf(TopicPartition partition, long offset, IntPredicate wanted) {
        return records.readerOf(partition, offset, wanted);
    }

    @Override
    public Map<Integer, Long> lags() {
        return records.lags();
    }
}
