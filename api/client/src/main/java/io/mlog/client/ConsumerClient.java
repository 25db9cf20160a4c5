package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes a topic or a {@link Subscription}. Records of a partition are returned in offset order;
 * partitions are interleaved in the order in which their records arrive. Not thread-safe:
 * concurrent use throws {@link IllegalStateException}. Only {@link #wakeup} and {@link #close} may
 * be called from any thread.
 *
 * <p>A consumer with an ID can commit offsets. {@link #commit} stores the position after the
 * records returned so far, and the next consumer with that ID resumes there. The consumer commits
 * automatically in only one case: when a partition is revoked, it commits the records returned by
 * earlier polls.
 *
 * <p>A consumer in a group shares the partitions with the other members. A {@link
 * RebalanceListener} is called when partitions are assigned or revoked.
 *
 * <pre>{@code
 * ConsumerConfig config =
 *         ConsumerConfig.builder().addresses("127.0.0.1:9094").topic("orders").id("billing").build();
 * try (ConsumerClient consumer = ConsumerClient.connect(config)) {
 *     for (ConsumedRecord record : consumer.poll(Duration.ofSeconds(1))) {
 *         System.out.println(record.offset() + " " + record.value());
 *     }
 *     consumer.commit();
 * }
 * }</pre>
 */
public final class ConsumerClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerClient.class);

    private final ConsumerConfig config;
    private final ClusterCaller caller;
    private final StartOffsets startOffsets;
    private final FetchBuffer fetchBuffer;
    private final ReaderCounts readerCounts = new ReaderCounts();
    private final RebalanceListener listener;
    private final @Nullable Membership membership;
    private final Optional<OffsetCommits> commits;
    private final ReentrantLock user = new ReentrantLock();
    private final Map<TopicPartition, PartitionReader> readers = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new TreeMap<>();
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();

    /** Readers of a pattern whose topic was not found. They pause until a lookup lists it again. */
    private final Set<PartitionReader> missing = new HashSet<>();

    private ConsumerEvent.@Nullable Records current;
    private int usedOfCurrent;
    private long lookedNanos;
    private boolean started;
    private CompletableFuture<?> lookup = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> lastCommit = CompletableFuture.completedFuture(true);
    private volatile boolean closed;

    /** Uses {@code caller}, and closes it at the end. */
    ConsumerClient(ConsumerConfig config, RebalanceListener listener, ClusterCaller caller) {
        this.config = config;
        this.listener = listener;
        this.caller = caller;
        this.startOffsets = new StartOffsets(caller, config);
        this.fetchBuffer = new FetchBuffer(config.bufferBytes());
        this.membership =
                config.group()
                        ? new Membership(
                                caller,
                                fetchBuffer,
                                config.id().orElseThrow(),
                                UUID.randomUUID().toString(),
                                config.maxPollInterval())
                        : null;
        this.commits =
                config.id()
                        .map(id ->
                                new OffsetCommits(
                                        caller,
                                        id,
                                        config.subscription(),
                                        () ->
                                                membership == null
                                                        ? Optional.empty()
                                                        : membership.current()));
    }

    /** Creates a consumer. It connects on the first poll. */
    public static ConsumerClient connect(ConsumerConfig config) {
        return connect(config, RebalanceListener.NONE);
    }

    /** Creates a member of a group with a listener for its assigned and lost partitions. */
    public static ConsumerClient connect(ConsumerConfig config, RebalanceListener listener) {
        return new ConsumerClient(
                config, listener, new ClusterCaller("mlog-consumer", config.connection()));
    }

    /**
     * Returns the next records, all from one partition.
     *
     * <p>The first poll also looks up the topic and the start offsets, which can take up to the
     * request timeout in addition to {@code timeout}.
     *
     * @param timeout how long to wait for a record
     * @return at most {@code maxPollRecords} records; empty if none arrived in time or {@link
     *     #wakeup} was called
     * @throws MlogException UNKNOWN_TOPIC_OR_PARTITION if the topic does not exist;
     *     OFFSET_OUT_OF_RANGE if the start offset is past the end of the log; REQUEST_TIMED_OUT if
     *     a partition could not be read within the request timeout; or an error from the broker,
     *     such as CORRUPT_MESSAGE. The next poll retries after any of these. NOT_READY if the
     *     consumer is closed
     */
    public List<ConsumedRecord> poll(Duration timeout) {
        return poll(timeout, config.maxPollRecords());
    }

    /**
     * Like {@link #poll(Duration)}, with a different record limit for this poll.
     *
     * @param most the maximum number of records, at least 1
     */
    public List<ConsumedRecord> poll(Duration timeout, int most) {
        Limits.atLeast("most", most, 1);
        return alone(() -> {
            start();
            lookForPartitions();
            if (membership != null) {
                membership.polled();
                onLoop(membership::join);
            }
            return await(caller.clock().getAsLong() + timeout.toNanos(), most);
        });
    }

    /**
     * Makes the current poll return immediately, or the next poll if none is in progress.
     * Thread-safe.
     */
    public void wakeup() {
        fetchBuffer.put(new ConsumerEvent.Wakeup());
    }

    /**
     * The next offset of each partition: one past the last record that a poll has returned, or the
     * start offset. Empty before the first poll.
     */
    public Map<TopicPartition, Long> positions() {
        return alone(() -> Map.copyOf(positions));
    }

    /**
     * Commits the offset after the last returned record of every partition, and waits until the
     * commit is stored.
     *
     * @throws MlogException when that fails; some partitions may be committed
     * @throws IllegalStateException when the consumer has no id
     */
    public void commit() {
        caller.await(commitAsync());
    }

    /**
     * Commits the given offsets and waits until the commit is stored. Use this method when the
     * application has processed only some of the polled records.
     *
     * @param offsets the next offset to read, by partition; partitions that are not currently
     *     assigned to this consumer are ignored
     * @throws MlogException if the commit fails; some partitions may have been committed
     * @throws IllegalStateException if the consumer has no ID
     */
    public void commit(Map<TopicPartition, Long> offsets) {
        caller.await(
                alone(() -> {
                    Map<TopicPartition, Long> own = new TreeMap<>(offsets);
                    own.keySet().retainAll(positions.keySet());
                    return commitBehindOthers(own);
                }));
    }

    /**
     * Like {@link #commit}, but does not wait. Commits are applied in order.
     *
     * @return a future that completes on the client's I/O thread; its callbacks must not block
     */
    public CompletableFuture<Boolean> commitAsync() {
        return alone(() -> commitBehindOthers(uncommitted()));
    }

    private Map<TopicPartition, Long> uncommitted() {
        Map<TopicPartition, Long> moved = new TreeMap<>(positions);
        moved.entrySet().removeAll(committed.entrySet());
        return moved;
    }

    private CompletableFuture<Boolean> commitBehindOthers(Map<TopicPartition, Long> offsets) {
        OffsetCommits places = commits.orElseThrow(ConsumerClient::noId);
        lastCommit =
                lastCommit
                        .exceptionally(failure -> false)
                        .thenCompose(before -> places.commit(offsets, committed::put));
        return lastCommit;
    }

    /**
     * Leaves the group, if any, which takes at most a few seconds. Then closes the connections and
     * stops the client's thread. Does not commit. Idempotent and thread-safe.
     */
    @Override
    public void close() {
        if (membership != null && !closed) {
            leave(membership);
        }
        closed = true;
        wakeup();
        caller.close();
    }

    private void leave(Membership membership) {
        try {
            caller.await(caller.onLoop(membership::leave));
        } catch (MlogException unreachable) {
            LOG.warn(
                    "could not leave group {}; the coordinator will remove this member when its session expires: {}",
                    config.id().orElseThrow(),
                    unreachable.reason());
        }
    }

    /** Also checks that the topics exist: a group would wait for a missing one without an error. */
    private void start() {
        if (!started) {
            follow(caller.await(config.subscription().partitionCounts(caller)), startOffsets::of);
            lookedNanos = caller.clock().getAsLong();
            started = true;
        }
    }

    /** Adapts to the topics that exist now. In a group, the next assignment changes the readers. */
    private void follow(
            Map<String, Integer> partitionCounts,
            Function<TopicPartition, CompletableFuture<Long>> startOffset) {
        Set<TopicPartition> wanted = config.partitionsOf(partitionCounts);
        for (PartitionReader reader : List.copyOf(missing)) {
            if (wanted.contains(reader.partition())) {
                missing.remove(reader);
                onLoop(reader::resume);
            } else if (membership == null) {
                stopReading(Set.of(reader.partition()));
            }
        }
        if (membership == null) {
            open(wanted.stream().filter(each -> !readers.containsKey(each)).toList(), startOffset);
        } else {
            onLoop(() -> membership.subscribe(List.copyOf(partitionCounts.keySet())));
        }
    }

    private void open(
            List<TopicPartition> partitions,
            Function<TopicPartition, CompletableFuture<Long>> startOffset) {
        List<CompletableFuture<Optional<Long>>> offsets =
                partitions.stream()
                        .map(startOffset)
                        .map(config.subscription()::unlessDeleted)
                        .toList();
        List<Long> found = offsets.stream().map(each -> caller.await(each).orElse(0L)).toList();
        for (int i = 0; i < partitions.size(); i++) {
            TopicPartition partition = partitions.get(i);
            positions.put(partition, found.get(i));
            PartitionReader reader =
                    new PartitionReader(
                            partition, found.get(i), config, caller, fetchBuffer, readerCounts);
            readers.put(partition, reader);
            onLoop(reader::countAtBroker);
        }
        List<PartitionReader> opened = partitions.stream().map(readers::get).toList();
        onLoop(() -> opened.forEach(PartitionReader::read));
    }

    private void lookForPartitions() {
        long nowNanos = caller.clock().getAsLong();
        if (config.partitions().isEmpty()
                && (membership == null || config.subscription().isPattern())
                && lookup.isDone()
                && nowNanos - lookedNanos > config.partitionRefresh().toNanos()) {
            lookedNanos = nowNanos;
            lookup =
                    config.subscription()
                            .partitionCounts(caller)
                            .thenAccept(
                                    counts -> fetchBuffer.put(new ConsumerEvent.Topics(counts)));
        }
    }

    private List<ConsumedRecord> await(long untilNanos, int most) {
        while (true) {
            if (current != null) {
                List<ConsumedRecord> records = takeFrom(current, most);
                if (!records.isEmpty()) {
                    return records;
                }
                continue;
            }
            ConsumerEvent event = next(untilNanos);
            if (event == null || event instanceof ConsumerEvent.Wakeup) {
                return List.of();
            }
            handle(event);
        }
    }

    private void handle(ConsumerEvent event) {
        switch (event) {
            case ConsumerEvent.Records records when isOpen(records.reader()) -> current = records;
            case ConsumerEvent.Records _ -> readMore();
            case ConsumerEvent.Topics topics ->
                    follow(topics.partitionCounts(), startOffsets::ofAdded);
            case ConsumerEvent.Trouble(var reader, var problem) -> {
                if (isOpen(reader) && config.subscription().tolerates(problem)) {
                    missing.add(reader);
                } else if (isOpen(reader)) {
                    onLoop(reader::resume);
                    throw problem;
                }
            }
            case ConsumerEvent.Assignment assignment -> assign(assignment.partitions());
            case ConsumerEvent.MembershipLost _ -> lose();
            case ConsumerEvent.GroupTrouble trouble -> throw trouble.problem();
            case ConsumerEvent.Wakeup _ -> {} // The caller ends the poll.
        }
    }

    private @Nullable ConsumerEvent next(long untilNanos) {
        if (closed) {
            throw closedException();
        }
        try {
            return fetchBuffer.take(Math.max(0, untilNanos - caller.clock().getAsLong()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT, "interrupted while waiting for records");
        }
    }

    private List<ConsumedRecord> takeFrom(ConsumerEvent.Records event, int most) {
        List<FetchedRecord> entries = event.response().entries();
        TopicPartition partition = event.reader().partition();
        int end = Math.min(entries.size(), usedOfCurrent + most);
        List<ConsumedRecord> records = new ArrayList<>(end - usedOfCurrent);
        for (FetchedRecord entry : entries.subList(usedOfCurrent, end)) {
            records.add(ConsumedRecord.of(partition, entry));
        }
        usedOfCurrent = end;
        if (end < entries.size()) {
            positions.put(partition, records.get(records.size() - 1).offset() + 1);
        } else {
            positions.put(partition, event.response().nextOffset());
            current = null;
            usedOfCurrent = 0;
            onLoop(event.reader()::used);
            readMore();
        }
        return records;
    }

    private boolean isOpen(PartitionReader reader) {
        return readers.get(reader.partition()) == reader;
    }

    /**
     * Gives up the partitions that are no longer assigned, and only then begins with the new ones.
     */
    private void assign(List<TopicPartition> assigned) {
        Set<TopicPartition> revoked = new TreeSet<>(readers.keySet());
        revoked.removeAll(assigned);
        if (!revoked.isEmpty()) {
            listener.revoked(revoked);
            commitRevoked(revoked);
            stopReading(revoked);
        }
        List<TopicPartition> added =
                assigned.stream().filter(each -> !readers.containsKey(each)).toList();
        open(added, startOffsets::of);
        onLoop(() -> Objects.requireNonNull(membership).owns(assigned));
        if (!added.isEmpty()) {
            listener.assigned(Set.copyOf(added));
        }
    }

    private void commitRevoked(Set<TopicPartition> revoked) {
        Map<TopicPartition, Long> places = uncommitted();
        places.keySet().retainAll(revoked);
        try {
            caller.await(commitBehindOthers(places));
        } catch (MlogException failure) {
            LOG.warn(
                    "could not commit offsets for the revoked partitions {}; their next owner will read the uncommitted records again: {}",
                    revoked,
                    failure.reason());
        }
    }

    private void lose() {
        Set<TopicPartition> lost = new TreeSet<>(readers.keySet());
        stopReading(lost);
        if (!lost.isEmpty()) {
            listener.lost(lost);
        }
    }

    private void stopReading(Set<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            PartitionReader reader = readers.remove(partition);
            if (reader != null) {
                onLoop(reader::stop);
                missing.remove(reader);
                if (current != null && current.reader() == reader) {
                    current = null;
                    usedOfCurrent = 0;
                }
            }
            positions.remove(partition);
            committed.remove(partition);
        }
        readMore();
    }

    private void readMore() {
        onLoop(fetchBuffer::resumeReaders);
    }

    private void onLoop(Runnable task) {
        try {
            caller.loop().execute(task);
        } catch (RejectedExecutionException e) {
            throw closedException();
        }
    }

    private <T> T alone(Supplier<T> action) {
        if (!user.tryLock()) {
            throw new IllegalStateException("another thread is using this consumer");
        }
        try {
            if (closed) {
                throw closedException();
            }
            return action.get();
        } finally {
            user.unlock();
        }
    }

    private static IllegalStateException noId() {
        return new IllegalStateException(
                "a consumer without an ID cannot commit offsets: set id or group");
    }

    private static MlogException closedException() {
        return new MlogException(ErrorCode.NOT_READY, "this consumer was closed");
    }
}
