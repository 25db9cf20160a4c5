package io.mlog.simulation;

import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A partition of a link's source, which responds as Kafka does. It also remembers every batch that
 * it ever had, so that the invariants can judge a copy.
 */
final class SourceLog {
    private final NavigableMap<Long, Entry> log = new TreeMap<>();
    private final NavigableMap<Integer, Long> epochStarts = new TreeMap<>(Map.of(0, 0L));
    private final Map<OffsetAndEpoch, Entry> history = new HashMap<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    private long start;

    /** A batch of the source. */
    static final class Entry {
        final ByteBuffer bytes;
        final CommittedRecords.Batch batch;
        final int precedingEpoch;

        /** Whether the present leader lacks the batch, and whether any leader has lacked it. */
        boolean compacted;

        boolean everCompacted;

        Entry(ByteBuffer bytes, int precedingEpoch) {
            this.bytes = bytes;
            this.batch = CommittedRecords.Batch.at(bytes, 0);
            this.precedingEpoch = precedingEpoch;
        }
    }

    void write(int records) {
        append(Batches.of(BatchHeader.NO_PRODUCER_ID, history.size(), records));
    }

    void writeInTransaction(long producerId) {
        int sequence = sequences.merge(producerId, 1, Integer::sum) - 1;
        append(
                Batches.inTransaction(
                        0,
                        new TransactionalProducer("source", producerId, (short) 0),
                        sequence,
                        1));
    }

    void endTransaction(long producerId, boolean commit) {
        if (openTransactions().containsKey(producerId)) {
            append(Batches.copy(new MarkerBatch(producerId, (short) 0, commit, 0).encode(0)));
        }
    }

    private void append(ByteBuffer bytes) {
        BatchHeader.assign(bytes, 0, end(), epoch());
        Entry entry =
                new Entry(
                        bytes, log.isEmpty() ? -1 : log.lastEntry().getValue().batch.leaderEpoch());
        log.put(end(), entry);
        for (long offset = entry.batch.baseOffset(); offset < end(); offset++) {
            history.put(new OffsetAndEpoch(offset, epoch()), entry);
        }
    }

    /** Removes the batches that begin in this range, except transactions and the last batch. */
    void compact(long from, long to) {
        for (Entry each : log.subMap(from, to).values()) {
            each.compacted =
                    !BatchHeader.transactional(each.bytes, 0) && each.batch.endOffset() < end();
            each.everCompacted |= each.compacted;
        }
    }

    /** The new leader has the batches below {@code end}, and has compacted none of them yet. */
    void elect(long end) {
        int next = epoch() + 1;
        log.tailMap(Math.max(start, end)).clear();
        log.values().forEach(each -> each.compacted = false);
        epochStarts.values().removeIf(offset -> offset >= end());
        epochStarts.put(next, end());
    }

    void deleteBefore(long offset) {
        start = Math.max(start, Math.min(offset, stableOffset()));
        while (epochStarts.size() > 1
                && epochStarts.higherEntry(epochStarts.firstKey()).getValue() <= start) {
            epochStarts.pollFirstEntry();
        }
        epochStarts.merge(epochStarts.firstKey(), start, Math::max);
    }

    List<Entry> fetch(long offset, int maxBatches) {
        return log.values().stream()
                .filter(each -> !each.compacted && each.batch.endOffset() > Math.max(start, offset))
                .limit(maxBatches)
                .toList();
    }

    /** The response to OffsetForLeaderEpoch. */
    OffsetAndEpoch endOf(int epoch) {
        var later = epochStarts.higherEntry(epoch);
        return new OffsetAndEpoch(
                later == null ? end() : later.getValue(),
                Objects.requireNonNullElse(epochStarts.floorKey(epoch), epoch));
    }

    /** The batch that was written at this offset in this epoch, even if the source has lost it. */
    Optional<Entry> written(long offset, int epoch) {
        return Optional.ofNullable(history.get(new OffsetAndEpoch(offset, epoch)));
    }

    boolean hasLostRecords() {
        return history.size() > end();
    }

    long start() {
        return start;
    }

    long end() {
        return log.isEmpty() ? 0 : log.lastEntry().getValue().batch.endOffset();
    }

    int epoch() {
        return epochStarts.lastKey();
    }

    long stableOffset() {
        return openTransactions().values().stream().reduce(end(), Math::min);
    }

    private Map<Long, Long> openTransactions() {
        Map<Long, Long> open = new HashMap<>();
        for (Entry each : log.values()) {
            if (BatchHeader.control(each.bytes, 0)) {
                open.remove(each.batch.producerId());
            } else if (BatchHeader.transactional(each.bytes, 0)) {
                open.putIfAbsent(each.batch.producerId(), each.batch.baseOffset());
            }
        }
        return open;
    }
}
