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
import io.mlog.services.memory.MemoryQueue;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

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

    private static final int FETCH_BYTES = 128 << 10;
    private static final int FETCH_RECORDS = 1000;

    private final RestMemory memory;
    private final Cursor cursor;
    private final RecordFilter filter;
    private final Predicate<FetchedRecord> matcher;

    /** The cursor's indexes that may have unread records. */
    private final BitSet behind = new BitSet();

    private final Map<Integer, CompletableFuture<OptionalLong>> pendingEnds = new HashMap<>();
    private TopicLayout topic;

    TopicReader(RestMemory memory, TopicLayout topic, Cursor cursor, RecordFilter filter) {
        this.memory = memory;
        this.topic = topic;
        this.cursor = cursor;
        this.filter = filter;
        this.matcher = filter.matcher();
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
        memory.forRead(
                session.caller(),
                topic.maxBatchBytes(),
                lease -> {
                    // Responses may have piled up during the wait for the lease.
                    RestMemory.awaitRoomForRecords(session.caller());
                    readInTurns(session, ends, out, lease);
                    return out;
                });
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
            RecordLines out,
            MemoryQueue.Lease lease) {
        long deadlineNanos = System.nanoTime() + MAX_SCAN.toNanos();
        while (!ends.isEmpty() && !out.isFull() && System.nanoTime() - deadlineNanos < 0) {
            int index = cursor.nextTurn();
            Long end = ends.get(index);
            if (end == null) {
                continue;
            }
            long before = cursor.offset(index);
            OptionalLong next =
                    session.fetching(client -> {
                        FetchBatch.Response fetched = fetch(client, index, out, ends.size());
                        lease.grow(2L * out.sizeBytes() + 4 * sizeBytes(fetched));
                        Decoding.Sink sink =
                                (i, decoded) -> {
                                    take(index, fetched.entries().get(i), decoded, out);
                                    if (!filter.decode() && filter.where().isEmpty()) {
                                        return !out.isFull();
                                    }
                                    lease.grow(2L * out.sizeBytes());
                                    return !out.isFull() && System.nanoTime() - deadlineNanos < 0;
                                };
                        return new Decoding(session, topic.name(), fetched.entries(), sink)
                                        .run(filter.decode())
                                ? OptionalLong.of(fetched.nextOffset())
                                : OptionalLong.empty();
                    });
            if (next.isPresent()) {
                cursor.moveTo(index, next.getAsLong());
                if (next.getAsLong() >= end || next.getAsLong() == before) {
                    ends.remove(index);
                    behind.clear(index);
                }
            }
        }
    }

    private FetchBatch.Response fetch(
            AdminClient admin, int index, RecordLines out, int partitions) {
        boolean scans = !filter.decoding().equals(RecordFilter.ALL.decoding());
        long count = scans ? FETCH_RECORDS : Math.ceilDiv(out.recordsLeft(), partitions);
        FetchBatch.Response fetched =
                fetch(
                        admin,
                        partition(index),
                        cursor.offset(index),
                        Math.clamp(count, 1, FETCH_RECORDS),
                        scans ? FETCH_BYTES : Math.min(FETCH_BYTES, out.bytesLeft()));
        fetched.topicId().ifPresent(topic::checkId);
        return fetched;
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

    private void take(int index, FetchedRecord record, DecodedRecord decoded, RecordLines out) {
        cursor.moveTo(index, record.offset() + 1);
        if (matcher.test(filter.compared(record, decoded))) {
            out.add(cursor.partition(index), record, decoded, cursor);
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
