package io.mlog.rpc;

import io.mlog.core.producer.SavedProducer;
import io.mlog.core.replication.FollowerStatus;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.records.Refusals;
import io.mlog.services.records.WaitingFetch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Serves {@link ManualLog}s, whose batches a test can damage and remove. Any thread. */
final class ManualRecords implements RecordService {
    /** A topic that is led by node-2. */
    static final String ELSEWHERE = "elsewhere";

    private final Map<TopicPartition, ManualLog> logs = new ConcurrentHashMap<>();
    final AtomicInteger slicesOut = new AtomicInteger();
    final List<Consumer<List<PartitionFetched>>> waitingFetches = new CopyOnWriteArrayList<>();
    final List<Runnable> waitingProduces = new CopyOnWriteArrayList<>();
    final AtomicInteger cancelled = new AtomicInteger();
    final List<AbortedTransaction> aborted = new CopyOnWriteArrayList<>();
    volatile boolean parkAll;
    volatile boolean knowsHighWatermark = true;
    volatile ErrorCode produceError = ErrorCode.NONE;

    ManualLog log(String topic, int partition) {
        return logs.computeIfAbsent(
                new TopicPartition(topic, partition), key -> new ManualLog(slicesOut));
    }

    @Override
    public synchronized void produce(
            ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        ProduceCommand.PartitionBatches batches = command.partitions().getFirst();
        TopicPartition partition = batches.partition();
        if (partition.topic().equals(ELSEWHERE)) {
            done.accept(
                    List.of(
                            PartitionProduced.refused(
                                    partition, ErrorCode.NOT_LEADER, "node-2 leads it")));
            return;
        }
        if (produceError != ErrorCode.NONE) {
            done.accept(
                    List.of(
                            PartitionProduced.refused(
                                    partition, produceError, "as the test says")));
            return;
        }
        ManualLog log = log(partition.topic(), partition.partition());
        long base = log.append(batches.batches());
        List<PartitionProduced> answer =
                List.of(
                        new PartitionProduced(
                                partition,
                                ErrorCode.NONE,
                                null,
                                base,
                                log.endOffset() - 1,
                                -1,
                                0,
                                List.of()));
        if (parkAll && command.acks() == Acks.ALL) {
            waitingProduces.add(() -> done.accept(answer));
        } else {
            done.accept(answer);
        }
    }

    @Override
    public synchronized WaitingFetch fetch(
            FetchCommand command, Consumer<List<PartitionFetched>> done) {
        PartitionFetch wanted = command.partitions().getFirst();
        if (wanted.partition().topic().equals(ELSEWHERE)) {
            done.accept(
                    List.of(
                            PartitionFetched.refused(
                                    wanted.partition(), ErrorCode.NOT_LEADER, "node-2 leads it")));
            return WaitingFetch.NOT_WAITING;
        }
        ManualLog log = log(wanted.partition().topic(), wanted.partition().partition());
        if (wanted.offset() > log.endOffset()) {
            done.accept(
                    List.of(
                            PartitionFetched.refused(
                                    wanted.partition(),
                                    ErrorCode.OFFSET_OUT_OF_RANGE,
                                    "offset " + wanted.offset() + " is too far")));
            return WaitingFetch.NOT_WAITING;
        }
        if (wanted.offset() == log.endOffset() && command.maxWaitMs() > 0) {
            Consumer<List<PartitionFetched>> waiting = done;
            waitingFetches.add(waiting);
            return () -> {
                if (waitingFetches.remove(waiting)) {
                    cancelled.incrementAndGet();
                }
            };
        }
        done.accept(List.of(found(wanted, log)));
        return WaitingFetch.NOT_WAITING;
    }

    PartitionFetched found(PartitionFetch wanted, ManualLog log) {
        long end = knowsHighWatermark ? log.endOffset() : -1;
        return new PartitionFetched(
                wanted.partition(),
                ErrorCode.NONE,
                null,
                end,
                end,
                0,
                Optional.empty(),
                log.slice(wanted.offset(), wanted.maxBytes()),
                aborted);
    }

    @Override
    public CompletableFuture<OffsetFound> findOffset(
            TopicPartition partition, OffsetWanted wanted) {
        ManualLog log = log(partition.topic(), partition.partition());
        return CompletableFuture.completedFuture(
                switch (wanted) {
                    case OffsetWanted.Stable(OffsetWanted any) -> findOffset(partition, any).join();
                    case OffsetWanted.LatestUploaded _, OffsetWanted.EarliestPending _ ->
                            new OffsetFound(-1, -1, -1);
                    case OffsetWanted.Earliest _, OffsetWanted.EarliestLocal _ ->
                            new OffsetFound(0, -1, 3);
                    case OffsetWanted.Latest() -> new OffsetFound(log.endOffset(), -1, 3);
                    case OffsetWanted.MaxTimestamp(), OffsetWanted.Near(long _) ->
                            new OffsetFound(-1, -1, -1);
                    case OffsetWanted.AtOrAfter(long timestampMs) ->
                            timestampMs > 1_000
                                    ? new OffsetFound(-1, -1, -1)
                                    : new OffsetFound(5, 1_000, 3);
                });
    }

    @Override
    public OffsetAndEpoch endOfEpoch(
            TopicPartition partition, int currentLeaderEpoch, int leaderEpoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<SavedProducer> producers(TopicPartition partition, int most) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> deleteRecords(
            TopicPartition partition, long beforeOffset, long timeoutMs) {
        long end = log(partition.topic(), partition.partition()).endOffset();
        return beforeOffset <= end
                ? CompletableFuture.completedFuture(beforeOffset)
                : CompletableFuture.failedFuture(
                        new MlogException(ErrorCode.OFFSET_OUT_OF_RANGE, "the log ends at " + end));
    }

    @Override
    public Optional<PartitionStatus> status(TopicPartition partition) {
        ManualLog log = log(partition.topic(), partition.partition());
        return Optional.of(
                new PartitionStatus(
                        partition,
                        0,
                        log.endOffset(),
                        log.endOffset(),
                        0,
                        4096,
                        1,
                        List.of(new FollowerStatus(2, true, log.endOffset() - 3, 40)),
                        true,
                        "",
                        List.of(new Refusals(ErrorCode.DISK_FULL, 2, 5, "no space")),
                        Optional.empty()));
    }

    @Override
    public Optional<Integer> readerOf(TopicPartition partition, long offset, IntPredicate wanted) {
        throw new UnsupportedOperationException("not asked by the JSON RPC");
    }

    @Override
    public Map<Integer, Long> lags() {
        return Map.of(2, 3L);
    }
}
