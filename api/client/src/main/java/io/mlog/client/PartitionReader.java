package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.ListOffsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one partition ahead of the consumer: one request at a time, and at most {@value #MAX_AHEAD}
 * responses that polls have not used up. Owned by the event loop.
 *
 * <p>Records that retention has deleted before they were read are skipped, with a warning in the
 * log; a topic that was deleted and made anew meanwhile is read from its beginning. Any other error
 * is passed to the poll, and nothing more is read until {@link #resume}.
 */
final class PartitionReader implements IdleReaders.Reader {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);
    private static final int MAX_AHEAD = 2;
    private static final long MAX_PAUSE_MS = 10;

    /**
     * By default, a broker stops reading a connection with 256 pending requests, which would block
     * heartbeats and commits. A consumer with more partitions than this at one broker lets no fetch
     * wait there. It waits with {@link IdleReaders}, or else between its fetches.
     */
    private static final int MAX_PENDING_FETCHES = 200;

    /** Limits polling to 500 fetches per second and broker while all partitions are idle. */
    private static final long IDLE_PAUSE_MS_PER_READER = 2;

    private final TopicPartition partition;
    private final ConsumerConfig config;
    private final ClusterCaller caller;
    private final FetchBuffer fetchBuffer;
    private final ReaderCounts readerCounts;
    private @Nullable TopicId topicId;
    private long nextOffset;
    private boolean asking;
    private long askedNanos;
    private boolean paused;
    private boolean stopped;
    private int ahead;
    private long idlePauseMs = Integer.MAX_VALUE;

    /** Whether the last response left nothing to read. */
    private boolean caughtUp;

    /** Whether the last fetch followed a {@link #wake}. */
    private boolean woken;

    private @Nullable IdleReaders waitsWith;

    PartitionReader(
            TopicPartition partition,
            long startOffset,
            ConsumerConfig config,
            ClusterCaller caller,
            FetchBuffer fetchBuffer,
            ReaderCounts readerCounts) {
        this.partition = partition;
        this.nextOffset = startOffset;
        this.config = config;
        this.caller = caller;
        this.fetchBuffer = fetchBuffer;
        this.readerCounts = readerCounts;
    }

    /** The partition; any thread. */
    TopicPartition partition() {
        return partition;
    }

    /** Counts this reader at its current broker, and returns how many readers may be there. */
    int countAtBroker() {
        Optional<HostPort> broker = broker();
        readerCounts.put(this, broker);
        return readerCounts.at(broker);
    }

    private Optional<HostPort> broker() {
        return config.allowFollower()
                ? caller.nodes().replica(partition)
                : caller.nodes().leader(partition);
    }

    /** Sends the next request if one is needed. */
    void read() {
        if (stopped || asking || paused || ahead >= MAX_AHEAD) {
            return;
        }
        waitsWith = caughtUp ? sharedWait() : null;
        if (waitsWith != null) {
            asking = true;
            waitsWith.add(partition, nextOffset, this);
            return;
        }
        if (!fetchBuffer.hasRoom()) {
            fetchBuffer.awaitRoom(this);
            return;
        }
        asking = true;
        caughtUp = false;
        askedNanos = caller.clock().getAsLong();
        int maxWaitMs = hasManyNeighbors() ? 0 : Math.toIntExact(config.maxWait().toMillis());
        FetchBatch.Request request =
                new FetchBatch.Request(
                        partition.topic(),
                        partition.partition(),
                        nextOffset,
                        config.fetchMaxRecords(),
                        config.fetchMaxBytes(),
                        maxWaitMs,
                        config.allowFollower(),
                        config.uncommitted());
        Deadline deadline =
                Deadline.in(
                        maxWaitMs + config.connection().requestTimeout().toMillis(),
                        caller.clock());
        CompletableFuture<FetchBatch.Response> response =
                config.allowFollower()
                        ? caller.replica(partition, request, deadline)
                        : caller.leader(partition, request, deadline);
        response.whenComplete(loudly(this::answered));
    }

    /** Null if this reader's own fetches wait, or poll. */
    private @Nullable IdleReaders sharedWait() {
        return broker().filter(at -> hasManyNeighbors())
                .map(at -> caller.idleReadersAt(at, config.allowFollower(), config.uncommitted()))
                .filter(IdleReaders::canWait)
                .orElse(null);
    }

    @Override
    public void wake() {
        waitsWith = null;
        asking = false;
        caughtUp = false;
        woken = true;
        read();
    }

    /** Polls have used up a response. */
    void used() {
        ahead--;
        read();
    }

    /** The error was reported: continues to read. */
    void resume() {
        paused = false;
        read();
    }

    /** Stops reading; an answer under way is dropped. */
    void stop() {
        stopped = true;
        readerCounts.remove(this);
        if (waitsWith != null) {
            waitsWith.remove(partition, this);
        }
    }

    private void answered(FetchBatch.@Nullable Response response, @Nullable Throwable failure) {
        asking = false;
        if (stopped) {
            return;
        }
        if (response != null && isOfAnotherTopic(response)) {
            beginAnew();
            return;
        }
        if (response != null && response.nextOffset() > nextOffset) {
            nextOffset = response.nextOffset();
            caughtUp = response.highWatermark() >= 0 && nextOffset >= response.highWatermark();
            woken = false;
            ahead++;
            idlePauseMs = MAX_PAUSE_MS;
            fetchBuffer.put(ConsumerEvent.Records.of(this, response));
            read();
            return;
        }
        if (response != null) {
            readSoon();
            return;
        }
        MlogException problem = problem(failure);
        if (problem.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            skipDeleted(problem);
        } else {
            tell(problem);
        }
    }

    /** The same name, and offsets that have nothing to do with those before. */
    private boolean isOfAnotherTopic(FetchBatch.Response response) {
        TopicId before = topicId;
        topicId = response.topicId().orElse(before);
        return before != null && !before.equals(topicId);
    }

    /** Pauses between requests when a broker answers without records and without waiting. */
    private void readSoon() {
        long waitedMs = (caller.clock().getAsLong() - askedNanos) / 1_000_000;
        long pauseMs = Math.min(MAX_PAUSE_MS, config.maxWait().toMillis() - waitedMs);
        caughtUp = true;
        if (sharedWait() != null) {
            pauseMs = woken ? MAX_PAUSE_MS : 0;
        } else if (hasManyNeighbors()) {
            idlePauseMs = Math.min(2 * idlePauseMs, IDLE_PAUSE_MS_PER_READER * countAtBroker());
            pauseMs = idlePauseMs;
        }
        woken = false;
        if (pauseMs <= 0) {
            read();
            return;
        }
        asking = true;
        caller.loop()
                .schedule(
                        () -> {
                            asking = false;
                            read();
                        },
                        pauseMs,
                        TimeUnit.MILLISECONDS);
    }

    private boolean hasManyNeighbors() {
        return countAtBroker() > MAX_PENDING_FETCHES;
    }

    private void skipDeleted(MlogException problem) {
        asking = true;
        caller.leader(
                        partition,
                        new ListOffsets.Request(
                                partition.topic(),
                                partition.partition(),
                                new ListOffsets.At.Earliest(),
                                false),
                        caller.requestDeadline())
                .whenComplete(
                        loudly((found, failure) -> {
                            asking = false;
                            if (failure != null) {
                                tell(problem(failure));
                            } else if (found.offset().orElse(0) > nextOffset) {
                                long start = found.offset().orElseThrow();
                                LOG.warn(
                                        "{}: offsets {} to {} were deleted before they were read; continuing at offset {}",
                                        partition,
                                        nextOffset,
                                        start - 1,
                                        start);
                                nextOffset = start;
                                read();
                            } else {
                                beginAnewOrTell(found.offset().orElse(0), problem);
                            }
                        }));
    }

    /** The log ends before the next offset: either records were lost, or it is another topic. */
    private void beginAnewOrTell(long start, MlogException problem) {
        asking = true;
        caller.leader(
                        partition,
                        new FetchBatch.Request(
                                partition.topic(), partition.partition(), start, 1, 1, 0, false),
                        caller.requestDeadline())
                .whenComplete(
                        loudly((first, failure) -> {
                            asking = false;
                            if (first != null && isOfAnotherTopic(first)) {
                                beginAnew();
                            } else {
                                tell(problem);
                            }
                        }));
    }

    private void beginAnew() {
        LOG.warn(
                "the topic of {} was deleted and recreated; reading from the beginning instead of offset {}",
                partition,
                nextOffset);
        nextOffset = 0;
        read();
    }

    /** Passes an internal error on like any other error. */
    private <T> BiConsumer<T, Throwable> loudly(BiConsumer<T, @Nullable Throwable> action) {
        return SafeCallbacks.callback(
                action,
                bug -> {
                    LOG.error("internal error while reading {}", partition, bug);
                    tell(problem(bug));
                });
    }

    private void tell(MlogException problem) {
        paused = true;
        fetchBuffer.put(new ConsumerEvent.Trouble(this, problem));
    }

    private static MlogException problem(@Nullable Throwable failure) {
        return failure != null && MlogException.causeOf(failure) instanceof MlogException refusal
                ? refusal
                : new MlogException(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "internal client error while reading: " + failure);
    }
}
