package io.mlog.rpc;

import io.mlog.inspection.FetchedRecords;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ShareFetch;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.Room;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.AcquiredRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Extracts the acquired records of one partition from their batches, and decides what becomes of
 * the acquired offsets that are not returned. One thread; the caller releases the slice.
 */
final class AcquiredSlice {
    /** The heap of an extracted record beyond its bytes. */
    private static final int RECORD_BYTES = 150;

    private final AcquiredRecords acquired;
    private final List<ShareFetch.Acquired> records = new ArrayList<>();

    /** Every acquired offset below it is in {@link #records} or has no application record. */
    private long readOffset;

    /** The first range that does not end below {@link #readOffset}. */
    private int range;

    /** The last offset of the batch that is being read, or whose read has failed. */
    private long batchLastOffset = Long.MAX_VALUE;

    /** The space in one response, which its partitions share. */
    static final class Space {
        private final long maxBytes;
        private final boolean omitsOversized;
        private long usedBytes;
        private boolean full;

        Space(long maxBytes, boolean omitsOversized) {
            this.maxBytes = maxBytes;
            this.omitsOversized = omitsOversized;
        }

        long usedBytes() {
            return usedBytes;
        }
    }

    AcquiredSlice(AcquiredRecords acquired) {
        this.acquired = acquired;
    }

    List<ShareFetch.Acquired> records() {
        return records;
    }

    /**
     * Reads until the last acquired offset or until the response is full. After an exception, the
     * records before the failure remain available.
     *
     * @return false if it stopped at a compressed batch because {@code decompressing} is false
     */
    boolean read(Space space, Room room, boolean decompressing) throws IOException {
        BatchIterator batches =
                new BatchIterator(
                        acquired.records(),
                        bytes -> {
                            room.take(bytes);
                            return ByteBuffer.allocate(bytes);
                        });
        while (wantsMore(space) && batches.next()) {
            long lastOffset = BatchHeader.lastOffset(batches.buffer(), batches.at());
            if (lastOffset < wantedOffset()) {
                continue;
            }
            if (!decompressing && BatchHeader.codecId(batches.buffer(), batches.at()) != 0) {
                return false;
            }
            batchLastOffset = lastOffset;
            readBatch(batches.buffer(), batches.at(), space, room);
            batchLastOffset = Long.MAX_VALUE;
            if (!space.full) {
                advanceTo(lastOffset + 1);
            }
        }
        return true;
    }

    /** Opens a control batch too, so that a corrupt header cannot turn records into a gap. */
    private void readBatch(ByteBuffer buffer, int at, Space space, Room room) {
        try (RecordReader reader =
                RecordReader.open(buffer, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, room)) {
            while (wantsMore(space) && !BatchHeader.control(buffer, at)) {
                reader.skipTo(wantedOffset());
                if (!reader.hasNext()) {
                    return;
                }
                LogRecord record = reader.next();
                advanceTo(record.offset());
                if (wantsMore(space) && record.offset() == wantedOffset()) {
                    room.take(RECORD_BYTES);
                    take(FetchedRecords.fetched(record), space);
                }
            }
        }
    }

    private void take(FetchedRecord record, Space space) {
        int deliveryCount = acquired.ranges().get(range).deliveryCount();
        ShareFetch.Acquired taken = new ShareFetch.Acquired(record, deliveryCount, false);
        space.full = space.usedBytes + taken.encodedBytes() > space.maxBytes;
        if (space.full && space.usedBytes > 0) {
            return;
        }
        if (space.full && space.omitsOversized) {
            taken =
                    new ShareFetch.Acquired(
                            new FetchedRecord(
                                    record.offset(), record.timestampMs(), null, null, List.of()),
                            deliveryCount,
                            true);
        }
        records.add(taken);
        space.usedBytes += taken.encodedBytes();
        advanceTo(record.offset() + 1);
    }

    private boolean wantsMore(Space space) {
        return !space.full && range < acquired.ranges().size();
    }

    private long wantedOffset() {
        return Math.max(readOffset, acquired.ranges().get(range).firstOffset());
    }

    private void advanceTo(long offset) {
        readOffset = Math.max(readOffset, offset);
        while (range < acquired.ranges().size()
                && acquired.ranges().get(range).lastOffset() < readOffset) {
            range++;
        }
    }

    /**
     * Gaps for the offsets that were read and have no record, and the unread offsets as
     * undelivered. After a failure, only the unreadable batch stays locked.
     */
    List<Acknowledgement> notReturned(boolean releaseUnread) {
        List<Acknowledgement> rest = new ArrayList<>();
        int next = 0;
        for (AcquiredRecords.Range each : acquired.ranges()) {
            long first = each.firstOffset();
            for (; next < records.size() && offsetOf(next) <= each.lastOffset(); next++) {
                add(rest, first, offsetOf(next) - 1, Acknowledgement.GAP);
                first = offsetOf(next) + 1;
            }
            add(rest, first, Math.min(each.lastOffset(), readOffset - 1), Acknowledgement.GAP);
            long unread = Math.max(first, readOffset);
            long lastLocked = releaseUnread ? -1 : Math.min(each.lastOffset(), batchLastOffset);
            add(rest, unread, lastLocked, Acknowledgement.RENEW);
            add(rest, Math.max(unread, lastLocked + 1), each.lastOffset(), Acknowledgement.RELEASE);
        }
        return rest;
    }

    private long offsetOf(int index) {
        return records.get(index).record().offset();
    }

    private static void add(List<Acknowledgement> list, long first, long last, byte type) {
        if (first <= last) {
            list.add(new Acknowledgement(first, last, List.of(type), type != Acknowledgement.GAP));
        }
    }
}
