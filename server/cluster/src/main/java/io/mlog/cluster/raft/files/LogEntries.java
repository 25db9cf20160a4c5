package io.mlog.cluster.raft.files;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * The format of entries in a file of Ratis's log.
 *
 * <table>
 * <caption>{@code log_inprogress_N}, and {@code log_N-M} once it is closed</caption>
 * <tr><td>8 bytes</td><td>{@code RaftLog1}</td></tr>
 * <tr><td>entries</td><td>varint of the length, that many bytes, CRC-32C of both (4
 * bytes)</td></tr>
 * <tr><td>rest</td><td>zeros, allocated in advance</td></tr>
 * </table>
 */
public final class LogEntries {
    static final ByteBuffer HEADER =
            ByteBuffer.wrap("RaftLog1".getBytes(StandardCharsets.US_ASCII)).asReadOnlyBuffer();
    static final int HEADER_BYTES = 8;
    static final long MOST_FILE_BYTES = 64 << 20;

    private static final ByteBuffer ZEROS = ByteBuffer.allocate(4096);
    private static final int CRC_BYTES = 4;
    private static final byte TAG_OF_TERM = 0x08;
    private static final int LEAST_ENTRY_BYTES = 2 + CRC_BYTES;
    private static final int MOST_ENTRY_BYTES = 1 << 20;

    private LogEntries() {}

    static boolean hasHeader(ByteBuffer bytes) {
        return bytes.limit() >= HEADER_BYTES && bytes.slice(0, HEADER_BYTES).equals(HEADER);
    }

    /** Bytes of the whole entry that begins at {@code start}, 0 when there is none. */
    public static int sizeAt(ByteBuffer bytes, int start) {
        int position = start;
        long length = 0;
        int shift = 0;
        byte next;
        do {
            if (position >= bytes.limit() || shift > 28) {
                return 0;
            }
            next = bytes.get(position++);
            length |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        if (length < 1
                || length > MOST_ENTRY_BYTES
                || position + length + CRC_BYTES > bytes.limit()) {
            return 0;
        }
        int end = position + (int) length;
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(start, end - start));
        return (int) crc.getValue() == bytes.getInt(end) ? end + CRC_BYTES - start : 0;
    }

    /** The entry at {@code start}, which is {@code size} bytes long. */
    static LogEntryProto read(ByteBuffer bytes, int start, int size)
            throws InvalidProtocolBufferException {
        int begin = start;
        while (bytes.get(begin++) < 0) {
            // Skips the length in front of the entry, whose last byte is not negative.
        }
        return LogEntryProto.parseFrom(bytes.slice(begin, start + size - CRC_BYTES - begin));
    }

    /** Position of the first whole entry after a broken one, 0 when there is none. */
    static int wholeBehind(ByteBuffer bytes, int broken) {
        if (isZero(bytes, broken)) {
            return 0;
        }
        for (int later = broken + 1; later <= bytes.limit() - LEAST_ENTRY_BYTES; later++) {
            if (mayBegin(bytes, later) && sizeAt(bytes, later) > 0) {
                return later;
            }
        }
        return 0;
    }

    static boolean isZero(ByteBuffer bytes, int from) {
        for (int at = from; at < bytes.limit(); at += ZEROS.limit()) {
            int count = Math.min(ZEROS.limit(), bytes.limit() - at);
            if (!bytes.slice(at, count).equals(ZEROS.slice(0, count))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Every entry's message begins with its term: this check avoids most checksums during the
     * search.
     */
    private static boolean mayBegin(ByteBuffer bytes, int start) {
        int position = start;
        while (position < start + 4 && bytes.get(position) < 0) {
            position++;
        }
        return bytes.get(position + 1) == TAG_OF_TERM;
    }
}
