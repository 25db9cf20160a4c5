package io.mlog.rest;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListOffsets;
import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpSender;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** The routes that read records: a page, a stream of events, and one value. Blocks; any thread. */
final class ConsumeRoutes {
    static final long DEFAULT_LIMIT = 100;

    /** A page ends with the record that exceeds this size. */
    static final int PAGE_BYTES = 3 << 19;

    /** Longer than the request timeout: the first step reports an unavailable partition. */
    private static final Duration FIRST_PATIENCE = Duration.ofMinutes(1);

    private final Clients clients;
    private final RestMemory memory;
    private final EndWatchers watchers;
    private final Executor threads;
    private final AtomicInteger followers = new AtomicInteger();

    ConsumeRoutes(Clients clients, RestMemory memory, EndWatchers watchers, Executor threads) {
        this.clients = clients;
        this.memory = memory;
        this.watchers = watchers;
        this.threads = threads;
    }

    Response consume(Http.Request request, Query query) {
        ReadOptions options =
                ReadOptions.of(
                        query,
                        Optional.ofNullable(request.headers().get("last-event-id")),
                        Instant.now());
        boolean follows =
                request.headers()
                        .getOrDefault("accept", "")
                        .toLowerCase(Locale.ROOT)
                        .contains(EventStream.CONTENT_TYPE);
        return follows ? follow(request.client(), options) : page(request.client(), options);
    }

    private Response page(HttpSender caller, ReadOptions options) {
        long deadlineNanos = System.nanoTime() + options.maxWait().toNanos();
        RecordLines out = new RecordLines(false, PAGE_BYTES, options.limit().orElse(DEFAULT_LIMIT));
        TopicReader reader = begin(caller, options, out);
        if (out.records() == 0 && deadlineNanos - System.nanoTime() > 0) {
            follower(caller, reader).awaitRecords(out, deadlineNanos);
        }
        return new Response(
                200,
                "application/x-ndjson",
                Map.of(
                        "Mlog-Next",
                        reader.cursor().text(),
                        "Mlog-Caught-Up",
                        String.valueOf(reader.isCaughtUp())),
                out.bytes(),
                Optional.empty());
    }

    /** The first step precedes the response, so that its errors have an HTTP status. */
    private Response follow(HttpSender caller, ReadOptions options) {
        long limit = options.limit().orElse(Long.MAX_VALUE);
        RecordLines out = new RecordLines(true, memory.chunkBytes(Integer.MAX_VALUE), limit);
        out.write("retry: 1000\n\n");
        TopicReader reader = begin(caller, options, out);
        if (out.records() == 0) {
            out.write(EventStream.position(reader.cursor()));
        }
        EventStream stream =
                new EventStream(
                        follower(caller, reader),
                        threads,
                        () -> memory.chunkBytes(followers.get()),
                        limit - out.records());
        // Without this header nginx holds events back until its buffer is full.
        return new Response(
                200,
                EventStream.CONTENT_TYPE,
                Map.of("x-accel-buffering", "no"),
                out.bytes(),
                Optional.of(stream));
    }

    private TopicReader begin(HttpSender caller, ReadOptions options, RecordLines out) {
        RestMemory.awaitRoomForRecords(caller);
        return clients.forRequest(
                caller,
                session -> {
                    TopicLayout topic =
                            TopicLayout.of(session.reader().describeTopic(options.topic()));
                    Cursor cursor = new StartCursor(session, memory, topic, options).find();
                    TopicReader reader = new TopicReader(memory, topic, cursor, options.filter());
                    reader.step(session, out, FIRST_PATIENCE);
                    return reader;
                });
    }

    private Follower follower(HttpSender caller, TopicReader reader) {
        Subscription subscription = new Subscription(watchers, memory, threads, caller.principal());
        followers.incrementAndGet();
        var _ =
                caller.finished()
                        .thenRun(() -> {
                            followers.decrementAndGet();
                            subscription.close();
                        });
        subscription.cover(reader);
        return new Follower(clients, caller, reader, subscription);
    }

    Response value(Http.Request request, Query query) {
        TopicPartition partition =
                new TopicPartition(query.variable("topic"), query.partition().orElseThrow());
        long offset = query.number("offset", 0, Long.MAX_VALUE).orElseThrow();
        RestMemory.awaitRoomForRecords(request.client());
        Bytes value =
                clients.forRequest(
                                request.client(), session -> recordAt(session, partition, offset))
                        .value();
        return new Response(
                value == null ? 204 : 200,
                "application/octet-stream",
                Map.of(),
                value == null
                        ? ByteBuffer.allocate(0)
                        : ByteBuffer.wrap(value.array(), value.offset(), value.length()),
                Optional.empty());
    }

    private FetchedRecord recordAt(Clients.Session session, TopicPartition partition, long offset) {
        TopicLayout topic = TopicLayout.of(session.reader().describeTopic(partition.topic()));
        topic.checkPartition(partition.partition());
        long end =
                Problem.await(
                                session.reader()
                                        .records()
                                        .listOffset(partition, new ListOffsets.At.Latest()))
                        .orElseThrow();
        FetchBatch.Response fetched =
                memory.forRead(
                        session.caller(),
                        topic.maxBatchBytes(),
                        _ ->
                                session.fetching(client ->
                                        TopicReader.fetch(
                                                client, partition, Math.min(offset, end), 1, 1)));
        return fetched.entries().stream()
                .filter(record -> record.offset() == offset)
                .findFirst()
                .orElseThrow(() ->
                        new Problem(
                                404,
                                ErrorCode.RESOURCE_NOT_FOUND,
                                "%s has no committed record at offset %d; its end offset is %d"
                                        .formatted(partition, offset, end)));
    }
}
