package io.mlog.features;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.services.FetchCommand;
import io.mlog.services.LogSummary;
import io.mlog.services.OffsetFound;
import io.mlog.services.OffsetWanted;
import io.mlog.services.PartitionFetched;
import io.mlog.services.PartitionProduced;
import io.mlog.services.PartitionStatus;
import io.mlog.services.ProduceCommand;
import io.mlog.services.RecordService;
import io.mlog.services.WaitingFetch;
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
 * Refuses to write while this broker is cut off from the metadata or from its disk: other brokers
 * may lead its partitions by now. Requests that wait for other replicas are refused then, too, as
 * on a leader that was replaced: their clients should go to the new leader at once, and not wait
 * here for their timeout. Reads continue, since records below the high watermark stay valid. Any
 * thread.
 *
 * <p>It knows the waiting requests itself and does not ask the partitions for them: while the disk
 * is stalled an append may hold a partition's lock for as long, and its clients must be answered
 * all the same.
 */
public final class FencingRecordService implements RecordService {
    private final RecordService records;
    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    private volatile Map<From, Cut> cuts = Map.of(); // replaced while the monitor is held

    /** The causes of being cut off. */
    public enum From {
        METADATA,
        DISK,
        /** The broker uploads its last records before it stops. */
        STOP,
        /** The cluster is being restored from a backup. */
        RESTORE
    }

    /** The partitions that other brokers may lead, and why writes to them are refused here. */
    private record Cut(Predicate<TopicPartition> partitions, String reason) {}

    /** Passes everything on to {@code records} until {@link #cutOff}. */
    public FencingRecordService(RecordService records) {
        this.records = records;
    }

    /**
     * Refuses writes from now on, and ends waiting ones, the oldest first; clients get {@code
     * reason}. Some of the waiting records may be committed all the same, if the other replicas
     * have them.
     *
     * @param partitions partitions that another broker may lead; a request with any of them is
     *     refused
     */
    public void cutOff(From what, Predicate<TopicPartition> partitions, String reason) {
        change(next -> next.put(what, new Cut(partitions, reason)));
        new TreeMap<>(waiting)
                .values()
                .forEach(request ->
                        why(request.partitions).ifPresent(refusal -> request.refuse(refusal)));
    }

    /** Accepts writes again, unless another cause remains. */
    public void rejoined(From what) {
        change(next -> next.remove(what));
    }

    private synchronized void change(Consumer<Map<From, Cut>> change) {
        Map<From, Cut> next = new EnumMap<>(From.class);
        next.putAll(cuts);
        change.accept(next);
        cuts = next;
    }

    /** Whether this broker is cut off for that cause. */
    public boolean isCutOff(From what) {
        return cuts.containsKey(what);
    }

    private Optional<String> why(List<TopicPartition> partitions) {
        return cuts.values().stream()
                .filter(cut -> partitions.stream().anyMatch(cut.partitions))
                .map(Cut::reason)
                .findFirst();
    }

    @Override
    public void produce(ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        Consumer<List<PartitionProduced>> answer =
                command.acks() == Acks.ALL ? waitingFor(command, done) : done;
        Optional<String> refusal = cuts.isEmpty() ? Optional.empty() : why(partitions(command));
        if (refusal.isEmpty()) {
            records.produce(command, answer);
        } else {
            answer.accept(refusals(partitions(command), refusal.get()));
        }
    }

    /** Registered before the check for a cut, so that a later cut finds the request. */
    private Waiting waitingFor(ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        Waiting request = new Waiting(requests.incrementAndGet(), partitions(command), done);
        waiting.put(request.number, request);
        return request;
    }

    private static List<TopicPartition> partitions(ProduceCommand command) {
        return command.partitions().stream()
                .map(ProduceCommand.PartitionBatches::partition)
                .toList();
    }

    private static List<PartitionProduced> refusals(List<TopicPartition> partitions, String why) {
        return partitions.stream()
                .map(partition -> PartitionProduced.refused(partition, ErrorCode.NOT_LEADER, why))
                .toList();
    }

    /** A request that waits for other replicas; answered once: the first answer counts. */
    private final class Waiting implements Consumer<List<PartitionProduced>> {
        private final long number;
        private final List<TopicPartition> partitions;
        private final Consumer<List<PartitionProduced>> done;
        private final AtomicBoolean answered = new AtomicBoolean();

        Waiting(
                long number,
                List<TopicPartition> partitions,
                Consumer<List<PartitionProduced>> done) {
            this.number = number;
            this.partitions = partitions;
            this.done = done;
        }

        @Override
        public void accept(List<PartitionProduced> outcome) {
            if (answered.compareAndSet(false, true)) {
                waiting.remove(number);
                done.accept(outcome);
            }
        }

        void refuse(String why) {
            accept(refusals(partitions, why));
        }
    }

    @Override
    public WaitingFetch fetch(FetchCommand command, Consumer<List<PartitionFetched>> done) {
        return records.fetch(command, done);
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
