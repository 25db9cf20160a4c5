package io.mlog.storage.inspect;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One item of a file, printed as a line.
 *
 * @param type its kind, such as {@code batch}
 * @param fields its values in the order of printing: texts, numbers, truth values, lists and maps
 *     of these; an empty {@link java.util.Optional} for a missing value
 */
public record DumpLine(String type, Map<String, Object> fields) {
    public DumpLine {
        fields = Collections.unmodifiableMap(fields);
    }

    /** A line from alternating names and values. */
    public static DumpLine of(String type, Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return new DumpLine(type, fields);
    }
}
