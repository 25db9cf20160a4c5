package io.mlog.groups.embed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * A record of the offsets topic with what one group had in a deleted topic. Only mlog knows its
 * types; Kafka's tools skip them. A different layout needs a new type.
 *
 * <pre>
 * key    int16    30000 for committed offsets, 30001 for the partitions of a share group
 *        uuid     topic ID
 *        int32    block: the partition number divided by 32, which bounds the record's size
 *        bytes    group ID in UTF-8, up to the end
 * value  for each partition, up to the end:
 *        varint   partition
 *        varlong  committed offset; -1 for a share group, whose state stays at its coordinator
 *        varint   leader epoch, or -1
 *        varint   length of the metadata
 *        bytes    metadata in UTF-8
 * </pre>
 *
 * @param value null in a tombstone
 */
record KeptRecord(RecordKey key, byte @Nullable [] value) {
    private static final short OFFSETS = 30_000;
    private static final short SHARE_PARTITIONS = 30_001;
    private static final int PARTITIONS_PER_BLOCK = 32;
    private static final int KEY_BYTES = 22;
    private static final int MAX_NUMBERS_BYTES = 25;

    /** Ordered by group first. */
    record RecordKey(String group, Uuid topicId, boolean share, int block)
            implements Comparable<RecordKey> {
        private static final Comparator<RecordKey> ORDER =
                Comparator.comparing(RecordKey::group)
                        .thenComparing(RecordKey::share)
                        .thenComparingInt(RecordKey::block)
                        .thenComparing(RecordKey::topicId);

        static RecordKey of(String group, Uuid topicId, boolean share, int partition) {
            return new RecordKey(group, topicId, share, partition / PARTITIONS_PER_BLOCK);
        }

        @Override
        public int compareTo(RecordKey other) {
            return ORDER.compare(this, other);
        }
    }

    /** What the group had in one partition. */
    record Offset(int partition, long offset, int leaderEpoch, String metadata) {}

    static KeptRecord of(RecordKey key, Collection<Offset> offsets) {
        int mostBytes =
                offsets.stream()
                        .mapToInt(each -> MAX_NUMBERS_BYTES + 3 * each.metadata.length())
                        .sum();
        ByteBuffer value = ByteBuffer.allocate(mostBytes);
        for (Offset each : offsets) {
            byte[] metadata = each.metadata.getBytes(UTF_8);
            ByteUtils.writeVarint(each.partition, value);
            ByteUtils.writeVarlong(each.offset, value);
            ByteUtils.writeVarint(each.leaderEpoch, value);
            ByteUtils.writeVarint(metadata.length, value);
            value.put(metadata);
        }
        return new KeptRecord(key, Arrays.copyOf(value.array(), value.position()));
    }

    static KeptRecord tombstone(RecordKey key) {
        return new KeptRecord(key, null);
    }

    /** Returns null for a record of another type. */
    static @Nullable KeptRecord read(Record record) {
        if (record.keySize() < KEY_BYTES) {
            return null;
        }
        ByteBuffer key = record.key().duplicate();
        short type = key.getShort();
        if (type != OFFSETS && type != SHARE_PARTITIONS) {
            return null;
        }
        Uuid topicId = new Uuid(key.getLong(), key.getLong());
        int block = key.getInt();
        return new KeptRecord(
                new RecordKey(Utils.utf8(key), topicId, type == SHARE_PARTITIONS, block),
                record.hasValue() ? Utils.toArray(record.value()) : null);
    }

    SimpleRecord write(long nowMs) {
        byte[] group = key.group.getBytes(UTF_8);
        ByteBuffer encoded =
                ByteBuffer.allocate(KEY_BYTES + group.length)
                        .putShort(key.share ? SHARE_PARTITIONS : OFFSETS)
                        .putLong(key.topicId.getMostSignificantBits())
                        .putLong(key.topicId.getLeastSignificantBits())
                        .putInt(key.block)
                        .put(group);
        return new SimpleRecord(nowMs, encoded.array(), value);
    }

    /** Empty for a tombstone. */
    List<Offset> offsets() {
        List<Offset> offsets = new ArrayList<>();
        ByteBuffer encoded = ByteBuffer.wrap(value == null ? new byte[0] : value);
        while (encoded.hasRemaining()) {
            int partition = ByteUtils.readVarint(encoded);
            long offset = ByteUtils.readVarlong(encoded);
            int leaderEpoch = ByteUtils.readVarint(encoded);
            byte[] metadata = new byte[ByteUtils.readVarint(encoded)];
            encoded.get(metadata);
            offsets.add(new Offset(partition, offset, leaderEpoch, new String(metadata, UTF_8)));
        }
        return offsets;
    }
}
