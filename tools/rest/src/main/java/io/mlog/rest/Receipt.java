package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Identifies the lock of one record, so that any broker can acknowledge the record without state.
 * It grants nothing: the ACLs of the acknowledging user apply. The text is URL-safe base64 of:
 *
 * <pre>
 * 1 byte    version
 * 16 bytes  topic ID
 * 4 bytes   partition
 * 8 bytes   offset
 * n bytes   holder ID
 * 4 bytes   CRC-32 of the group name and the preceding bytes
 * </pre>
 */
record Receipt(TopicId topicId, int partition, long offset, String holderId) {
    static final int MAX_CHARS = 256;

    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 33;

    String text(String group) {
        byte[] holder = holderId.getBytes(UTF_8);
        ByteBuffer bytes =
                ByteBuffer.allocate(FIXED_BYTES + holder.length)
                        .put(VERSION)
                        .putLong(topicId.mostSignificantBits())
                        .putLong(topicId.leastSignificantBits())
                        .putInt(partition)
                        .putLong(offset)
                        .put(holder);
        bytes.putInt(checksum(group, bytes.array()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /** Empty if the text is not a complete receipt of that group. */
    static Optional<Receipt> parse(String text, String group) {
        if (text.length() > MAX_CHARS) {
            return Optional.empty();
        }
        byte[] array;
        try {
            array = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(array);
        if (array.length <= FIXED_BYTES
                || bytes.get() != VERSION
                || bytes.getInt(array.length - Integer.BYTES) != checksum(group, array)) {
            return Optional.empty();
        }
        Receipt receipt =
                new Receipt(
                        new TopicId(bytes.getLong(), bytes.getLong()),
                        bytes.getInt(),
                        bytes.getLong(),
                        new String(array, bytes.position(), array.length - FIXED_BYTES, UTF_8));
        return Optional.of(receipt).filter(_ -> receipt.partition >= 0 && receipt.offset >= 0);
    }

    private static int checksum(String group, byte[] receipt) {
        CRC32 crc = new CRC32();
        crc.update(group.getBytes(UTF_8));
        crc.update(receipt, 0, receipt.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
