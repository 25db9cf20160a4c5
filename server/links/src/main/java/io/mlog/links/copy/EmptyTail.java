package io.mlog.links.copy;

import io.mlog.links.copy.LeaderConnection.Offset;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.segment.FoundBatch;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Looks for evidence that compaction has removed all records after the copy's end. Kafka returns
 * nothing for such offsets, as it does when its remote store is slow.
 *
 * <p>There is evidence if the source finds no record that is newer than the copied ones, and if its
 * batches before the copy's end account for every byte of its log. Counting them reads the log
 * again, one fetch at a time. Owned by the fetcher's thread.
 */
final class EmptyTail {
    enum Finding {
        UNFINISHED,
        EMPTY,
        UNKNOWN
    }

    private static final int FETCH_BYTES = 1 << 20;

    private final FetchCursor cursor;
    private final long from;
    private final long end;
    private boolean begun;
    private long next;
    private long bytes;

    EmptyTail(FetchCursor cursor) {
        this.cursor = cursor;
        this.from = cursor.fetchOffset();
        this.end = cursor.sourceEnd();
        this.next = cursor.sourceStart();
    }

    /** Sends a few requests. */
    Finding step(LeaderConnection connection, LongConsumer fetchedBytes) {
        if (from != cursor.fetchOffset()
                || end != cursor.sourceEnd()
                || (!begun && mayHaveNewerRecord(connection))) {
            return Finding.UNKNOWN;
        }
        begun = true;
        if (next >= from) {
            return next == from ? compareSizes(connection) : Finding.UNKNOWN;
        }

        long before = next;
        connection
                .fetchAt(cursor, next, FETCH_BYTES)
                .ifPresent(fetched -> {
                    fetchedBytes.accept(fetched.bytes());
                    fetched.partitions().values().stream()
                            .flatMap(data -> Stream.ofNullable((MemoryRecords) data.records()))
                            .forEach(this::count);
                });
        // The source may have compacted the last copied records too.
        return next > before ? Finding.UNFINISHED : compareSizes(connection);
    }

    private Finding compareSizes(LeaderConnection connection) {
        // A log whose segments are all remote has no bytes on the broker either.
        if (bytes == 0) {
            Offset first = firstFrom(connection, 0);
            if (first.error() != Errors.NONE || first.value().offset() >= 0) {
                return Finding.UNKNOWN;
            }
        }
        return connection.logBytes(cursor).equals(OptionalLong.of(bytes))
                ? Finding.EMPTY
                : Finding.UNKNOWN;
    }

    private void count(MemoryRecords records) {
        for (var batch : records.batches()) {
            bytes += batch.sizeInBytes();
            next = batch.nextOffset();
        }
    }

    private boolean mayHaveNewerRecord(LeaderConnection connection) {
        PartitionLog log = cursor.partition().local().log();
        long newestMs =
                log.maxTimestampOffset(log.logStartOffset(), log.logEndOffset())
                        .map(FoundBatch::maxTimestampMs)
                        .orElse(-1L);
        Offset newer = firstFrom(connection, Math.max(0, newestMs + 1));
        return newer.error() != Errors.NONE || newer.value().offset() >= from;
    }

    private Offset firstFrom(LeaderConnection connection, long timestampMs) {
        return connection.offsets(List.of(cursor), timestampMs).apply(cursor);
    }
}
