package io.mlog.links.copy;

import io.mlog.core.links.CopyRules;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.LinkedTopic.StopCause;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.links.copy.LeaderConnection.Fetched;
import io.mlog.links.copy.LeaderConnection.Offset;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.partitions.LinkPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Copies partitions over one connection. Each round compares the new and the failed partitions with
 * the source, sends one fetch request, and appends its response. Owned by the fetcher's thread.
 */
final class FetchRounds {
    private static final int MAX_WAIT_MS = 500;
    private static final int SHORT_WAIT_MS = 20;
    private static final int WATCH_INTERVAL_MS = 2_000;
    private static final int FIRST_FETCH_BYTES = 256 << 10;
    private static final int SLOW_FETCH_MS = 2_000;
    private static final int PARTITION_HEADER_BYTES = 128;
    private static final long ALL_WINDOWS_BYTES = 64 << 20;
    private static final int CORRUPTION_RETRIES = 3;

    private final LinkCopy link;
    private final LeaderConnection connection;
    private final int bufferBytes;

    /** Served partitions move to the end, which is fair even if the source grants no session. */
    private final Map<CopiedPartition, FetchCursor> cursors = new LinkedHashMap<>();

    private final List<LinkStep> stops = new ArrayList<>();

    /** Grows while responses are quick, so that a slow network does not make every one time out. */
    private int fetchBytes = FIRST_FETCH_BYTES;

    private long ticket;
    private long watchAtMs = Long.MIN_VALUE;

    FetchRounds(LinkCopy link, LeaderConnection connection, int bufferBytes) {
        this.link = link;
        this.connection = connection;
        this.bufferBytes = bufferBytes;
    }

    /**
     * Runs one round, and returns the delay before the next one.
     *
     * @param assigned the source's leader epoch of each partition
     */
    long run(Map<CopiedPartition, Integer> assigned) {
        follow(assigned);
        long nowMs = link.nowMs();
        LinksImage links = link.links();
        long windowBytes =
                Math.max(FIRST_FETCH_BYTES, ALL_WINDOWS_BYTES / Math.max(1, cursors.size()));
        long throttledMs = link.delayMs(ticket);
        List<FetchCursor> ready = new ArrayList<>();
        List<FetchCursor> watched = new ArrayList<>();
        int waitMs = MAX_WAIT_MS;
        for (FetchCursor cursor : cursors.values()) {
            if (!mayCopy(cursor, links, nowMs) || throttledMs > 0) {
                watched.add(cursor);
            } else if (cursor.awaitsCommit(windowBytes)) {
                waitMs = SHORT_WAIT_MS;
            } else if (cursor.isDue(nowMs)) {
                ready.add(cursor);
            }
        }
        if (!watched.isEmpty() && nowMs >= watchAtMs) {
            watchAtMs = nowMs + WATCH_INTERVAL_MS;
            watch(watched);
        }
        compare(ready.stream().filter(cursor -> !cursor.isCompared()).toList());
        ready.removeIf(cursor -> !cursor.isCompared());
        endStep();
        List<FetchCursor> slow = ready.stream().filter(each -> each.aloneBytes() > 0).toList();
        ready.removeIf(cursor -> cursor.aloneBytes() > 0);
        if (!slow.isEmpty()) {
            fetchAlone(slow.getFirst());
            if (!ready.isEmpty()) {
                fetch(ready, SHORT_WAIT_MS);
            }
            return 0;
        }
        if (ready.isEmpty()) {
            return throttledMs > 0 ? Math.min(throttledMs, waitMs) : waitMs / 2;
        }
        // A round costs time for every partition, so a copy that keeps up lets records accumulate.
        return fetch(ready, waitMs)
                ? 0
                : Math.min(MAX_WAIT_MS, 5 + cursors.size() / 25) - (link.nowMs() - nowMs);
    }

    private void follow(Map<CopiedPartition, Integer> assigned) {
        cursors.keySet().retainAll(assigned.keySet());
        assigned.forEach((partition, sourceEpoch) -> {
            Optional<LinkPosition> position = partition.local().linked().position();
            FetchCursor cursor = cursors.get(partition);
            if (position.isEmpty()) {
                cursors.remove(partition);
            } else if (cursor == null || !cursor.continuesAt(position.get(), sourceEpoch)) {
                cursors.put(partition, new FetchCursor(partition, sourceEpoch, position.get()));
            }
        });
    }

    private static boolean mayCopy(FetchCursor cursor, LinksImage links, long nowMs) {
        LinkPosition position = cursor.position();
        if (!position.copying() || !cursor.partition().isWanted(links)) {
            cursor.partition().rest(nowMs);
        } else if (!position.enoughReplicas()) {
            cursor.partition()
                    .failed(
                            "fewer than min.insync.replicas replicas are in sync in this cluster: start the offline brokers",
                            nowMs);
        } else if (position.leaderEpoch() <= cursor.sourceEpoch()) {
            cursor.partition()
                    .failed(
                            "the controller has not yet raised the leader epoch above the source's epoch "
                                    + cursor.sourceEpoch(),
                            nowMs);
        } else {
            return true;
        }
        return false;
    }

    /** Keeps the lag of partitions current while they are not fetched. */
    private void watch(List<FetchCursor> watched) {
        var ends = connection.offsets(watched, ListOffsetsRequest.LATEST_TIMESTAMP);
        var same =
                connection.sameTopics(
                        watched.stream().map(FetchCursor::name), link.sourceClusterId());
        for (FetchCursor cursor : watched) {
            Offset end = ends.apply(cursor);
            if (end.error() == Errors.NONE && same.test(cursor)) {
                cursor.partition()
                        .sawSourceEnd(end.value().offset(), cursor.fetchOffset(), link.nowMs());
            }
        }
    }

    private void compare(List<FetchCursor> unchecked) {
        if (unchecked.isEmpty()) {
            return;
        }
        // The source forgets epochs when its log start moves, so the start is read after them.
        var epochEnds =
                connection.epochEnds(
                        unchecked,
                        cursor ->
                                Math.clamp(cursor.position().lastEpoch(), 0, cursor.sourceEpoch()));
        var starts = connection.offsets(unchecked, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var ends = connection.offsets(unchecked, ListOffsetsRequest.LATEST_TIMESTAMP);
        var same =
                connection.sameTopics(
                        unchecked.stream().map(FetchCursor::name), link.sourceClusterId());
        for (FetchCursor cursor : unchecked) {
            attempt(
                    cursor,
                    () -> {
                        OffsetAndEpoch epochEnd = valueOf(epochEnds.apply(cursor));
                        long start = valueOf(starts.apply(cursor)).offset();
                        long end = valueOf(ends.apply(cursor)).offset();
                        require(same.test(cursor) ? Errors.NONE : Errors.INCONSISTENT_TOPIC_ID);
                        cursor.sourceHas(start, end);
                        cursor.partition().sawSourceEnd(end, cursor.fetchOffset(), link.nowMs());
                        switch (CopyRules.compare(
                                cursor.localEnd(),
                                start,
                                new OffsetAndEpoch(end, cursor.sourceEpoch()),
                                epochEnd)) {
                            case AGREES, WITHOUT_EPOCHS ->
                                    cursor.compared(epochEnd.leaderEpoch() >= 0);
                            case DIVERGED -> throw CopyStopped.diverged(cursor, epochEnd);
                        }
                    });
        }
    }

    /** Returns whether the source has more records at hand. */
    private boolean fetch(List<FetchCursor> ready, int waitMs) {
        int roomBytes =
                Math.max(
                        bufferBytes / 2, bufferBytes - PARTITION_HEADER_BYTES * (ready.size() + 8));
        int maxBytes = (int) Math.min(Math.min(fetchBytes, roomBytes), link.requestBytes());
        long sentAtMs = link.nowMs();
        Optional<Fetched> fetched = connection.fetch(ready, maxBytes, waitMs);
        fetchBytes =
                Math.clamp(
                        link.nowMs() - sentAtMs < SLOW_FETCH_MS ? fetchBytes * 2L : fetchBytes / 2,
                        FIRST_FETCH_BYTES,
                        bufferBytes);
        if (fetched.isEmpty()) {
            endStep();
            return false;
        }
        List<FetchCursor> unserved = append(ready, fetched.get(), sentAtMs);
        if (fetched.get().bytes() <= maxBytes / 2) {
            unserved.forEach(FetchCursor::shrinkFetches);
        }
        return fetched.get().bytes() > 0
                && ready.stream().anyMatch(cursor -> cursor.isCompared() && cursor.isBehind());
    }

    /**
     * An empty response never shows that the source has no records at an offset: compaction and a
     * slow remote store look the same. Only a later batch or an {@link EmptyTail} lets the copy
     * skip offsets.
     */
    private void fetchAlone(FetchCursor cursor) {
        moveToEnd(cursor);
        EmptyTail tail = cursor.tail();
        if (tail != null) {
            examine(cursor, tail);
            return;
        }
        long sentAtMs = link.nowMs();
        int maxBytes = (int) Math.min(cursor.aloneBytes(), link.requestBytes());
        Optional<Fetched> fetched = connection.fetchAlone(cursor, maxBytes, MAX_WAIT_MS);
        if (fetched.isEmpty()) {
            endStep();
        } else if (append(List.of(cursor), fetched.get(), sentAtMs).isEmpty()) {
            cursor.growFetches(bufferBytes);
        } else if (!cursor.shrinkFetches() && !cursor.beginTail(link.nowMs())) {
            cursor.failed(
                    "the source returns no records at offset %d, although the partition ends at %d: check the source's remote store, or produce a record to the partition if compaction has removed its last records"
                            .formatted(cursor.fetchOffset(), cursor.sourceEnd()),
                    link.nowMs());
        }
    }

    private void examine(FetchCursor cursor, EmptyTail tail) {
        attempt(
                cursor,
                () -> {
                    EmptyTail.Finding found =
                            tail.step(connection, bytes -> ticket = link.charge(bytes));
                    if (found != EmptyTail.Finding.UNFINISHED) {
                        cursor.endTail();
                    }
                    if (found == EmptyTail.Finding.EMPTY) {
                        copy(cursor, MemoryRecords.EMPTY.buffer(), link.nowMs());
                    }
                });
        endStep();
    }

    private void moveToEnd(FetchCursor cursor) {
        cursors.remove(cursor.partition());
        cursors.put(cursor.partition(), cursor);
    }

    /** Returns the partitions that are behind the source, but have received nothing. */
    private List<FetchCursor> append(List<FetchCursor> requested, Fetched fetched, long sentAtMs) {
        ticket = fetched.bytes() > 0 ? link.charge(fetched.bytes()) : ticket;
        Predicate<FetchCursor> same =
                fetched.byName() && !fetched.partitions().isEmpty()
                        ? connection.sameTopics(
                                fetched.partitions().keySet().stream(), link.sourceClusterId())
                        : _ -> true;
        List<FetchCursor> unserved = new ArrayList<>();
        for (FetchCursor cursor : requested) {
            attempt(
                    cursor,
                    () -> {
                        var data = fetched.partitions().get(cursor.name());
                        ByteBuffer records =
                                data == null
                                        ? MemoryRecords.EMPTY.buffer()
                                        : recordsOf(cursor, data, same);
                        if (!cursor.partition().isWanted(link.links())) {
                            return;
                        }
                        if (records.hasRemaining() || !cursor.isBehind()) {
                            copy(cursor, records, sentAtMs);
                        } else {
                            cursor.partition()
                                    .sawSourceEnd(
                                            cursor.sourceEnd(), cursor.fetchOffset(), link.nowMs());
                        }
                        if (records.position() > 0) {
                            moveToEnd(cursor);
                        } else if (cursor.isBehind()) {
                            unserved.add(cursor);
                        }
                    });
        }
        endStep();
        return unserved;
    }

    private ByteBuffer recordsOf(
            FetchCursor cursor, FetchResponseData.PartitionData data, Predicate<FetchCursor> same)
            throws CopyStopped {
        require(Errors.forCode(data.errorCode()));
        require(same.test(cursor) ? Errors.NONE : Errors.INCONSISTENT_TOPIC_ID);
        if (FetchResponse.isDivergingEpoch(data)) {
            require(
                    CopyRules.isComparable(cursor.localEnd(), data.logStartOffset())
                            ? Errors.NONE
                            : Errors.OFFSET_OUT_OF_RANGE);
            throw CopyStopped.diverged(
                    cursor,
                    new OffsetAndEpoch(
                            data.divergingEpoch().endOffset(), data.divergingEpoch().epoch()));
        }
        // A broker that redirects to another replica returns no records, which is not a hole.
        require(
                FetchResponse.isPreferredReplica(data)
                        ? Errors.REPLICA_NOT_AVAILABLE
                        : Errors.NONE);
        cursor.sourceHas(data.logStartOffset(), data.highWatermark());
        return ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer().slice();
    }

    /** Without records, the source must be known to have none after the local log. */
    private void copy(FetchCursor cursor, ByteBuffer records, long sentAtMs) throws CopyStopped {
        CopiedPartition partition = cursor.partition();
        long nowMs = link.nowMs();

        partition.beginAppend(cursor.position().logEndOffset() <= cursor.sourceStart(), sentAtMs);
        BatchCopy copy =
                new BatchCopy(
                        cursor,
                        partition.lagMs(nowMs),
                        epoch ->
                                valueOf(
                                        connection
                                                .epochEnds(List.of(cursor), _ -> epoch)
                                                .apply(cursor)),
                        start -> link.readersArePast(partition, start, sentAtMs));
        if (records.hasRemaining()) {
            copy.append(records, connection.memory().room());
        } else {
            copy.skipToEnd();
        }
        cursor.succeeded();
        partition.sawSourceEnd(cursor.sourceEnd(), cursor.fetchOffset(), nowMs);
        partition.copied(sentAtMs, cursor.position().logEndOffset(), records.position());
    }

    private interface Step {
        void run() throws CopyStopped;
    }

    /** A failure affects only this partition. A stop that is not committed is found again. */
    private void attempt(FetchCursor cursor, Step step) {
        try {
            step.run();
        } catch (CopyStopped stop) {
            stops.add(stop.toStep(cursor));
            cursor.failed(stop.reason(), link.nowMs());
        } catch (MlogException e) {
            if (e.code() == ErrorCode.CORRUPT_MESSAGE && cursor.failures() >= CORRUPTION_RETRIES) {
                stops.add(
                        cursor.partition()
                                .stop(
                                        cursor.position(),
                                        StopCause.INVALID_RECORDS,
                                        cursor.position().logEndOffset(),
                                        e.reason()));
            }
            cursor.failed(e.reason(), link.nowMs());
        }
    }

    private void endStep() {
        connection.memory().releaseAll();
        link.submit(stops);
        stops.clear();
    }

    private OffsetAndEpoch valueOf(Offset offset) {
        require(offset.error());
        return offset.value();
    }

    private void require(Errors error) {
        if (error != Errors.NONE) {
            if (error.exception() instanceof RetriableException) {
                link.refreshSoon();
            }
            throw new MlogException(ErrorCode.BROKER_NOT_AVAILABLE, LinkCopy.explain(error));
        }
    }
}
