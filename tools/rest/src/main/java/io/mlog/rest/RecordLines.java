package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.services.text.JsonText;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The body of a response with records, in the format that {@link io.mlog.protocol.RecordLine}
 * reads: as lines, or as server-sent events. Owned by one thread at a time.
 */
final class RecordLines {
    /** Longer text is sent as base64 if escaping its control characters would double its size. */
    private static final int LARGE_TEXT_BYTES = 64 << 10;

    private static final int ESCAPE_BYTES = 6;
    private static final int LINE_END_BYTES = 512;

    private final Buffer out = new Buffer();
    private final boolean events;
    private final int maxBytes;
    private final long maxRecords;
    private int records;

    private static final class Buffer extends ByteArrayOutputStream {
        /** Leaves room for the end of the line, which would otherwise double a large buffer. */
        void writeLarge(byte[] bytes) {
            int needed = count + bytes.length + LINE_END_BYTES;
            if (needed > buf.length) {
                buf = Arrays.copyOf(buf, Math.max(needed, count + count / 2));
            }
            writeBytes(bytes);
        }

        ByteBuffer view() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }

    /** The last record may exceed {@code maxBytes}. */
    RecordLines(boolean events, int maxBytes, long maxRecords) {
        this.events = events;
        this.maxBytes = maxBytes;
        this.maxRecords = maxRecords;
    }

    int records() {
        return records;
    }

    long recordsLeft() {
        return maxRecords - records;
    }

    int sizeBytes() {
        return out.size();
    }

    int bytesLeft() {
        return maxBytes - out.size();
    }

    boolean isFull() {
        return recordsLeft() <= 0 || bytesLeft() <= 0;
    }

    ByteBuffer bytes() {
        return out.view();
    }

    /** Adds a record; {@code after} is the position after it. */
    void add(int partition, FetchedRecord record, DecodedRecord decoded, Cursor after) {
        if (events) {
            write("id: " + after.text() + "\ndata: ");
        }
        fields(partition, record, decoded);
        write(events ? "}\n\n" : "}\n");
        records++;
    }

    /** The lock of a record that a share group delivers. */
    record Lock(String receipt, int deliveryCount, int durationMs) {}

    /** Adds a line for a record of a share group. */
    void addLocked(int partition, FetchedRecord record, DecodedRecord decoded, Lock lock) {
        fields(partition, record, decoded);
        write(
                ",\"deliveryCount\":"
                        + lock.deliveryCount
                        + ",\"lockDurationMs\":"
                        + lock.durationMs
                        + ",\"receipt\":\""
                        + lock.receipt
                        + "\"}\n");
        records++;
    }

    private void fields(int partition, FetchedRecord record, DecodedRecord decoded) {
        write(
                "{\"partition\":"
                        + partition
                        + ",\"offset\":"
                        + record.offset()
                        + ",\"timestampMs\":"
                        + record.timestampMs());
        field("key", record.key());
        field("value", record.value());
        String before = ",\"headers\":[";
        for (RecordHeader header : record.headers()) {
            write(before + "{\"key\":" + JsonText.of(header.key()));
            field("value", header.value());
            write("}");
            before = ",";
        }
        write(record.headers().isEmpty() ? "" : "]");
        decodedFields(decoded.key(), "decodedKey", "decodeKeyError");
        decodedFields(decoded.value(), "decoded", "decodeError");
    }

    void write(String text) {
        out.writeBytes(text.getBytes(UTF_8));
    }

    private void decodedFields(Optional<DecodedRecord.Part> part, String name, String errorName) {
        part.flatMap(DecodedRecord.Part::json)
                .ifPresent(json -> {
                    write(",\"" + name + "\":");
                    out.writeLarge(json.getBytes(UTF_8));
                });
        part.flatMap(DecodedRecord.Part::problem)
                .ifPresent(problem -> write(",\"" + errorName + "\":" + JsonText.of(problem)));
    }

    private void field(String name, @Nullable Bytes bytes) {
        if (bytes == null) {
            write(",\"" + name + "\":null");
        } else if (isUtf8(bytes) && !isCostlyAsText(bytes)) {
            write(",\"" + name + "\":\"");
            escape(bytes);
            write("\"");
        } else {
            write(",\"" + name + "Base64\":\"");
            ByteBuffer encoded =
                    Base64.getEncoder()
                            .encode(ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()));
            out.write(encoded.array(), 0, encoded.limit());
            write("\"");
        }
    }

    /** Decodes in pieces, so that a large value is not copied. */
    private static boolean isUtf8(Bytes bytes) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
        CharBuffer piece = CharBuffer.allocate(Math.clamp(bytes.length(), 2, 4096));
        CoderResult result;
        do {
            result = decoder.decode(in, piece.clear(), true);
        } while (result.isOverflow());
        return !result.isError();
    }

    private static boolean isCostlyAsText(Bytes bytes) {
        if (bytes.length() <= LARGE_TEXT_BYTES) {
            return false;
        }
        long addedBytes = 0;
        for (int i = 0; i < bytes.length(); i++) {
            addedBytes += isControl(bytes.array()[bytes.offset() + i]) ? ESCAPE_BYTES - 1 : 0;
        }
        return addedBytes > bytes.length();
    }

    private static boolean isControl(byte value) {
        return value >= 0 && value < ' ';
    }

    private void escape(Bytes text) {
        byte[] array = text.array();
        int end = text.offset() + text.length();
        int plainStart = text.offset();
        for (int i = plainStart; i < end; i++) {
            if (isControl(array[i]) || array[i] == '"' || array[i] == '\\') {
                out.write(array, plainStart, i - plainStart);
                write(escaped(array[i]));
                plainStart = i + 1;
            }
        }
        out.write(array, plainStart, end - plainStart);
    }

    private static String escaped(byte value) {
        return switch (value) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u00" + HexFormat.of().toHexDigits(value);
        };
    }
}
