package io.mlog.core.producer;

import io.mlog.core.clock.DeletionClock;
import io.mlog.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent producers of one partition, with their transactions. The state comes only from the
 * batches in the log, so followers too can rebuild it by replaying their headers. Owned by the
 * partition's lock.
 *
 * <p>The rules are Kafka's (KIP-98, KIP-360): within an epoch sequences follow each other without a
 * gap, a repetition of one of the last five batches gets the same answer again, an older repetition
 * is refused as a duplicate, a higher epoch starts at 0, and an unknown producer may start anywhere
 * (but see {@link LateStarts}).
 *
 * <p>Bounds: a producer is forgotten when it has been idle for the expiration time. A producer that
 * has been idle for the {@link #RETRY_WINDOW_MS retry window} is evicted earlier when the partition
 * or the broker has too many. A producer with an open transaction is never evicted. The leader
 * rejects new producers before active ones would have to go: see {@link ProducerAccount}.
 */
public final class ProducerStates {
    /**
     * How long after its last batch a producer may still retry that batch. This is the default
     * delivery timeout of librdkafka; that of the Java client is two minutes.
     */
    public static final long RETRY_WINDOW_MS = 5 * 60_000;

    /** The most batches that a client has in flight for one partition. */
    public static final int MAX_IN_FLIGHT = ProducerEntry.REMEMBERED;

    /** Beyond this number, a partition keeps only producers that are within the retry window. */
    public static final int MOST_IDLE = 10_000;

    /** No producer retries a batch that this many offsets follow. A restore skips as many. */
    public static final long DISTANT_OFFSETS = 1L << 30;

    private final int limit;
    private final long expirationMs;
    private final ProducerAccount account;
    private ProducerTable producers = new ProducerTable();
    private DeletionClock deletionClock = DeletionClock.UNCHECKED;
    private long reportedBytes;
    private boolean inSync;

    /** Null while the partition has not seen a transaction. */
    private @Nullable UnstableOffsets unstable;

    /** No producers yet, and no memory budget. */
    public ProducerStates(int limit, long expirationMs) {
        this(limit, expirationMs, ProducerAccount.UNLIMITED);
    }

    /**
     * No producers yet.
     *
     * @param limit most producers remembered, at least 1; more than a leader admits, so only a
     *     replay reaches it
     * @param expirationMs how long a silent producer is remembered
     */
    public ProducerStates(int limit, long expirationMs, ProducerAccount account) {
        if (limit < 1 || expirationMs < 1) {
            throw new IllegalArgumentException(
                    "limit "
                            + limit
                            + " and expiration "
                            + expirationMs
                            + " ms must be at least 1");
        }
        this.limit = limit;
        this.expirationMs = expirationMs;
        this.account = account;
    }

    /** Limits the time for the expiration. Evictions for lack of memory do not wait for it. */
    public void expireBy(DeletionClock clock) {
        deletionClock = clock;
    }

    public ProducerAccount account() {
        return account;
    }

    /** Whether the replica is in the ISR, so that copied batches arrive {@link Arrival#LIVE}. */
    public boolean isInSync() {
        return inSync;
    }

    public void inSync(boolean now) {
        inSync = now;
    }

    /** Loads the latest producer into the CPU's cache. The result is meaningless. Any thread. */
    public long prefetch() {
        return producers.prefetch();
    }

    /** How many producers are remembered. */
    public int size() {
        return producers.size();
    }

    /**
     * Judges a batch before it is appended; changes nothing.
     *
     * @param count number of records, at least 1
     */
    public SequenceOutcome check(
            long producerId, short epoch, int baseSequence, int count, long nowMs) {
        ProducerEntry entry = producers.find(producerId);
        if (entry == null || isExpired(entry, nowMs)) {
            return SequenceOutcome.Accept.INSTANCE;
        }
        if (epoch < entry.epoch) {
            return fenced(producerId, epoch, entry);
        }
        if (epoch > entry.epoch) {
            return baseSequence == 0
                    ? SequenceOutcome.Accept.INSTANCE
                    : outOfOrder(producerId, epoch, baseSequence, 0);
        }
        int known = entry.find(baseSequence, count);
        if (known >= 0) {
            long baseOffset = entry.baseOffsets[known];
            return new SequenceOutcome.Duplicate(baseOffset, baseOffset + count - 1);
        }
        if (baseSequence == entry.nextSequence()) {
            return SequenceOutcome.Accept.INSTANCE;
        }
        return entry.longWritten(baseSequence, count)
                ? new SequenceOutcome.Refuse(
                        ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
                        "sequence %d of producer %d is a duplicate, and its offset is no longer known"
                                .formatted(baseSequence, producerId))
                : outOfOrder(producerId, epoch, baseSequence, entry.nextSequence());
    }

    /**
     * An offset above the records of a batch for which {@link #check} has just returned
     * DUPLICATE_SEQUENCE_NUMBER.
     */
    public long offsetAbove(long producerId, int baseSequence, int count) {
        return Objects.requireNonNull(producers.find(producerId)).offsetAbove(baseSequence, count);
    }

    /** How many of the producer's last {@link #MAX_IN_FLIGHT} batches begin at or after offset. */
    public int batchesFrom(long producerId, long offset) {
        ProducerEntry entry = producers.find(producerId);
        return entry == null ? 0 : entry.batchesFrom(offset);
    }

    /** Whether the producer's next sequence is known. */
    public boolean knows(long producerId, long nowMs) {
        ProducerEntry entry = producers.find(producerId);
        return entry != null && !isExpired(entry, nowMs);
    }

    private boolean isExpired(ProducerEntry entry, long nowMs) {
        return nowMs - entry.lastAppendMs > expirationMs
                && !entry.isInTransaction()
                && deletionMs(nowMs) - entry.lastAppendMs > expirationMs;
    }

    /**
     * A slow clock may have dated the producers of a snapshot. So none expires before it has had
     * the time to retry its last batch on this incarnation of the broker.
     */
    private long deletionMs(long nowMs) {
        return deletionClock.runningMs() < Math.min(expirationMs, RETRY_WINDOW_MS)
                ? 0
                : deletionClock.limit(nowMs, expirationMs);
    }

    /** Judges a batch without sequences of its own, as the group coordinator writes them. */
    public SequenceOutcome checkEpoch(long producerId, short epoch) {
        ProducerEntry entry = producers.find(producerId);
        return entry != null && epoch < entry.epoch
                ? fenced(producerId, epoch, entry)
                : SequenceOutcome.Accept.INSTANCE;
    }

    /**
     * Judges the first batch of a transaction further: a producer that is unknown here does not
     * start anywhere, but at {@code firstSequence}.
     */
    public SequenceOutcome checkFirst(
            long producerId, short epoch, int baseSequence, int firstSequence, long nowMs) {
        return !knows(producerId, nowMs) && baseSequence != firstSequence
                ? outOfOrder(producerId, epoch, baseSequence, firstSequence)
                : SequenceOutcome.Accept.INSTANCE;
    }

    /** Judges a marker. A repeated one passes, unless the transaction after it has begun. */
    public SequenceOutcome checkMarker(Marker marker) {
        ProducerEntry entry = producers.find(marker.producerId());
        if (entry == null) {
            return SequenceOutcome.Accept.INSTANCE;
        }
        boolean nextHasBegun =
                marker.raisesEpoch() && marker.epoch() == entry.epoch && entry.isInTransaction();
        if (marker.epoch() < entry.epoch || nextHasBegun) {
            return fenced(marker.producerId(), marker.epoch(), entry);
        }
        return marker.coordinatorEpoch() >= entry.coordinatorEpoch
                ? SequenceOutcome.Accept.INSTANCE
                : new SequenceOutcome.Refuse(
                        ErrorCode.TRANSACTION_COORDINATOR_FENCED,
                        "the marker for producer %d has coordinator epoch %d, but the current coordinator epoch is %d"
                                .formatted(
                                        marker.producerId(),
                                        marker.coordinatorEpoch(),
                                        entry.coordinatorEpoch));
    }

    private static SequenceOutcome fenced(long producerId, short epoch, ProducerEntry entry) {
        return new SequenceOutcome.Refuse(
                ErrorCode.INVALID_PRODUCER_EPOCH,
                "producer %d sent epoch %d, but its current epoch is %d: another instance of the producer is running%s"
                        .formatted(
                                producerId,
                                epoch,
                                entry.epoch,
                                entry.markerOffset == ProducerEntry.NONE
                                        ? ""
                                        : ", or its transaction was aborted"));
    }

    private static SequenceOutcome outOfOrder(
            long producerId, short epoch, int baseSequence, int expected) {
        return new SequenceOutcome.Refuse(
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "producer %d sent sequence %d in epoch %d, but the expected sequence is %d"
                        .formatted(producerId, baseSequence, epoch, expected));
    }

    /**
     * Records a batch that was appended or found in the log; a batch without a producer id
     * (negative) is ignored.
     *
     * @param nowMs the broker's clock, also for batches found in the log: their own timestamps are
     *     the client's and may lie long ago
     */
    public void appended(
            long producerId,
            short epoch,
            int baseSequence,
            int count,
            long baseOffset,
            long nowMs) {
        appended(producerId, epoch, baseSequence, count, baseOffset, nowMs, Arrival.LIVE);
    }

    /** The same for a batch that may be older than {@code nowMs}. */
    public void appended(
            long producerId,
            short epoch,
            int baseSequence,
            int count,
            long baseOffset,
            long nowMs,
            Arrival arrival) {
        if (producerId < 0) {
            return;
        }
        ProducerEntry entry = producers.find(producerId);
        if (entry == null || isExpired(entry, nowMs)) {
            entry = new ProducerEntry(producerId, epoch, baseSequence);
        } else if (entry.epoch != epoch || entry.nextSequence() != baseSequence) {
            entry.restart(epoch, baseSequence);
        }
        entry.add(baseSequence, count, baseOffset, nowMs);
        entry.arrival = arrival;
        store(entry, nowMs);
    }

    /** A table grows in steps, so the work of {@link #shed} is constant per batch on average. */
    private void store(ProducerEntry entry, long nowMs) {
        long before = producers.heapBytes();
        producers.put(entry);
        expire(nowMs);
        if (producers.heapBytes() > before) {
            shed(account.pressure(), nowMs);
        }
    }

    /**
     * Records that the batch just {@link #appended} is transactional: the first such opens the
     * transaction.
     */
    public void joined(long producerId, long baseOffset) {
        ProducerEntry entry = producers.find(producerId);
        if (entry != null && !entry.isInTransaction()) {
            entry.openOffset = baseOffset;
            entry.openedMs = entry.lastAppendMs;
            unstableFrom(baseOffset).opened(baseOffset);
            producers.put(entry);
            report();
        }
    }

    /** Records a marker that was appended. */
    public void marked(
            long producerId, short epoch, int coordinatorEpoch, long offset, long nowMs) {
        marked(producerId, epoch, coordinatorEpoch, offset, nowMs, Arrival.LIVE);
    }

    /**
     * Records a marker that was appended or found in the log. A marker cannot be rejected, so one
     * of an unknown producer, which ends nothing here, is remembered only while there is room.
     */
    public void marked(
            long producerId,
            short epoch,
            int coordinatorEpoch,
            long offset,
            long nowMs,
            Arrival arrival) {
        UnstableOffsets offsets = unstableFrom(offset);
        ProducerEntry entry = producers.find(producerId);
        if (entry == null) {
            if (!account.hasRoomForMarker(size())) {
                return;
            }
            entry = new ProducerEntry(producerId, epoch, 0);
        }
        if (entry.isInTransaction()) {
            offsets.ended(entry.openOffset, offset);
            entry.openOffset = ProducerEntry.NONE;
        }
        if (epoch != entry.epoch) {
            entry.restart(epoch, 0);
        }
        entry.markerOffset = offset;
        entry.coordinatorEpoch = coordinatorEpoch;
        entry.lastAppendMs = nowMs;
        entry.arrival = arrival;
        store(entry, nowMs);
    }

    private UnstableOffsets unstableFrom(long offset) {
        if (unstable == null) {
            unstable = new UnstableOffsets(offset);
        }
        return unstable;
    }

    /** The epoch of the producer's open transaction; -1 when it has none. */
    public int openEpoch(long producerId) {
        ProducerEntry entry = unstable == null ? null : producers.find(producerId);
        return entry != null && entry.isInTransaction() ? entry.epoch : ProducerEntry.NONE;
    }

    /** The first offset of the producer's open transaction; -1 when it has none. */
    public long openOffset(long producerId) {
        ProducerEntry entry = unstable == null ? null : producers.find(producerId);
        return entry == null ? ProducerEntry.NONE : entry.openOffset;
    }

    /** The coordinator epoch of the producer's last marker; -1 without one. */
    public int coordinatorEpoch(long producerId) {
        ProducerEntry entry = producers.find(producerId);
        return entry == null ? ProducerEntry.NONE : entry.coordinatorEpoch;
    }

    /**
     * Takes the high watermark, and returns the last stable offset: every transaction that begins
     * below it has a committed marker.
     */
    public long advance(long highWatermark) {
        if (unstable == null) {
            return highWatermark;
        }
        long stable = unstable.advance(highWatermark);
        report();
        return stable;
    }

    /** No batch below this offset is transactional; {@link Long#MAX_VALUE} when none is. */
    public long firstTransactionalOffset() {
        return unstable == null ? Long.MAX_VALUE : unstable.begin();
    }

    /** Ends the open transactions without markers, as soon as {@code offset} is committed. */
    public void endOpenTransactions(long offset) {
        for (SavedProducer open : inTransaction(Integer.MAX_VALUE)) {
            ProducerEntry entry = Objects.requireNonNull(producers.find(open.producerId()));
            unstableFrom(offset).ended(entry.openOffset, offset);
            entry.openOffset = ProducerEntry.NONE;
            producers.put(entry);
        }
        report();
    }

    /** Forgets the open transactions: their batches have left the log, and maybe their markers. */
    public void forgetOpenTransactions() {
        if (unstable != null) {
            ProducerTable closed = new ProducerTable();
            producers.forEach(entry -> {
                entry.openOffset = ProducerEntry.NONE;
                closed.put(entry);
            });
            producers = closed;
            unstable = new UnstableOffsets(unstable.begin());
            report();
        }
    }

    /**
     * Forgets the producers that have been silent for longer than the expiration time, and the
     * least recently active ones beyond the limits. Each append does this too; a partition without
     * appends needs this call.
     */
    public void expire(long nowMs) {
        if (producers.mayBeIdleBefore(nowMs - expirationMs)) {
            producers.evictIdle(deletionMs(nowMs) - expirationMs, 0);
        }
        if (size() > MOST_IDLE) {
            producers.evictIdle(nowMs - RETRY_WINDOW_MS, MOST_IDLE);
        }
        if (size() > limit) {
            producers.evict(any -> true, limit);
        }
        report();
    }

    /**
     * Evicts the producers that have been idle for longer than {@code idleMs} and than the retry
     * window.
     */
    public void evictIdle(long idleMs, long nowMs) {
        producers.evictIdle(nowMs - Math.max(idleMs, RETRY_WINDOW_MS), 0);
        report();
    }

    /**
     * Evicts down to the partition's fair part when the broker holds more than leaders admit. That
     * happens when a replay brings back producers that were evicted long ago. Idle producers and
     * those with old timestamps go; under critical pressure any replayed producer does. A producer
     * that this broker saw writing within the retry window stays.
     */
    public void shed(ProducerAccount.Pressure pressure, long nowMs) {
        if (pressure == ProducerAccount.Pressure.NONE) {
            return;
        }
        long bytes = producers.heapBytes();
        long fairBytes = account.fairBytes();
        if (bytes <= fairBytes) {
            return;
        }
        int keep = (int) (size() * fairBytes / bytes);
        producers.evict(
                entry ->
                        entry.arrival == Arrival.REPLAYED_OLD
                                || nowMs - entry.lastAppendMs > RETRY_WINDOW_MS,
                keep);
        report();
        if (account.pressure() == ProducerAccount.Pressure.CRITICAL) {
            producers.evict(entry -> entry.arrival != Arrival.LIVE, keep);
            report();
        }
    }

    private void report() {
        long bytes = producers.heapBytes() + (unstable == null ? 0 : unstable.heapBytes());
        if (bytes != reportedBytes) {
            reportedBytes = bytes;
            account.holds(bytes);
        }
    }

    /** The offset of each producer's last marker, which holds its epoch. */
    public Set<Long> lastMarkers() {
        Set<Long> offsets = new HashSet<>();
        producers.forEach(entry -> {
            if (entry.markerOffset != ProducerEntry.NONE) {
                offsets.add(entry.markerOffset);
            }
        });
        return offsets;
    }

    /**
     * For each producer, the base offset of its youngest remembered batch that begins below {@code
     * offset}; producers without one are left out.
     */
    public Map<Long, Long> lastBatchesBelow(long offset) {
        Map<Long, Long> last = new HashMap<>();
        producers.forEach(entry -> {
            long youngest = entry.lastBelow(offset);
            if (youngest >= 0) {
                last.put(entry.producerId, youngest);
            }
        });
        return last;
    }

    /**
     * Forgets the producers that have not written in the last {@link #DISTANT_OFFSETS} offsets.
     * Before a restore, an empty cluster may have given their IDs to other producers, whose batches
     * would then count as duplicates.
     */
    public void forgetDistant(long logEndOffset) {
        long first = logEndOffset - DISTANT_OFFSETS;
        if (first > 0 && size() > 0) {
            ProducerTable near = new ProducerTable();
            producers.forEach(entry -> {
                if (entry.isInTransaction()
                        || Math.max(entry.markerOffset, entry.lastBelow(logEndOffset)) >= first) {
                    near.put(entry);
                }
            });
            producers = near;
            report();
        }
    }

    /** Whether the producer has batches, all below {@code offset}. */
    public boolean wroteOnlyBelow(long producerId, long offset) {
        ProducerEntry entry = producers.find(producerId);
        return entry != null && entry.batches > 0 && entry.lastBelow(Long.MAX_VALUE) < offset;
    }

    /** Forgets a producer that has no open transaction. */
    public void forget(long producerId) {
        producers.remove(producerId);
        report();
    }

    /** Forgets every producer. */
    public void clear() {
        unstable = null;
        producers = new ProducerTable();
        report();
    }

    /**
     * At most {@code most} producers that are not expired, the least recently active first. If
     * there are more, the list has the open transactions and the last producers to write.
     */
    public List<SavedProducer> list(int most, long nowMs) {
        List<SavedProducer> listed = new ArrayList<>();
        int[] surplus = {size() - most};
        producers.forEach(entry -> {
            if (isExpired(entry, nowMs) || (surplus[0] > 0 && !entry.isInTransaction())) {
                surplus[0]--;
            } else if (listed.size() < most) {
                listed.add(SavedProducer.of(entry));
            }
        });
        return listed;
    }

    /** The producers of the {@code most} oldest open transactions, the oldest first. */
    public List<SavedProducer> inTransaction(int most) {
        TreeMap<Long, SavedProducer> oldest = new TreeMap<>();
        producers.forEach(entry -> {
            if (entry.isInTransaction()) {
                oldest.put(entry.openOffset, SavedProducer.of(entry));
                if (oldest.size() > most) {
                    oldest.pollLastEntry();
                }
            }
        });
        return List.copyOf(oldest.values());
    }

    /** The state as bytes; {@link ProducerSnapshot} has the format. */
    public byte[] snapshot() {
        return new ProducerSnapshot(producers, unstable).write();
    }

    /**
     * Gives the bytes of the current state later, on any one thread. Until then the copy takes
     * about a third of their size.
     */
    public Supplier<byte[]> deferredSnapshot() {
        return new ProducerSnapshot(
                        producers.copyForReading(),
                        unstable == null ? null : unstable.copyOfEnded())
                ::write;
    }

    /**
     * Replaces the state by one that {@link #snapshot} wrote.
     *
     * @throws IllegalArgumentException when the bytes are not a snapshot of a known format; the
     *     state is then empty
     */
    public void restore(ByteBuffer snapshot) {
        clear();
        ProducerSnapshot saved = ProducerSnapshot.read(snapshot.slice());
        producers = saved.producers();
        unstable = saved.unstable();
        producers.evict(any -> true, limit);
        report();
    }
}
