package io.mlog.core.producer;

import io.mlog.core.packed.PackedTable;
import io.mlog.core.packed.Packer;
import io.mlog.core.packed.Unpacker;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The producers of one partition, packed into about 22 bytes each, in the order of their last
 * append. Ids and times are stored as differences from those of the first producer, and fields that
 * have their default value are left out. Owned by {@link ProducerStates}.
 *
 * <p>A producer that appends repeatedly keeps its place at the end, so its entry is packed again
 * only when the table is needed for something else.
 */
final class ProducerTable {
    /** The objects of a table, with one unpacked entry. */
    private static final int FIXED_BYTES = 352;

    private static final int BATCHES_MASK = 7;

    /** Instead of the number of batches: one batch of one record, as short-lived producers send. */
    private static final int ONE_RECORD = 7;

    private static final int HAS_EPOCH = 1 << 3;
    private static final int HAS_SEQUENCES = 1 << 4;
    private static final int HAS_TRANSACTIONS = 1 << 5;
    private static final int ARRIVAL_SHIFT = 6;
    private static final Arrival[] ARRIVALS = Arrival.values();

    private @Nullable PackedTable packed;
    private long baseId;
    private long baseMs;

    /** The entry that was last found or put: one batch looks its producer up several times. */
    private @Nullable ProducerEntry recent;

    /** The producer of the last packed entry; {@link ProducerEntry#NONE} if that is not known. */
    private long lastId = ProducerEntry.NONE;

    /** Whether {@link #recent} is newer than its packed form. */
    private boolean recentChanged;

    /** As of the last change to the order or the number of the entries. */
    private int size;

    private long heapBytes;

    /** No producer without an open transaction has appended before this time. */
    private long oldestMs = Long.MAX_VALUE;

    int size() {
        return size;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** See {@link ProducerStates#prefetch}. The arrays are final, so they are safe to read. */
    long prefetch() {
        ProducerEntry entry = recent;
        return entry == null ? 0 : entry.baseOffsets[0] + entry.baseSequences[0] + entry.counts[0];
    }

    /** Whether {@link #evictIdle} may find a producer that last appended before that time. */
    boolean mayBeIdleBefore(long timeMs) {
        return oldestMs < timeMs;
    }

    /** The producer's entry, valid until the next call. Call {@link #put} after changing it. */
    @Nullable ProducerEntry find(long producerId) {
        if (recent != null && recent.producerId == producerId) {
            return recent;
        }
        packRecent();
        int position = packed == null ? PackedTable.NONE : packed.find(key(producerId));
        if (packed == null || position == PackedTable.NONE) {
            return null;
        }
        recent = unpack(packed.read(position), recent == null ? blank() : recent);
        return recent;
    }

    /** Makes this the most recently active producer. */
    void put(ProducerEntry entry) {
        oldestMs = Math.min(oldestMs, entry.lastAppendMs);
        if (entry.equals(recent) && entry.producerId == lastId) {
            recentChanged = true;
            return;
        }
        packRecent();
        if (packed == null) {
            baseId = entry.producerId;
            baseMs = entry.lastAppendMs;
            packed = new PackedTable(baseMs);
        }
        packed.put(key(entry.producerId), pack(entry));
        recent = entry;
        lastId = entry.producerId;
        measure();
    }

    /** Brings the packed form up to date. The next {@link #put} packs and measures again. */
    private void packRecent() {
        if (recentChanged && packed != null && recent != null) {
            packed.put(key(recent.producerId), pack(recent));
        }
        recentChanged = false;
        lastId = ProducerEntry.NONE;
    }

    private void measure() {
        size = packed == null ? 0 : packed.size();
        heapBytes = packed == null ? 0 : FIXED_BYTES + packed.heapBytes();
    }

    /** Shows each entry for the time of the call, the least recently active first. */
    void forEach(Consumer<ProducerEntry> visitor) {
        packRecent();
        if (packed != null) {
            ProducerEntry entry = blank();
            for (int at = packed.first(); at != PackedTable.NONE; at = packed.next(at)) {
                visitor.accept(unpack(packed.read(at), entry));
            }
        }
    }

    /**
     * Evicts producers that last appended before that time, the least recently active first, until
     * {@code keep} are left. Open transactions stay.
     */
    void evictIdle(long beforeMs, int keep) {
        if (packed == null || !mayBeIdleBefore(beforeMs)) {
            return;
        }
        packRecent();
        ProducerEntry entry = blank();
        oldestMs = Long.MAX_VALUE;
        for (int at = packed.first(); at != PackedTable.NONE; at = packed.next(at)) {
            if (unpack(packed.read(at), entry).isInTransaction()) {
                continue;
            }
            if (entry.lastAppendMs >= beforeMs || packed.size() <= keep) {
                oldestMs = entry.lastAppendMs;
                break;
            }
            packed.remove(at);
        }
        evicted(packed);
    }

    /**
     * Evicts matching producers, the least recently active first, until {@code keep} are left. Open
     * transactions and the most recently active producer stay.
     */
    void evict(Predicate<ProducerEntry> matches, int keep) {
        if (packed == null) {
            return;
        }
        packRecent();
        ProducerEntry entry = blank();
        int at = packed.first();
        while (at != PackedTable.NONE && packed.size() > keep) {
            int next = packed.next(at);
            unpack(packed.read(at), entry);
            if (next != PackedTable.NONE && !entry.isInTransaction() && matches.test(entry)) {
                packed.remove(at);
            }
            at = next;
        }
        evicted(packed);
    }

    void remove(long producerId) {
        packRecent();
        int position = packed == null ? PackedTable.NONE : packed.find(key(producerId));
        if (packed != null && position != PackedTable.NONE) {
            packed.remove(position);
            evicted(packed);
        }
    }

    private void evicted(PackedTable table) {
        recent = null;
        if (table.size() == 0) {
            packed = null;
        } else {
            table.trim();
        }
        measure();
    }

    /** A copy that supports only {@link #size} and {@link #forEach}. */
    ProducerTable copyForReading() {
        packRecent();
        ProducerTable copy = new ProducerTable();
        copy.size = size;
        copy.packed = packed == null ? null : packed.copyForReading();
        copy.baseId = baseId;
        copy.baseMs = baseMs;
        return copy;
    }

    private Packer key(long producerId) {
        return new Packer(8).signed(producerId - baseId);
    }

    /** Only the first batch has its sequence, because each of the others continues it. */
    @SuppressWarnings("EnumOrdinal") // the number never leaves the heap
    private Packer pack(ProducerEntry entry) {
        int baseSequence = entry.batches == 0 ? 0 : entry.baseSequences[0];
        boolean sequences = entry.firstSequence != 0 || baseSequence != 0;
        boolean transactions = entry.isInTransaction() || entry.markerOffset != ProducerEntry.NONE;
        boolean oneRecord = entry.batches == 1 && entry.counts[0] == 1;
        Packer out = new Packer(48);
        out.oneByte(
                (oneRecord ? ONE_RECORD : entry.batches)
                        | (entry.epoch != 0 ? HAS_EPOCH : 0)
                        | (sequences ? HAS_SEQUENCES : 0)
                        | (transactions ? HAS_TRANSACTIONS : 0)
                        | (entry.arrival.ordinal() << ARRIVAL_SHIFT));
        out.signed(entry.lastAppendMs - baseMs);
        if (entry.epoch != 0) {
            out.signed(entry.epoch);
        }
        if (sequences) {
            out.signed(entry.firstSequence).signed(baseSequence);
        }
        long offset = 0;
        for (int i = 0; i < entry.batches; i++) {
            if (!oneRecord) {
                out.unsigned(entry.counts[i]);
            }
            out.unsigned(entry.baseOffsets[i] - offset);
            offset = entry.baseOffsets[i];
        }
        if (transactions) {
            out.unsigned(entry.openOffset + 1).unsigned(entry.markerOffset + 1);
            out.signed(entry.coordinatorEpoch);
            if (entry.isInTransaction()) {
                out.signed(entry.lastAppendMs - entry.openedMs);
            }
        }
        return out;
    }

    private ProducerEntry unpack(Unpacker in, ProducerEntry entry) {
        entry.producerId = baseId + in.signed();
        int flags = in.oneByte();
        long lastAppendMs = baseMs + in.signed();
        boolean sequences = (flags & HAS_SEQUENCES) != 0;
        short epoch = (flags & HAS_EPOCH) != 0 ? (short) in.signed() : 0;
        entry.restart(epoch, sequences ? (int) in.signed() : 0);
        int sequence = sequences ? (int) in.signed() : 0;
        long offset = 0;
        boolean oneRecord = (flags & BATCHES_MASK) == ONE_RECORD;
        for (int left = oneRecord ? 1 : flags & BATCHES_MASK; left > 0; left--) {
            int count = oneRecord ? 1 : (int) in.unsigned();
            offset += in.unsigned();
            entry.add(sequence, count, offset, lastAppendMs);
            sequence = entry.nextSequence();
        }
        entry.lastAppendMs = lastAppendMs;
        entry.arrival = ARRIVALS[flags >>> ARRIVAL_SHIFT];
        boolean transactions = (flags & HAS_TRANSACTIONS) != 0;
        entry.openOffset = transactions ? in.unsigned() - 1 : ProducerEntry.NONE;
        entry.markerOffset = transactions ? in.unsigned() - 1 : ProducerEntry.NONE;
        entry.coordinatorEpoch = transactions ? (int) in.signed() : ProducerEntry.NONE;
        entry.openedMs = entry.isInTransaction() ? lastAppendMs - in.signed() : 0;
        return entry;
    }

    private static ProducerEntry blank() {
        return new ProducerEntry(ProducerEntry.NONE, (short) 0, 0);
    }
}
