package io.mlog.shares;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.LogSummary;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.runtime.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/** The partitions of a test. A fetch names one partition, and waits without a time limit. */
public final class TestRecords implements RecordService {
    public final List<ProduceCommand> produced = new ArrayList<>();
    public ErrorCode produceError = ErrorCode.NONE;

    /** How long a read waits for the disk; with 0 it completes on the calling thread. */
    public IntSupplier readMs = () -> 0;

    public int fetches;

    /** The result of every search by time. */
    public long offsetAtTime = -1;

    private final Map<TopicPartition, TestLog> logs = new HashMap<>();
    private final Timer timer;

    public TestRecords(Timer timer) {
        this.timer = timer;
    }

    public TestLog log(TopicPartition partition) {
        return logs.computeIfAbsent(partition, _ -> new TestLog());
    }

    /** Slices that were not released, and fetches that still wait. */
    public int leftOpen() {
        return logs.values().stream().mapToInt(log -> log.openSlices + log.waiting.size()).sum();
    }

    @Override
    public WaitingFetch fetch(FetchCommand command, Consumer<List<PartitionFetched>> done) {
        fetches++;
        PartitionFetch wanted = command.partitions().getFirst();
        TestLog log = log(wanted.partition());
        Runnable attempt =
                new Runnable() {
                    @Override
                    public void run() {
                        if (command.maxWaitMs() <= 0
                                || !log.mustWait(wanted.offset(), command.isolation())) {
                            log.waiting.remove(this);
                            respond(log.read(wanted, command.isolation()), done);
                        }
                    }
                };
        log.waiting.add(attempt);
        attempt.run();
        return () -> log.waiting.remove(attempt);
    }

    private void respond(PartitionFetched fetched, Consumer<List<PartitionFetched>> done) {
        int delayMs = readMs.getAsInt();
        if (delayMs == 0) {
            done.accept(List.of(fetched));
        } else {
            timer.after(delayMs, () -> done.accept(List.of(fetched)));
        }
    }

    @Override
    public void produce(ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        produced.add(command);
        TopicPartition partition = command.partitions().getFirst().partition();
        done.accept(List.of(PartitionProduced.refused(partition, produceError, "the reason")));
    }

    @Override
    public CompletableFuture<OffsetFound> findOffset(TopicPartition name, OffsetWanted wanted) {
        long offset =
                switch (wanted) {
                    case OffsetWanted.Earliest _ -> log(name).startOffset();
                    case OffsetWanted.Latest _ -> log(name).endOffset();
                    default -> offsetAtTime;
                };
        return CompletableFuture.completedFuture(new OffsetFound(offset, -1, -1));
    }

    @Override
    public Optional<LogSummary> summary(TopicPartition name) {
        return Optional.of(new LogSummary(log(name).startOffset(), log(name).endOffset(), 0, true));
    }

    @Override
    public OffsetAndEpoch endOfEpoch(TopicPartition name, int currentEpoch, int leaderEpoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<SavedProducer> producers(TopicPartition name, int most) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> deleteRecords(TopicPartition name, long before, long timeoutMs) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<PartitionStatus> status(TopicPartition name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Integer> readerOf(TopicPartition name, long offset, IntPredicate wanted) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<Integer, Long> lags() {
        throw new UnsupportedOperationException();
    }
}
