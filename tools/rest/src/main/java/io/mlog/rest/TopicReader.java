package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import io.mlog.services.memory.MemoryQueue;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reads a topic from a cursor, in steps. The cursor moves only past records that were added to the
 * output or did not match, so an error never causes a gap. Owned by one thread at a time.
 *
 * <p>A step first asks the leaders for their ends. That request waits for elections and for the
 * caller's quota while the step holds no memory for records.
 */
final class TopicReader {
    /** A step that finds few matches ends after this time, so that other readers get the memory. */
    private static final Duration MAX_SCAN = Duration.ofSeconds(2);

    /** The size of a fetch, unless the step reads more records than a default page has. */
    private static final int SMALL_FETCH_BYTES = 128 << 10;

    /** Fetched records are on the heap this many times, and the output twice. */
    private static final int RECORD_COPIES = 4;

    private final RestMemory memory;
    private final Cursor cursor;
    private final RecordFilter filter;
    private final boolean hasConditions;

    /** The cursor's indexes that may have unread records. */
    private final BitSet behind = new BitSet();

    private final Map<Integer, CompletableFuture<OptionalLong>> pendingEnds = new HashMap<>();
    private TopicLayout topic;

    /** One request to the leader of a partition, for up to {@code count} records. */
    private record Turn(
            int index,
            long end,
            long count,
            int fetchBytes,
            RecordLines out,
            MemoryQueue.Lease lease,
            long deadlineNanos) {
        int maxBytes() {
            return Math.min(fetchBytes, out.bytesLeft());
        }
    }

    TopicReader(RestMemory memory, TopicLayout topic, Cursor cursor, RecordFilter filter) {
        this.memory = memory;
        this.topic = topic;
        this.cursor = cursor;
        this.filter = filter;
        this.hasConditions = !filter.decoding().equals(RecordFilter.ALL.decoding());
        behind.set(0, cursor.size());
    }

    Cursor cursor() {
        return cursor;
    }

    TopicPartition partition(int index) {
        return new TopicPartition(topic.name(), cursor.partition(index));
    }

    boolean isCaughtUp() {
        return behind.isEmpty();
    }

    /** The ends of these indexes have moved. */
    void moved(BitSet indexes) {
        behind.or(indexes);
        // An end that was requested before the move may not include it.
        indexes.stream().forEach(index -> pendingEnds.remove(index));
    }

    /** Checks that the topic still exists, finds new partitions, and reads all in the next step. */
    void refresh(AdminClient admin) {
        topic = TopicLayout.of(admin.describeTopic(topic.name()));
        topic.checkId(cursor.topicId());
        if (cursor.only().isEmpty()) {
            cursor.growTo(topic.cursorSize());
        }
        behind.set(0, cursor.size());
    }

    /**
     * Adds records until the output is full or the ends are reached.
     *
     * @param patience how long to wait for a leader before reading the other partitions without it
     */
    void step(Clients.Session session, RecordLines out, Duration patience) {
        Map<Integer, Long> ends = ends(session.reader(), patience);
        if (ends.isEmpty()) {
            return;
        }
        // One partition is fetched even at its end, which checks the permission and the topic ID.
        int checked = ends.keySet().iterator().next();
        for (int index : List.copyOf(ends.keySet())) {
            if (index != checked && ends.remove(index, cursor.offset(index))) {
                behind.clear(index);
            }
        }
        // The leader reads and verifies a whole batch for each fetch of a part of it.
        // A third of the output is left for the names and escapes of JSON.
        int fetchBytes =
                Math.max(SMALL_FETCH_BYTES, isBulk(ends, out) ? out.bytesLeft() / 3 * 2 : 0);
        memory.forRead(
                session.caller(),
                topic.maxBatchBytes(),
                (long) RECORD_COPIES * fetchBytes,
                lease -> {
                    // Responses may have piled up during the wait for the lease.
                    RestMemory.awaitRoomForRecords(session.caller());
                    readInTurns(session, ends, fetchBytes, out, lease);
                    return out;
                });
    }

    private boolean isBulk(Map<Integer, Long> ends, RecordLines out) {
        long unread = 0;
        for (var end : ends.entrySet()) {
            unread += end.getValue() - cursor.offset(end.getKey());
        }
        return !hasConditions && Math.min(unread, out.recordsLeft()) > ConsumeRoutes.DEFAULT_LIMIT;
    }

    private Map<Integer, Long> ends(AdminClient admin, Duration patience) {
        behind.stream()
                .forEach(index ->
                        pendingEnds.computeIfAbsent(
                                index,
                                _ ->
                                        admin.records()
                                                .listOffset(
                                                        partition(index),
                                                        new ListOffsets.At.Latest())));
        Problem.await(
                CompletableFuture.allOf(pendingEnds.values().toArray(CompletableFuture<?>[]::new))
                        .exceptionally(_ -> null)
                        .completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS));
        Map<Integer, Long> ends = new HashMap<>();
        for (var pending : Map.copyOf(pendingEnds).entrySet()) {
            if (pending.getValue().isDone()) {
                pendingEnds.remove(pending.getKey());
                ends.put(pending.getKey(), Problem.await(pending.getValue()).orElseThrow());
            }
        }
        return ends;
    }

    private void readInTurns(
            Clients.Session session,
            Map<Integer, Long> ends,
            int fetchBytes,
            RecordLines out,
            MemoryQueue.Lease lease) {
        long deadlineNanos = System.nanoTime() + MAX_SCAN.toNanos();
        while (!ends.isEmpty() && !out.isFull() && System.nanoTime() - deadlineNanos < 0) {
            int index = cursor.nextTurn();
            Long end = ends.get(index);
            if (end == null) {
                continue;
            }
            long count =
                    hasConditions
                            ? out.recordsLeft()
                            : Math.ceilDiv(out.recordsLeft(), ends.size());
            Turn turn = new Turn(index, end, count, fetchBytes, out, lease, deadlineNanos);
            if (session.fetching(
                    client -> hasConditions ? search(client, turn) : copy(session, client, turn))) {
                ends.remove(index);
                behind.clear(index);
            }
            if (fetchBytes > SMALL_FETCH_BYTES && out.bytesLeft() < fetchBytes) {
                return; // The next page begins with a whole batch.
            }
        }
    }

    /** Adds the records of one fetch, and returns whether the partition's end is reached. */
    private boolean copy(Clients.Session session, AdminClient client, Turn turn) {
        long before = cursor.offset(turn.index);
        FetchBatch.Response fetched =
                fetch(
                        client,
                        partition(turn.index),
                        before,
                        Math.clamp(
                                turn.count,
                                1,
                                Math.max(1, turn.maxBytes() / RecordLines.LINE_BYTES)),
                        turn.maxBytes());
        fetched.topicId().ifPresent(topic::checkId);
        long recordBytes = sizeBytes(fetched);
        turn.lease.grow(2L * turn.out.sizeBytes() + RECORD_COPIES * recordBytes);
        turn.out.expect(fetched.entries().size(), recordBytes);
        Decoding.Sink sink =
                (i, decoded) -> {
                    add(turn, fetched.entries().get(i), decoded);
                    return !turn.out.isFull()
                            && (!filter.decode() || System.nanoTime() - turn.deadlineNanos < 0);
                };
        if (!new Decoding(session, topic.name(), fetched.entries(), sink).run(filter.decode())) {
            return false;
        }
        cursor.moveTo(turn.index, fetched.nextOffset());
        return fetched.nextOffset() >= turn.end || fetched.nextOffset() == before;
    }

    /** Adds the matches that the leader finds in one step, and returns the same. */
    private boolean search(AdminClient client, Turn turn) {
        FilteredFetch.Found found =
                new FilteredFetch(
                                client,
                                topic,
                                cursor.partition(turn.index),
                                cursor.offset(turn.index),
                                turn.end)
                        .run(filter, Math.clamp(turn.count, 1, Search.MAX_COUNT), turn.maxBytes());
        turn.lease.grow(2L * turn.out.sizeBytes() + RECORD_COPIES * found.sizeBytes());
        for (Search.Match match : found.matches()) {
            if (turn.out.isFull()) {
                return false;
            }
            add(turn, match.record(), match.decoded().orElse(DecodedRecord.NONE));
        }
        cursor.moveTo(turn.index, found.nextOffset());
        return found.reachedEnd();
    }

    /** Fetches without waiting, and explains the errors that an HTTP client can act on. */
    static FetchBatch.Response fetch(
            AdminClient admin, TopicPartition partition, long offset, int maxCount, int maxBytes) {
        try {
            return Problem.await(
                    admin.records().fetch(partition, offset, maxCount, maxBytes, Duration.ZERO));
        } catch (Problem problem) {
            if (problem.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                throw problem.with("partition", partition.partition()).with("offset", offset);
            }
            throw problem;
        }
    }

    private void add(Turn turn, FetchedRecord record, DecodedRecord decoded) {
        cursor.moveTo(turn.index, record.offset() + 1);
        turn.out.add(cursor.partition(turn.index), record, decoded, cursor);
        if (filter.decode()) {
            turn.lease.grow(2L * turn.out.sizeBytes());
        }
    }

    static long sizeBytes(FetchBatch.Response fetched) {
        long bytes = 0;
        for (FetchedRecord record : fetched.entries()) {
            bytes += new NewRecord(record.key(), record.value(), record.headers()).sizeBytes();
        }
        return bytes;
    }
}
