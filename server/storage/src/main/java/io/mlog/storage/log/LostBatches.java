package io.mlog.storage.log;

import io.mlog.model.OffsetGap;
import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.segment.IntactBatches.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fills offsets whose loss an operator has accepted. One thread.
 *
 * <p>A lost batch may have been a transaction marker. Without a marker, the producer's next commit
 * would expose aborted records, or the transaction would stay open. So the transactions that are
 * open before the lost offsets get abort markers there, and the other offsets become a gap.
 */
final class LostBatches {
    private final Copies copies;

    /** The producer epoch of each open transaction, by producer ID. */
    private final Map<Long, Short> open = new TreeMap<>();

    private long timestamp;

    LostBatches(Copies copies) {
        this.copies = copies;
    }

    /** Takes the batches before the lost offsets, in order. */
    void follow(ByteBuffer batches) {
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            long producer = BatchHeader.producerId(batches, at);
            if (BatchHeader.control(batches, at)) {
                open.remove(producer);
            } else if (BatchHeader.transactional(batches, at)
                    && BatchHeader.recordCount(batches, at) > 0) {
                open.put(producer, BatchHeader.producerEpoch(batches, at));
                timestamp = BatchHeader.maxTimestamp(batches, at);
            }
        }
    }

    /** Passes the replacement to a sink that calls {@link #follow}. */
    void fill(OffsetGap lost, SurveyedSegment own, Copies.Sink sink) throws IOException {
        long next = lost.from();
        Run hole = wholeHole(lost, own);
        ByteBuffer marker = hole == null ? null : correctedMarker(hole, own);
        if (marker != null) {
            sink.batches(marker);
            return;
        }
        if (hole == null || !isOneDataBatch(hole, own)) {
            if (open.size() > lost.to() - lost.from()) {
                throw new Copies.Obstacle(
                        "offset %d may have been the marker of any of %d open transactions; to continue, delete the records before offset %d"
                                .formatted(lost.from(), open.size(), lost.to()));
            }
            for (var each : new TreeMap<>(open).entrySet()) {
                ByteBuffer abort =
                        new MarkerBatch(each.getKey(), each.getValue(), false, 0)
                                .encode(timestamp)
                                .slice();
                BatchHeader.assign(abort, 0, next, copies.epochs().epochAt(next));
                sink.batches(abort);
                next++;
            }
        }
        copies.gap(next, lost.to(), sink);
    }

    private static @Nullable Run wholeHole(OffsetGap lost, SurveyedSegment own) {
        return own.holes(0).stream()
                .filter(hole -> hole.from().offset() == lost.from())
                .filter(hole -> hole.to().offset() == lost.to())
                .filter(hole -> hole.sizeBytes() >= BatchHeader.SIZE)
                .findFirst()
                .orElse(null);
    }

    /** Two fields must deny that it is a marker, because one of them may be corrupt. */
    private static boolean isOneDataBatch(Run hole, SurveyedSegment own) throws IOException {
        ByteBuffer header = own.bytes(hole.from().position(), BatchHeader.SIZE);
        return BatchHeader.sizeBytes(header, 0) == hole.sizeBytes()
                && BatchHeader.recordCount(header, 0) == hole.to().offset() - hole.from().offset()
                && !BatchHeader.control(header, 0)
                && (BatchHeader.producerId(header, 0) == BatchHeader.NO_PRODUCER_ID
                        || BatchHeader.baseSequence(header, 0) >= 0);
    }

    /** A marker is so short that its checksum identifies a single flipped bit. */
    private @Nullable ByteBuffer correctedMarker(Run hole, SurveyedSegment own) throws IOException {
        long offset = hole.from().offset();
        if (hole.to().offset() != offset + 1 || hole.sizeBytes() > MarkerBatch.MAX_BYTES) {
            return null;
        }
        ByteBuffer batch = own.bytes(hole.from().position(), hole.sizeBytes());
        for (int bit = 0; bit < batch.limit() * Byte.SIZE; bit++) {
            int at = bit / Byte.SIZE;
            byte found = batch.get(at);
            batch.put(at, (byte) (found ^ (1 << (bit % Byte.SIZE))));
            if (BatchHeader.sizeBytes(batch, 0) == batch.limit()
                    && BatchCheck.whole(batch, 0).isWhole()
                    && BatchHeader.control(batch, 0)) {
                BatchHeader.assign(batch, 0, offset, copies.epochs().epochAt(offset));
                return batch;
            }
            batch.put(at, found);
        }
        return null;
    }
}
