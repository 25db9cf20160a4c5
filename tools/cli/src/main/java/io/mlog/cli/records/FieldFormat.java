package io.mlog.cli.records;

import io.mlog.client.ConsumedRecord;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A text with fields of a record, such as {@code %p %o %k: %s\n}, as other tools have it. Keys and
 * values are printed byte by byte unless they are decoded; there is no line end but the one in the
 * text. Immutable.
 */
final class FieldFormat implements RecordForm {
    /** For the help, which takes a double percent sign for one. */
    static final String HELP =
            "%%t topic, %%p partition, %%o offset, %%T timestamp in ms, %%k key, %%s or %%v value, %%h headers,"
                    + " %%K and %%S lengths of key and value (-1 for null), %%%% a percent sign;"
                    + " \\n, \\t, \\r, \\0, \\\\ and \\xFF";

    /** Text between fields, or the letter of one. */
    private record Part(byte[] text, char field) {}

    private static final char TEXT = 0;

    private final List<Part> parts;

    private FieldFormat(List<Part> parts) {
        this.parts = List.copyOf(parts);
    }

    /**
     * Reads a format.
     *
     * @throws IllegalArgumentException naming what is not known, and the fields
     */
    static FieldFormat parse(String format) {
        List<Part> parts = new ArrayList<>();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        int i = 0;
        while (i < format.length()) {
            char c = format.charAt(i);
            char next = i + 1 < format.length() ? format.charAt(i + 1) : TEXT;
            if (c == '%' && next != '%') {
                parts.add(new Part(text.toByteArray(), TEXT));
                parts.add(new Part(new byte[0], field(next)));
                text.reset();
                i += 2;
            } else if (c == '%') {
                text.write('%');
                i += 2;
            } else if (c == '\\') {
                text.write(escaped(format, i + 1));
                i += next == 'x' ? 4 : 2;
            } else {
                int letter = format.codePointAt(i);
                text.writeBytes(Character.toString(letter).getBytes(StandardCharsets.UTF_8));
                i += Character.charCount(letter);
            }
        }
        parts.add(new Part(text.toByteArray(), TEXT));
        return new FieldFormat(parts);
    }

    private static char field(char letter) {
        return switch (letter) {
            case 't', 'p', 'o', 'T', 'k', 'h', 'K', 'S' -> letter;
            case 's', 'v' -> 's';
            default -> throw unknown("%" + (letter == TEXT ? "" : letter));
        };
    }

    private static int escaped(String format, int at) {
        char letter = at < format.length() ? format.charAt(at) : TEXT;
        return switch (letter) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '0' -> 0;
            case '\\' -> '\\';
            case 'x' -> {
                String digits = format.substring(at + 1, Math.min(format.length(), at + 3));
                if (!digits.matches("[0-9a-fA-F]{2}")) {
                    throw unknown("\\x" + digits);
                }
                yield Integer.parseInt(digits, 16);
            }
            default -> throw unknown("\\" + (letter == TEXT ? "" : letter));
        };
    }

    private static IllegalArgumentException unknown(String what) {
        return new IllegalArgumentException(
                "'" + what + "' is not a format field; use " + HELP.replace("%%", "%"));
    }

    /** Whether the key is printed. */
    boolean hasKey() {
        return parts.stream().anyMatch(part -> part.field() == 'k');
    }

    @Override
    public void print(ConsumedRecord record, DecodedRecord decoded, RecordPrinter out)
            throws IOException {
        for (Part part : parts) {
            switch (part.field()) {
                case TEXT -> out.write(part.text(), 0, part.text().length);
                case 'k' -> write(RecordForm.shown(decoded.key(), record.key()), out);
                case 's' -> write(RecordForm.shown(decoded.value(), record.value()), out);
                default -> write(Bytes.utf8(text(part.field(), record)), out);
            }
        }
    }

    private static String text(char field, ConsumedRecord record) {
        return switch (field) {
            case 't' -> record.partition().topic();
            case 'p' -> Integer.toString(record.partition().partition());
            case 'o' -> Long.toString(record.offset());
            case 'T' -> Long.toString(record.timestampMs());
            case 'K' -> Integer.toString(length(record.key()));
            case 'S' -> Integer.toString(length(record.value()));
            case 'h' -> headers(record.headers());
            default -> throw new IllegalStateException("field " + field);
        };
    }

    private static String headers(List<RecordHeader> headers) {
        StringBuilder text = new StringBuilder();
        for (RecordHeader header : headers) {
            text.append(text.isEmpty() ? "" : ",").append(header.key());
            Bytes value = header.value();
            if (value != null) {
                text.append('=').append(value.utf8());
            }
        }
        return text.toString();
    }

    private static int length(@Nullable Bytes bytes) {
        return bytes == null ? -1 : bytes.length();
    }

    private static void write(@Nullable Bytes bytes, RecordPrinter out) throws IOException {
        if (bytes != null) {
            out.write(bytes.array(), bytes.offset(), bytes.length());
        }
    }

    /** Reads the option. */
    static final class Converter implements ITypeConverter<FieldFormat> {
        @Override
        public FieldFormat convert(String text) {
            try {
                return parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
