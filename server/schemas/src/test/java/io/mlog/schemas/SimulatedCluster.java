package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import io.mlog.schemas.log.RegistryLog;
import io.mlog.schemas.log.Worker;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.Timer;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Real registries on a model of their topic, on one thread and virtual time. Every message between
 * a registry and the topic is an event, so a seed decides how requests and faults interleave.
 */
final class SimulatedCluster {
    /** A stored record. */
    record Entry(long offset, @Nullable Bytes key, @Nullable Bytes value) {}

    private record Event(long atMs, long order, Runnable action) {}

    private record Waiter(long endOffset, CompletableFuture<Void> done) {}

    final Random random;
    final List<Entry> log = new ArrayList<>();
    final Set<String> topics = new HashSet<>();
    final Map<String, String> formerNames = new HashMap<>();
    final Set<String> fullyValidated = new HashSet<>();
    final MemoryBudget memory;

    /** -1 while the partition has no leader. */
    int leader = 0;

    int maxBatchBytes = 4 << 20;
    int maxDelayMs;
    double lossRate;
    boolean otherWriter;
    boolean upgraded = true;

    /** The texts that were requested from the leader. Only the first broker has a replica. */
    int remoteReads;

    long quotaDelayMs;

    /** Makes work seem slow. */
    long msPerClockReading;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
    private final List<Broker> brokers = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final Map<String, Integer> reservedIds = new HashMap<>();
    private Map<String, Integer> storedIds = Map.of();
    private TopicId topicId = TopicId.ZERO;
    private long startOffset;
    private long endOffset;
    private long highWatermark;
    private long nowMs;
    private long order;

    SimulatedCluster(int size, long seed, long budgetBytes) {
        random = new Random(seed);
        memory = new MemoryBudget(budgetBytes);
        IntStream.range(0, size).forEach(id -> brokers.add(new Broker(id)));
    }

    SchemaRegistry registry(int broker) {
        return brokers.get(broker).registry;
    }

    long nowMs() {
        return nowMs;
    }

    synchronized void after(long delayMs, Runnable action) {
        events.add(new Event(nowMs + delayMs, order++, action));
    }

    <T> T await(CompletableFuture<T> result) {
        for (long limitMs = nowMs + 120_000; !result.isDone(); ) {
            assertThat(nowMs).as("the time until a request ends").isLessThan(limitMs);
            step();
        }
        return result.join();
    }

    /** Runs a call that blocks on another thread. Virtual time stands still meanwhile. */
    <T> T awaitBlocking(Supplier<T> call) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(call);
        while (!result.isDone()) {
            synchronized (this) {
                run(0);
            }
        }
        return result.join();
    }

    void run(long ms) {
        CompletableFuture<Long> over = new CompletableFuture<>();
        after(ms, () -> over.complete(ms));
        while (!over.isDone()) {
            step();
        }
    }

    private void step() {
        Event next = events.remove();
        nowMs = Math.max(nowMs, next.atMs);
        next.action.run();
    }

    /** The broker loses its memory, and the requests that it was working on. */
    void restart(int broker) {
        brokers.get(broker).stopped = true;
        brokers.get(broker)
                .forwards
                .forEach(each ->
                        each.completeExceptionally(
                                new MlogException(
                                        ErrorCode.REQUEST_TIMED_OUT, "connection reset")));
        brokers.set(broker, new Broker(broker));
    }

    /** The new leader may or may not have the uncommitted batches. */
    void elect(int broker) {
        List<Waiter> failed = List.copyOf(waiters);
        waiters.clear();
        if (random.nextBoolean()) {
            log.removeIf(entry -> entry.offset >= highWatermark);
            endOffset = highWatermark;
        }
        leader = broker;
        long end = endOffset;
        after(delay(), () -> commit(Math.min(end, endOffset)));
        failed.forEach(each -> each.done.completeExceptionally(notLeader()));
    }

    /**
     * Keeps the last committed record of each key, unless it is a tombstone and they are dropped.
     */
    void compact(boolean dropTombstones) {
        Map<Bytes, Long> last = new HashMap<>();
        log.stream()
                .filter(each -> each.offset < highWatermark && each.key != null)
                .forEach(each -> last.put(Objects.requireNonNull(each.key), each.offset));
        log.removeIf(each ->
                each.offset < highWatermark
                        && each.key != null
                        && (!Objects.equals(last.get(each.key), each.offset)
                                || (dropTombstones && each.value == null)));
    }

    /** As another registry or a mirror does. */
    void write(@Nullable String key, @Nullable String value) {
        createTopic();
        log.add(
                new Entry(
                        endOffset++,
                        key == null ? null : Bytes.utf8(key),
                        value == null ? null : Bytes.utf8(value)));
        highWatermark = endOffset;
    }

    /** Makes the last record an earlier leader's, which is committed only after a while. */
    void commitLastRecordAfter(long delayMs) {
        long end = endOffset;
        highWatermark = end - 1;
        after(delayMs, () -> commit(end));
    }

    void deleteRecordsBefore(long offset) {
        startOffset = offset;
        log.removeIf(entry -> entry.offset < offset);
    }

    void deleteTopic() {
        log.clear();
        topicId = TopicId.ZERO;
        endOffset = 0;
        highWatermark = 0;
    }

    boolean hasTopic() {
        return !topicId.equals(TopicId.ZERO);
    }

    private void createTopic() {
        topicId = hasTopic() ? topicId : new TopicId(1, ++order);
    }

    private void commit(long end) {
        highWatermark = Math.max(highWatermark, end);
        List<Waiter> done =
                waiters.stream().filter(each -> each.endOffset <= highWatermark).toList();
        waiters.removeAll(done);
        done.forEach(each -> each.done.complete(null));
    }

    private int delay() {
        return random.nextInt(maxDelayMs + 1);
    }

    private static MlogException notLeader() {
        return new MlogException(ErrorCode.NOT_LEADER, "no leader");
    }

    /** The request and its response each take time, and the response may be lost. */
    private <T> CompletableFuture<T> remote(long timeoutMs, Supplier<CompletableFuture<T>> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        after(
                delay(),
                () -> {
                    var _ =
                            CompletableFuture.completedFuture(action)
                                    .thenCompose(Supplier::get)
                                    .whenComplete((value, failure) ->
                                            after(
                                                    delay(),
                                                    () -> {
                                                        if (failure != null) {
                                                            result.completeExceptionally(failure);
                                                        } else if (random.nextDouble()
                                                                >= lossRate) {
                                                            result.complete(value);
                                                        }
                                                    }));
                });
        after(
                timeoutMs,
                () ->
                        result.completeExceptionally(
                                new MlogException(ErrorCode.REQUEST_TIMED_OUT, "timed out")));
        return result;
    }

    private final class Broker implements RegistryLog, Timer, SchemaRegistry.Quota {
        final int id;
        final SchemaRegistry registry;
        final List<CompletableFuture<RegistryApi.Response>> forwards = new ArrayList<>();
        boolean stopped;

        Broker(int id) {
            this.id = id;
            registry =
                    new SchemaRegistry(
                            this, new Worker(task -> after(0, task), this), memory, this);
        }

        @Override
        public Cancellable after(long delayMs, Runnable task) {
            AtomicBoolean cancelled = new AtomicBoolean();
            SimulatedCluster.this.after(
                    delayMs,
                    () -> {
                        if (!stopped && !cancelled.get()) {
                            task.run();
                        }
                    });
            return () -> cancelled.set(true);
        }

        @Override
        public long nowMs() {
            nowMs += msPerClockReading;
            return nowMs;
        }

        @Override
        public long charge(Caller caller, long workNanos) {
            return quotaDelayMs;
        }

        @Override
        public long nanoTime() {
            return nowMs * 1_000_000;
        }

        @Override
        public String clusterId() {
            return "simulated";
        }

        @Override
        public String topic() {
            return "_schemas";
        }

        @Override
        public CompletableFuture<Page> read(long offset) {
            return remote(1000, () -> CompletableFuture.completedFuture(page(offset)));
        }

        private Page page(long offset) {
            if (!SimulatedCluster.this.hasTopic()) {
                return Page.NO_TOPIC;
            }
            if (leader < 0) {
                throw notLeader();
            }
            if (offset < startOffset || offset > endOffset) {
                throw new MlogException(ErrorCode.OFFSET_OUT_OF_RANGE, "out of range");
            }
            long next = Math.min(highWatermark, offset + 1 + random.nextInt(50));
            return new Page(
                    topicId,
                    log.stream()
                            .filter(each -> each.offset >= offset && each.offset < next)
                            .map(each ->
                                    new FetchedRecord(
                                            each.offset, 0, each.key, each.value, List.of()))
                            .toList(),
                    next,
                    next == highWatermark);
        }

        @Override
        public Optional<Bytes> valueInReplica(long offset) {
            return id == 0 ? valueAt(offset) : Optional.empty();
        }

        @Override
        public Optional<Bytes> valueAtLeader(long offset) {
            remoteReads++;
            if (leader < 0) {
                throw notLeader();
            }
            return valueAt(offset);
        }

        private Optional<Bytes> valueAt(long offset) {
            return log.stream().filter(each -> each.offset == offset).findFirst().map(Entry::value);
        }

        @Override
        public boolean separatesMapEntries() {
            return !upgraded;
        }

        @Override
        public CompletableFuture<Long> startOffset() {
            return CompletableFuture.completedFuture(startOffset);
        }

        @Override
        public CompletableFuture<Void> prepareChange() {
            createTopic();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public int highestReserved(String context) {
            return reservedIds.getOrDefault(context, 0);
        }

        @Override
        public CompletableFuture<Void> reserve(Map<String, Integer> highestIds) {
            return remote(
                    1000,
                    () -> {
                        highestIds.forEach((context, highest) ->
                                reservedIds.merge(context, highest, Math::max));
                        return CompletableFuture.completedFuture(null);
                    });
        }

        @Override
        public Map<String, Integer> storedIds() {
            return storedIds;
        }

        @Override
        public CompletableFuture<Void> setStoredIds(Map<String, Integer> ids) {
            return remote(
                    1000,
                    () -> {
                        storedIds = ids;
                        return CompletableFuture.completedFuture(null);
                    });
        }

        @Override
        public boolean hasTopic(String name) {
            return topics.contains(name);
        }

        @Override
        public List<String> subjectTopics(String topic) {
            String former = formerNames.get(topic);
            return former == null ? List.of(topic) : List.of(topic, former);
        }

        @Override
        public boolean validatesFully(String topic) {
            return fullyValidated.contains(topic);
        }

        @Override
        public boolean leads() {
            return leader == id;
        }

        @Override
        public CompletableFuture<Void> requireNoOtherWriter() {
            return otherWriter
                    ? CompletableFuture.failedFuture(
                            new MlogException(
                                    ErrorCode.POLICY_VIOLATION, "another registry is running"))
                    : CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> append(
                TopicId topic, long expectedEnd, List<NewRecord> records) {
            if (!leads() || !topic.equals(topicId) || expectedEnd != endOffset) {
                throw notLeader();
            }
            assertThat(records.stream().mapToInt(NewRecord::sizeBytes).sum())
                    .as("the size of a batch")
                    .isLessThan(maxBatchBytes);
            records.forEach(each -> log.add(new Entry(endOffset++, each.key(), each.value())));
            Waiter waiter = new Waiter(endOffset, new CompletableFuture<>());
            waiters.add(waiter);
            SimulatedCluster.this.after(
                    delay(), () -> commit(waiters.contains(waiter) ? waiter.endOffset : 0));
            return waiter.done;
        }

        @Override
        public CompletableFuture<RegistryApi.Response> forward(RegistryApi.Request request) {
            int to = leader;
            if (to < 0) {
                throw notLeader();
            }
            return remote(
                    FORWARD_TIMEOUT_MS,
                    () -> {
                        List<CompletableFuture<RegistryApi.Response>> open =
                                brokers.get(to).forwards;
                        open.add(registry(to).call(request, true));
                        return open.getLast();
                    });
        }
    }
}
