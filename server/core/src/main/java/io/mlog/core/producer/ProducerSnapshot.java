package io.mlog.core.producer;

import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The producers of a partition as bytes, big-endian. Format 1 is written until the partition sees a
 * transaction.
 *
 * <pre>
 * offset size field
 *      0    1 format                    1 or 2
 *      1    4 number of producers       the least recently active first
 *      5    - producers:
 *      0    8 producer id
 *      8    2 epoch
 *     10    4 first sequence            of this epoch, as far as it was seen
 *     14    8 last append               ms since the epoch, broker's clock
 *     22    1 number of batches         up to 5, oldest first; in format 1 at least one
 *     23    - batches:
 *      0    4 base sequence
 *      4    4 number of records
 *      8    8 base offset
 *        format 2, behind each producer's batches:
 *      0    8 open transaction          its first offset, -1: none
 *      8    8 opened                    ms since the epoch, broker's clock
 *     16    8 last marker               its offset, -1: none
 *     24    4 coordinator epoch         of that marker
 *        format 2, behind the producers:
 *      0    8 first transactional offset
 *      8    4 number of ended transactions whose marker may not be committed
 *     12    - for each: first offset, marker's offset, 8 bytes each
 *   last    4 CRC-32C                   of all before
 * </pre>
 */
record ProducerSnapshot(ProducerTable producers, @Nullable UnstableOffsets unstable) {
    private static final byte PLAIN = 1;
    private static final byte TRANSACTIONAL = 2;
    private static final int HEADER_BYTES = 5;
    private static final int CRC_BYTES = 4;
    private static final int ENTRY_BYTES = 23;
    private static final int BATCH_BYTES = 16;
    private static final int TRANSACTION_BYTES = 28;
    private static final int UNSTABLE_BYTES = 12;
    private static final int ENDED_BYTES = 16;

    byte[] write() {
        int size = HEADER_BYTES + CRC_BYTES;
        if (unstable != null) {
            size +=
                    producers.size() * TRANSACTION_BYTES
                            + UNSTABLE_BYTES
                            + unstable.ended().size() * ENDED_BYTES;
        }
        int[] batches = {0};
        producers.forEach(entry -> batches[0] += entry.batches);
        byte[] bytes = new byte[size + producers.size() * ENTRY_BYTES + batches[0] * BATCH_BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.put(unstable == null ? PLAIN : TRANSACTIONAL).putInt(producers.size());
        producers.forEach(entry -> write(out, entry));
        if (unstable != null) {
            out.putLong(unstable.begin()).putInt(unstable.ended().size());
            unstable.ended()
                    .forEach(each -> out.putLong(each.firstOffset()).putLong(each.markerOffset()));
        }
        out.putInt(crc(out.duplicate().flip()));
        return bytes;
    }

    private void write(ByteBuffer out, ProducerEntry entry) {
        out.putLong(entry.producerId)
                .putShort(entry.epoch)
                .putInt(entry.firstSequence)
                .putLong(entry.lastAppendMs)
                .put((byte) entry.batches);
        for (int i = 0; i < entry.batches; i++) {
            out.putInt(entry.baseSequences[i])
                    .putInt(entry.counts[i])
                    .putLong(entry.baseOffsets[i]);
        }
        if (unstable != null) {
            out.putLong(entry.openOffset)
                    .putLong(entry.openedMs)
                    .putLong(entry.markerOffset)
                    .putInt(entry.coordinatorEpoch);
        }
    }

    /**
     * Reads from position 0.
     *
     * @throws IllegalArgumentException when the bytes are not a snapshot of a known format
     */
    static ProducerSnapshot read(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES + CRC_BYTES
                || (in.get(0) != PLAIN && in.get(0) != TRANSACTIONAL)) {
            throw new IllegalArgumentException(
                    "not a producer snapshot of format 1 or 2: "
                            + Plural.of(in.remaining(), "byte"));
        }
        int end = in.limit() - CRC_BYTES;
        int expected = in.getInt(end);
        int found = crc(in.duplicate().limit(end));
        if (expected != found) {
            throw new IllegalArgumentException(
                    "the stored checksum of the producer snapshot is %08x, but the computed checksum is %08x"
                            .formatted(expected, found));
        }
        in.limit(end).position(1);
        return body(in, in.get(0) == TRANSACTIONAL);
    }

    private static ProducerSnapshot body(ByteBuffer in, boolean transactional) {
        int count = in.getInt();
        ProducerTable producers = new ProducerTable();
        for (int i = 0; i < count; i++) {
            needs(in, ENTRY_BYTES);
            long producerId = in.getLong();
            producers.put(entry(in, producerId, transactional));
        }
        UnstableOffsets unstable = transactional ? unstable(in, producers) : null;
        if (producers.size() != count || in.hasRemaining()) {
            throw new IllegalArgumentException(
                    "the producer snapshot declares %s, but contains %d and %s"
                            .formatted(
                                    Plural.of(count, "producer"),
                                    producers.size(),
                                    Plural.of(in.remaining(), "trailing byte")));
        }
        return new ProducerSnapshot(producers, unstable);
    }

    private static UnstableOffsets unstable(ByteBuffer in, ProducerTable producers) {
        needs(in, UNSTABLE_BYTES);
        UnstableOffsets unstable = new UnstableOffsets(in.getLong());
        for (int left = in.getInt(); left > 0; left--) {
            needs(in, ENDED_BYTES);
            unstable.ended(in.getLong(), in.getLong());
        }
        producers.forEach(entry -> {
            if (entry.isInTransaction()) {
                unstable.opened(entry.openOffset);
            }
        });
        return unstable;
    }

    private static ProducerEntry entry(ByteBuffer in, long producerId, boolean transactional) {
        ProducerEntry entry = new ProducerEntry(producerId, in.getShort(), in.getInt());
        entry.arrival = Arrival.REPLAYED;
        entry.lastAppendMs = in.getLong();
        int batches = in.get();
        if (batches < (transactional ? 0 : 1) || batches > ProducerEntry.REMEMBERED) {
            throw new IllegalArgumentException(
                    "the producer snapshot has an invalid batch count of %d for producer %d"
                            .formatted(batches, producerId));
        }
        needs(in, batches * BATCH_BYTES);
        for (int i = 0; i < batches; i++) {
            entry.add(in.getInt(), in.getInt(), in.getLong(), entry.lastAppendMs);
        }
        if (transactional) {
            needs(in, TRANSACTION_BYTES);
            entry.openOffset = in.getLong();
            entry.openedMs = in.getLong();
            entry.markerOffset = in.getLong();
            entry.coordinatorEpoch = in.getInt();
        }
        return entry;
    }

    private static void needs(ByteBuffer in, int bytes) {
        if (in.remaining() < bytes) {
            throw new IllegalArgumentException(
                    "the producer snapshot is truncated at byte %d: %s missing"
                            .formatted(
                                    in.limit(),
                                    Plural.of(bytes - in.remaining(), "byte is", "bytes are")));
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
