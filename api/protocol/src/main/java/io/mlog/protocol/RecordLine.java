package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A record in the one-line JSON format that commands print and read: {@code
 * {"partition":0,"offset":5,"timestampMs":1764000000000,"key":"k","value":"text"}}. Unlike in
 * protocol messages, keys and values are plain text. Bytes that are not valid UTF-8 are
 * base64-encoded, in a field whose name ends in {@code Base64}. Unknown fields are rejected,
 * because a misspelled name would lose data. The fields that decoding adds are ignored, so that a
 * copy has the stored bytes.
 *
 * @param partition the source or target partition; empty if the line has none
 */
public record RecordLine(OptionalInt partition, NewRecord record) {
    private static final int MAX_QUOTED_CHARS = 256;

    /**
     * Reads a line.
     *
     * @return empty when the line is blank
     * @throws MlogException INVALID_REQUEST, naming the invalid field or position
     */
    public static Optional<RecordLine> read(Bytes line) {
        if (isUtf16(line)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the line is encoded in UTF-16: convert the input to UTF-8");
        }
        try {
            return read(line, false);
        } catch (IOException e) {
            throw new IllegalStateException("reading from an array cannot fail", e);
        }
    }

    private static Optional<RecordLine> read(Bytes line, boolean large) throws IOException {
        try (JsonParser parser = Json.parser(line, large)) {
            JsonReader in = new JsonReader(parser);
            try {
                return parser.nextToken() == null ? Optional.empty() : Optional.of(read(in));
            } catch (JsonProcessingException e) {
                if (e instanceof StreamConstraintsException && !large) {
                    // A decoded value may be nested deeply, or have long names and numbers.
                    return read(line, true);
                }
                throw in.notJson(e);
            }
        }
    }

    /** By its mark, or by the zeros that each ASCII character then has. */
    private static boolean isUtf16(Bytes line) {
        if (line.length() < 2) {
            return false;
        }
        byte first = line.array()[line.offset()];
        return first == 0
                || line.array()[line.offset() + 1] == 0
                || first == (byte) 0xFF
                || first == (byte) 0xFE;
    }

    private static RecordLine read(JsonReader in) throws IOException {
        OptionalInt partition = OptionalInt.empty();
        OptionalLong timestampMs = OptionalLong.empty();
        TextOrBytes key = new TextOrBytes("key");
        TextOrBytes value = new TextOrBytes("value");
        List<RecordHeader> headers = List.of();
        in.wholeObject();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            if (key.takes(field, in) || value.takes(field, in)) {
                continue;
            }
            switch (field) {
                case "partition" -> partition = OptionalInt.of(in.int32(0, Integer.MAX_VALUE));
                case "offset" -> in.int64(); // where it was; the log gives it another one
                case "timestampMs" -> timestampMs = in.timestampMs();
                case "headers" -> headers = in.list(() -> header(in));
                case "decoded", "decodedKey", "decodeError", "decodeKeyError" -> in.skip();
                case "receipt", "deliveryCount", "lockDurationMs" -> in.skip();
                default ->
                        throw unknown(
                                field,
                                "partition, offset, timestampMs, key, value, headers, keyBase64 and valueBase64",
                                in);
            }
        }
        in.end();
        NewRecord record = new NewRecord(key.bytes, value.required(in), headers, timestampMs);
        return new RecordLine(partition, record);
    }

    private static RecordHeader header(JsonReader in) throws IOException {
        String key = null;
        TextOrBytes value = new TextOrBytes("value");
        in.object();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            if (field.equals("key")) {
                key = in.string();
            } else if (!value.takes(field, in)) {
                throw unknown(field, "key, value and valueBase64", in);
            }
        }
        return new RecordHeader(in.required("key", key), value.required(in));
    }

    private static MlogException unknown(String field, String known, JsonReader in) {
        String quoted = field.substring(0, Math.min(field.length(), MAX_QUOTED_CHARS));
        return in.refuse("unknown field '" + quoted + "': the valid fields are " + known);
    }

    /** A field that is text under its name, and base64 under the longer one. */
    private static final class TextOrBytes {
        private final String name;
        private boolean present;
        private @Nullable Bytes bytes;

        TextOrBytes(String name) {
            this.name = name;
        }

        /** Reads the present value if {@code field} is one of the two names. */
        boolean takes(String field, JsonReader in) throws IOException {
            boolean text = field.equals(name);
            if (!text && !field.equals(name + "Base64")) {
                return false;
            }
            if (present) {
                throw in.refuse("field '" + name + "' appears twice");
            }
            present = true;
            bytes = text ? utf8(in) : in.bytesOrNull();
            return true;
        }

        @Nullable Bytes required(JsonReader in) {
            if (!present) {
                throw in.refuse("field '" + name + "' is missing: set it to a string or null");
            }
            return bytes;
        }

        private static @Nullable Bytes utf8(JsonReader in) throws IOException {
            String text = in.stringOrNull();
            if (text == null) {
                return null;
            }
            try {
                ByteBuffer encoded =
                        StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
                return Bytes.of(encoded.array(), encoded.arrayOffset(), encoded.remaining());
            } catch (CharacterCodingException e) {
                throw in.refuse("field '" + in.path() + "' contains an unpaired surrogate");
            }
        }
    }
}
