package io.mlog.kafka;

import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.MemorySlice;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.RecordsSlice;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.AcquiredRecords;
import io.mlog.services.shares.DeliveryStatus;
import io.mlog.services.shares.ShareFetchCommand;
import io.mlog.services.shares.ShareService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/** Delivers what a test has offered, and records the calls. One thread. */
final class FakeShares implements ShareService {
    static final int LOCK_MS = 30_000;

    /** Such as {@code release orders-0}, in the order of the calls. */
    final List<String> calls = new ArrayList<>();

    final List<ShareFetchCommand> fetches = new ArrayList<>();
    final List<Waiting> waiting = new ArrayList<>();
    final List<Acknowledgement> acknowledgements = new ArrayList<>();
    final List<ByteBuffer> stateRequests = new ArrayList<>();

    /** The result of every acknowledgement and release of a partition; success if there is none. */
    final Map<TopicPartition, CompletableFuture<Void>> writes = new HashMap<>();

    @Nullable ErrorCode unavailable;
    int starts;
    int slicesOut;
    private final Map<TopicPartition, AcquiredRecords> offered = new HashMap<>();

    /** A fetch that has found nothing so far. */
    record Waiting(ShareFetchCommand command, Consumer<List<AcquiredRecords>> done) {}

    ShareService start() {
        starts++;
        if (unavailable != null) {
            throw new MlogException(unavailable, "share groups are unavailable");
        }
        return this;
    }

    /** Offsets 5 to 6 in their second delivery, in a slice that must be released. */
    AcquiredRecords acquired(TopicPartition partition, byte[] batches, boolean broken) {
        slicesOut++;
        RecordsSlice slice = new MemorySlice(batches, () -> slicesOut--, broken);
        return new AcquiredRecords(
                partition,
                ErrorCode.NONE,
                null,
                slice,
                List.of(new AcquiredRecords.Range(5, 6, 2)));
    }

    /** The next fetch of the partition gets this result. */
    void offer(AcquiredRecords result) {
        offered.put(result.partition(), result);
    }

    /** Ends the waiting fetches with what has been offered. */
    void wake() {
        while (!waiting.isEmpty()) {
            Waiting fetch = waiting.removeFirst();
            fetch.done().accept(take(fetch.command()));
        }
    }

    private List<AcquiredRecords> take(ShareFetchCommand command) {
        return command.partitions().stream()
                .filter(offered::containsKey)
                .map(offered::remove)
                .toList();
    }

    @Override
    public WaitingFetch fetch(ShareFetchCommand command, Consumer<List<AcquiredRecords>> done) {
        calls.add("fetch");
        fetches.add(command);
        List<AcquiredRecords> results = take(command);
        if (!results.isEmpty() || command.maxWaitMs() == 0) {
            done.accept(results);
            return WaitingFetch.NOT_WAITING;
        }
        Waiting fetch = new Waiting(command, done);
        waiting.add(fetch);
        return () -> waiting.remove(fetch);
    }

    @Override
    public CompletableFuture<Void> acknowledge(
            String group,
            String memberId,
            TopicPartition partition,
            List<Acknowledgement> all,
            boolean ignoreFinished) {
        acknowledgements.addAll(all);
        return write("acknowledge", partition);
    }

    @Override
    public CompletableFuture<Void> release(
            String group, String memberId, TopicPartition partition) {
        return write("release", partition);
    }

    private CompletableFuture<Void> write(String call, TopicPartition partition) {
        calls.add(call + " " + partition.topic() + "-" + partition.partition());
        return writes.getOrDefault(partition, CompletableFuture.completedFuture(null));
    }

    @Override
    public CompletableFuture<DeliveryStatus> status(String group, TopicPartition partition) {
        throw new UnsupportedOperationException("no Kafka request needs the status");
    }

    @Override
    public CompletableFuture<Boolean> acceptLoss(String group, boolean unreadable) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int lockDurationMs(String group) {
        return LOCK_MS;
    }

    @Override
    public CompletableFuture<Integer> stateCoordinatorOf(String key) {
        calls.add("find " + key);
        return CompletableFuture.completedFuture(FakeBroker.ID);
    }

    @Override
    public CompletableFuture<ByteBuffer> handleState(short apiKey, short version, ByteBuffer body) {
        stateRequests.add(body);
        return CompletableFuture.completedFuture(
                MessageUtil.toByteBufferAccessor(
                                ApiKeys.forId(apiKey).messageType.newResponse(), version)
                        .buffer());
    }
}
