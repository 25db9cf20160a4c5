package io.mlog.storage.journal;

import io.mlog.storage.file.FileStore;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a round. A round starts on a block boundary and is padded with zeros to the next
 * one, so a torn write cannot damage an earlier round. Big-endian:
 *
 * <pre>
 * position size field
 *        0    4 magic "mjnl"
 *        4    4 CRC-32C from position 8 to the end of the entries
 *        8    8 journal ID
 *       16    8 address of this round
 *       24    8 address at which the previous round ends
 *       32    4 length of the entries
 *       36    - the entries, see JournalEntry
 * </pre>
 *
 * <p>A file gets a new number when it is reused, so rounds from its earlier use have the wrong
 * address. The journal ID is random, so a producer cannot send bytes that pass for a round.
 */
public record RoundHeader(long journalId, long address, long previousEnd, int entriesBytes) {
    static final int BYTES = 36;
    public static final int BLOCK_BYTES = FileStore.BLOCK_BYTES;

    private static final int MAGIC = 0x6d6a_6e6c;
    private static final int CRC_AT = 4;
    private static final int CHECKED_FROM = 8;

    /** The header at index {@code at}, without a check of the checksum; null if there is none. */
    public static @Nullable RoundHeader read(ByteBuffer file, int at) {
        return file.limit() - at < BYTES || file.getInt(at) != MAGIC
                ? null
                : new RoundHeader(
                        file.getLong(at + 8),
                        file.getLong(at + 16),
                        file.getLong(at + 24),
                        file.getInt(at + 32));
    }

    /** Writes this header before the entries, which are already in {@code round}. */
    void write(ByteBuffer round) {
        round.putInt(0, MAGIC).putLong(8, journalId).putLong(16, address);
        round.putLong(24, previousEnd).putInt(32, entriesBytes);
        round.putInt(CRC_AT, crc(round, 0));
    }

    /** Whether the round at index {@code at} is complete and has the right checksum. */
    public boolean isIntact(ByteBuffer file, int at) {
        return entriesBytes >= 0
                && entriesBytes <= file.limit() - at - BYTES
                && file.getInt(at + CRC_AT) == crc(file, at);
    }

    private int crc(ByteBuffer file, int at) {
        CRC32C crc = new CRC32C();
        crc.update(file.slice(at + CHECKED_FROM, BYTES - CHECKED_FROM + entriesBytes));
        return (int) crc.getValue();
    }

    /** Size of the round with its header and padding. */
    public int sizeBytes() {
        return (BYTES + entriesBytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }
}
