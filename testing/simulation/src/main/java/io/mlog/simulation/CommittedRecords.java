package io.mlog.simulation;

import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The promises of the cluster about one partition: the bytes of every batch that was ever below a
 * leader's high watermark, the acknowledged batches, and the high watermarks sent to clients. A
 * promise holds for ever, whichever broker leads later.
 */
final class CommittedRecords {
    private final String name;
    private final LoggedTransactions transactions;
    private final List<Batch> committed = new ArrayList<>();
    private final Map<Long, Integer> nextSequences = new HashMap<>();
    private final List<Acknowledged> unchecked = new ArrayList<>();
    private final Map<Integer, Long> toldByEpoch = new HashMap<>();

    private final Set<Long> requestedLogStarts = new HashSet<>();
    private long logStart;
    private long deletableBelow;

    /** A batch below the high watermark. */
    record Batch(
            long baseOffset,
            long endOffset,
            int leaderEpoch,
            int sizeBytes,
            long checksum,
            long producerId,
            int baseSequence,
            long timestampMs) {
        static Batch at(ByteBuffer bytes, int at) {
            int size = BatchHeader.sizeBytes(bytes, at);
            CRC32C checksum = new CRC32C();
            checksum.update(bytes.slice(at, size));
            return new Batch(
                    BatchHeader.baseOffset(bytes, at),
                    BatchHeader.lastOffset(bytes, at) + 1,
                    BatchHeader.leaderEpoch(bytes, at),
                    size,
                    checksum.getValue(),
                    BatchHeader.producerId(bytes, at),
                    BatchHeader.baseSequence(bytes, at),
                    BatchHeader.maxTimestamp(bytes, at));
        }

        static Batch lastOf(ByteBuffer bytes) {
            int at = bytes.position();
            for (int next = at; next < bytes.limit(); ) {
                at = next;
                next += BatchHeader.sizeBytes(bytes, at);
            }
            return at(bytes, at);
        }
    }

    private record Acknowledged(
            long baseOffset, long lastOffset, long producerId, int baseSequence) {}

    CommittedRecords(String name, LoggedTransactions transactions) {
        this.name = name;
        this.transactions = transactions;
    }

    LoggedTransactions transactions() {
        return transactions;
    }

    /** First offset without a promise. */
    long end() {
        return committed.isEmpty() ? 0 : committed.getLast().endOffset;
    }

    /** The highest log start offset that a response to DeleteRecords has acknowledged. */
    long logStart() {
        return logStart;
    }

    void deletionRequested(long offset) {
        requestedLogStarts.add(offset);
        mayDeleteBelow(offset);
    }

    /** The first offset that neither DeleteRecords nor total retention may have deleted. */
    long deletableBelow() {
        return deletableBelow;
    }

    void mayDeleteBelow(long offset) {
        deletableBelow = Math.max(deletableBelow, offset);
    }

    /** No disk has the records from {@code offset} on any more, so their offsets are used again. */
    void loseFrom(long offset) {
        committed.subList(countBelow(offset), committed.size()).clear();
        toldByEpoch.clear();
        forgetDeletions();
    }

    /** A link has committed the offsets up to {@code endOffset}; see {@link CopiedRecords}. */
    void copied(long endOffset, int leaderEpoch) {
        committed.add(
                new Batch(end(), endOffset, leaderEpoch, 0, 0, BatchHeader.NO_PRODUCER_ID, -1, -1));
    }

    Batch batch(int index) {
        return committed.get(index);
    }

    /**
     * The end of the whole batches below a high watermark. A high watermark is within a batch only
     * when it was raised to a log start offset there; it stays if a crash then loses that log
     * start.
     */
    long wholeBatchesBelow(long highWatermark) {
        int index = requestedLogStarts.contains(highWatermark) ? indexOf(highWatermark) : -1;
        return index < 0 ? highWatermark : committed.get(index).baseOffset;
    }

    void deletedBefore(long offset) {
        logStart = Math.max(logStart, offset);
    }

    /** A replica that may be elected has lost the file with its log start offset. */
    void forgetDeletions() {
        logStart = 0;
    }

    /** Base offset of that batch of a producer; {@link #end} while it is not committed. */
    long offsetOf(long producerId, int baseSequence) {
        return committed.stream()
                .filter(each -> each.producerId == producerId && each.baseSequence == baseSequence)
                .mapToLong(Batch::baseOffset)
                .findFirst()
                .orElse(end());
    }

    /** Number of committed batches that end at or below {@code offset}. */
    int countBelow(long offset) {
        return offset >= end() ? committed.size() : indexOf(offset);
    }

    /** Number of committed batches. */
    int size() {
        return committed.size();
    }

    /**
     * Checks whole batches below the high watermark of broker {@code who}: they must be the
     * committed ones.
     *
     * @param from index of the first one among all committed batches
     * @param mayAdd whether {@code who} leads: only then may there be new committed batches
     * @return index of the next batch
     */
    int exposed(String who, int from, ByteBuffer batches, boolean mayAdd) {
        int index = from;
        for (int at = batches.position(); at < batches.limit(); ) {
            Batch found = Batch.at(batches, at);
            if (index < committed.size()) {
                same(who, committed.get(index), found);
            } else if (mayAdd) {
                add(who, found, batches, at);
            } else {
                throw new Violation(
                        "%s of %s shows %s, but no leader has committed beyond %d"
                                .formatted(who, name, found, end()));
            }
            index++;
            at += found.sizeBytes;
        }
        return index;
    }

    private void same(String who, Batch promised, Batch found) {
        if (!found.equals(promised)) {
            throw new Violation(
                    "%s of %s has %s below its high watermark where %s was promised"
                            .formatted(who, name, found, promised));
        }
    }

    private void add(String who, Batch found, ByteBuffer batches, int at) {
        if (found.baseOffset != end()) {
            throw new Violation(
                    "%s of %s commits %s after offset %d".formatted(who, name, found, end()));
        }
        if (BatchHeader.transactional(batches, at)) {
            transactions.add(batches, at);
        } else if (found.producerId != BatchHeader.NO_PRODUCER_ID) {
            int expected = nextSequences.getOrDefault(found.producerId, 0);
            if (found.baseSequence != expected) {
                throw new Violation(
                        "%s of %s commits %s where sequence %d comes next: a duplicate or a gap"
                                .formatted(who, name, found, expected));
            }
            long count = found.endOffset - found.baseOffset;
            nextSequences.put(found.producerId, (int) (expected + count));
        }
        committed.add(found);
    }

    /** A consumer got these batches, the first of which contains the requested offset. */
    void read(String who, ByteBuffer batches) {
        if (batches.hasRemaining() && !isGapOfDeletedRecords(batches)) {
            long first = BatchHeader.baseOffset(batches, batches.position());
            int index = indexOf(first);
            if (index < 0) {
                throw new Violation(
                        "%s of %s gave a consumer offset %d, but nothing beyond %d is committed"
                                .formatted(who, name, first, end()));
            }
            exposed(who, index, batches, false);
        }
    }

    /**
     * A remote log has a gap batch for records that total retention deleted before their upload.
     */
    private boolean isGapOfDeletedRecords(ByteBuffer batches) {
        return GapBatch.is(batches, batches.position())
                && Batch.lastOf(batches).endOffset <= deletableBelow;
    }

    /** A producer got an acknowledgement with acks=all for its batch. */
    void acknowledged(long baseOffset, long lastOffset, long producerId, int baseSequence) {
        unchecked.add(new Acknowledged(baseOffset, lastOffset, producerId, baseSequence));
    }

    /** Checks that batches acknowledged in this event are committed by now. */
    void checkAcknowledged() {
        if (unchecked.isEmpty()) {
            return;
        }
        for (Acknowledged each : unchecked) {
            int index = indexOf(each.baseOffset);
            Batch found = index < 0 ? null : committed.get(index);
            if (found == null
                    || found.baseOffset != each.baseOffset
                    || found.endOffset != each.lastOffset + 1
                    || found.producerId != each.producerId
                    || found.baseSequence != each.baseSequence) {
                throw new Violation(
                        "%s was acknowledged in %s, where %s is committed (up to %d)"
                                .formatted(each, name, found == null ? "nothing" : found, end()));
            }
        }
        unchecked.clear();
    }

    /**
     * A leader has sent its high watermark: no leader of this or an earlier epoch may have sent a
     * higher one.
     */
    void told(String who, int leaderEpoch, long highWatermark) {
        toldByEpoch.forEach((epoch, most) -> {
            if (epoch <= leaderEpoch && most > highWatermark) {
                throw new Violation(
                        "%s of %s tells high watermark %d in leader epoch %d, after %d was told in epoch %d"
                                .formatted(who, name, highWatermark, leaderEpoch, most, epoch));
            }
        });
        toldByEpoch.merge(leaderEpoch, highWatermark, Math::max);
    }

    /** Index of the committed batch that contains {@code offset}, -1 when there is none. */
    private int indexOf(long offset) {
        int low = 0;
        int high = committed.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Batch batch = committed.get(middle);
            if (offset < batch.baseOffset) {
                high = middle - 1;
            } else if (offset >= batch.endOffset) {
                low = middle + 1;
            } else {
                return middle;
            }
        }
        return -1;
    }
}
