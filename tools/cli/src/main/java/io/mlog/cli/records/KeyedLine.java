package io.mlog.cli.records;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.Arrays;
import java.util.Optional;

/** Splits a line into a key, a separator and a value. */
final class KeyedLine {
    private KeyedLine() {}

    /**
     * The record of a line, split at the first separator after {@code skipped} bytes; empty when
     * there is none.
     */
    static Optional<NewRecord> split(Bytes line, byte[] separator, int skipped) {
        byte[] array = line.array();
        int last = line.offset() + line.length() - separator.length;
        for (int i = line.offset() + skipped; i <= last; i++) {
            if (Arrays.equals(array, i, i + separator.length, separator, 0, separator.length)) {
                int valueStart = i + separator.length;
                return Optional.of(
                        NewRecord.of(
                                Bytes.of(array, line.offset(), i - line.offset()),
                                Bytes.of(
                                        array,
                                        valueStart,
                                        line.offset() + line.length() - valueStart)));
            }
        }
        return Optional.empty();
    }

    /** The length of the JSON object, array or string at the start of a line; otherwise 0. */
    static int jsonLength(Bytes line) {
        int depth = 0;
        boolean inString = false;
        boolean escaped = false;
        for (int i = 0; i < line.length(); i++) {
            byte next = line.array()[line.offset() + i];
            if (inString) {
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
            } else if (next == '"') {
                inString = true;
            } else if (next == '{' || next == '[') {
                depth++;
            } else if (depth == 0 && next != ' ') {
                return 0;
            } else if (next == '}' || next == ']') {
                depth--;
            }
            if (depth == 0 && !inString && next != ' ') {
                return i + 1;
            }
        }
        return 0;
    }
}
