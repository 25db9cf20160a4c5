package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Reads one {@link RecordLine}. Owned by one thread. */
final class RecordLineReader {
    private static final int MAX_QUOTED_CHARS = 256;
    private static final String FIELDS =
            "partition, offset, timestampMs, key, value, headers, keyBase64 and valueBase64";
    private static final Bytes KCAT_START = Bytes.utf8("{\"topic\":\"");

    /** Go writes this escape for a byte that is not UTF-8, and never for the character itself. */
    private static final Bytes LOST_BYTE = Bytes.utf8("\\ufffd");

    private final JsonReader in;
    private final boolean anyTool;

    /** ISO 8859-1 if each character stands for a byte: kcat puts binary data into its strings. */
    private final Charset charset;

    private final TextOrBytes key = new TextOrBytes("key");
    private final TextOrBytes value = new TextOrBytes("value");
    private OptionalInt partition = OptionalInt.empty();
    private OptionalLong timestampMs = OptionalLong.empty();
    private @Nullable List<RecordHeader> headers;
    private boolean hasOffset;
    private boolean hasTs;
    private boolean fromKcat;
    private boolean fromRpk;

    private RecordLineReader(JsonReader in, boolean anyTool, Charset charset) {
        this.in = in;
        this.anyTool = anyTool;
        this.charset = charset;
    }

    static Optional<RecordLine> read(Bytes line, boolean anyTool) {
        if (isUtf16(line)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the line is encoded in UTF-16: convert the input to UTF-8");
        }
        try {
            return read(line, anyTool, false);
        } catch (IOException e) {
            throw new IllegalStateException("reading from an array cannot fail", e);
        }
    }

    private static Optional<RecordLine> read(Bytes line, boolean anyTool, boolean large)
            throws IOException {
        boolean binary = anyTool && hasAt(line, 0, KCAT_START) && !isUtf8(line);
        Bytes json =
                binary
                        ? Bytes.utf8(
                                new String(line.array(), line.offset(), line.length(), ISO_8859_1))
                        : line;
        try (JsonParser parser = Json.parser(json, large)) {
            JsonReader in = new JsonReader(parser);
            try {
                return parser.nextToken() == null
                        ? Optional.empty()
                        : Optional.of(
                                new RecordLineReader(in, anyTool, binary ? ISO_8859_1 : UTF_8)
                                        .record(line));
            } catch (JsonProcessingException e) {
                if (e instanceof StreamConstraintsException && !large) {
                    // A decoded value may be nested deeply, or have long names and numbers.
                    return read(line, anyTool, true);
                }
                throw in.notJson(e);
            }
        }
    }

    private RecordLine record(Bytes line) throws IOException {
        in.wholeObject();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            if (!key.takes(field) && !value.takes(field)) {
                readField(field);
            }
        }
        in.end();
        if (!charset.equals(UTF_8) && !fromKcat) {
            throw in.refuse("the text is not valid UTF-8");
        }
        // Seconds that are stored as milliseconds would make retention delete the record.
        if ((fromRpk || hasTs) && !hasOffset) {
            throw in.refuse("the unit of the timestamp is unknown: name the field 'timestampMs'");
        }
        if (fromRpk && hasLostBytes(line)) {
            throw in.refuse(
                    "rpk has replaced bytes that are not UTF-8 with \\ufffd: export binary records with kcat -J");
        }
        // rpk omits the value of a tombstone.
        Bytes bytes = fromRpk && partition.isPresent() ? value.bytes : value.required();
        return new RecordLine(
                partition, new NewRecord(key.bytes, bytes, headersToWrite(), timestampMs));
    }

    /** A line with an offset was read from a log, so its condition and its ID have been applied. */
    private List<RecordHeader> headersToWrite() {
        if (headers == null) {
            return List.of();
        }
        return hasOffset
                ? headers.stream().filter(each -> !AppendHeaders.contains(each.key())).toList()
                : headers;
    }

    private void readField(String field) throws IOException {
        switch (field) {
            case "partition" -> {
                rejectRepetition(field, partition.isPresent());
                partition = OptionalInt.of(in.int32(0, Integer.MAX_VALUE));
            }
            case "offset" -> {
                in.int64(); // The log assigns a new offset.
                hasOffset = true;
            }
            case "timestampMs" -> readTimestamp();
            case "headers" -> {
                rejectRepetition(field, headers != null);
                headers = anyTool && in.standsOnObject() ? headersByName() : in.list(this::header);
            }
            default -> {
                if (RecordLine.OUTPUT_FIELDS.contains(field)) {
                    in.skip();
                } else if (anyTool) {
                    readFieldOfOtherTool(field);
                } else {
                    throw unknown(field, FIELDS);
                }
            }
        }
    }

    private void readFieldOfOtherTool(String field) throws IOException {
        switch (field) {
            case "topic", "tstype", "broker" -> in.skip();
            case "payload" -> {
                value.set(text());
                fromKcat = true;
            }
            case "ts" -> {
                readTimestamp();
                hasTs = true;
            }
            case "timestamp" -> {
                readTimestamp();
                fromRpk = true;
            }
            case "value_size" ->
                    throw in.refuse("the record has no value: run rpk without --meta-only");
            default -> throw unknown(field, FIELDS);
        }
    }

    private void readTimestamp() throws IOException {
        rejectRepetition("timestampMs", timestampMs.isPresent());
        timestampMs = in.timestampMs();
    }

    private RecordHeader header() throws IOException {
        if (anyTool && in.standsOnString()) {
            // In kcat's array, names and values alternate.
            String name = encoded(in.string()).utf8();
            in.nextElement();
            return new RecordHeader(name, text());
        }
        String name = null;
        TextOrBytes content = new TextOrBytes("value");
        in.object();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            if (field.equals("key")) {
                rejectRepetition(field, name != null);
                name = encoded(in.string()).utf8();
            } else if (!content.takes(field)) {
                throw unknown(field, "key, value and valueBase64");
            }
        }
        return new RecordHeader(in.required("key", name), content.required());
    }

    /** A name may occur several times. */
    private List<RecordHeader> headersByName() throws IOException {
        List<RecordHeader> named = new ArrayList<>();
        for (String name = in.nextField(); name != null; name = in.nextField()) {
            named.add(new RecordHeader(encoded(name).utf8(), text()));
        }
        return named;
    }

    private @Nullable Bytes text() throws IOException {
        return in.isNull() ? null : encoded(in.string());
    }

    private Bytes encoded(String text) {
        try {
            ByteBuffer encoded = charset.newEncoder().encode(CharBuffer.wrap(text));
            return Bytes.of(encoded.array(), encoded.arrayOffset(), encoded.remaining());
        } catch (CharacterCodingException e) {
            throw in.refuse(
                    charset.equals(UTF_8)
                            ? "field '" + in.path() + "' contains an unpaired surrogate"
                            : "the text is not valid UTF-8");
        }
    }

    private void rejectRepetition(String field, boolean repeated) {
        if (repeated) {
            throw in.refuse("field '" + field + "' appears twice");
        }
    }

    private MlogException unknown(String field, String known) {
        String quoted = field.substring(0, Math.min(field.length(), MAX_QUOTED_CHARS));
        return in.refuse("unknown field '" + quoted + "': the valid fields are " + known);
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

    private static boolean isUtf8(Bytes line) {
        return !UTF_8.newDecoder()
                .decode(line.asByteBuffer(), CharBuffer.allocate(line.length()), true)
                .isError();
    }

    private static boolean hasLostBytes(Bytes line) {
        int index = 0;
        while (index < line.length()) {
            boolean escape = line.array()[line.offset() + index] == '\\';
            if (escape && hasAt(line, index, LOST_BYTE)) {
                return true;
            }
            index += escape ? 2 : 1;
        }
        return false;
    }

    private static boolean hasAt(Bytes line, int index, Bytes part) {
        return index + part.length() <= line.length()
                && Bytes.of(line.array(), line.offset() + index, part.length()).equals(part);
    }

    /** A field that is text under its name, and base64 under the longer one. */
    private final class TextOrBytes {
        private final String name;
        private boolean present;
        private @Nullable Bytes bytes;

        TextOrBytes(String name) {
            this.name = name;
        }

        /** Reads the present value if {@code field} is one of the two names. */
        boolean takes(String field) throws IOException {
            boolean isText = field.equals(name);
            if (!isText && !field.equals(name + "Base64")) {
                return false;
            }
            String document = isText && anyTool ? in.document() : null;
            if (document != null) {
                set(encoded(document));
            } else {
                set(isText ? text() : in.bytesOrNull());
            }
            return true;
        }

        void set(@Nullable Bytes read) {
            rejectRepetition(name, present);
            present = true;
            bytes = read;
        }

        @Nullable Bytes required() {
            if (!present) {
                throw in.refuse("field '" + name + "' is missing: set it to a string or null");
            }
            return bytes;
        }
    }
}
