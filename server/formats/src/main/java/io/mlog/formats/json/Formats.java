package io.mlog.formats.json;

import com.networknt.schema.format.Format;
import com.networknt.schema.format.PatternFormat;
import java.util.Map;

/**
 * The values of {@code format} that are checked, in the drafts in which they are assertions. Some
 * of networknt's checks backtrack or recurse, so each format has a maximum length, and those
 * without a natural one are not checked.
 */
final class Formats {
    private static final Map<String, Integer> MAX_CHARS =
            Map.of(
                    "date", 10,
                    "time", 64,
                    "date-time", 64,
                    "email", 320,
                    "hostname", 255,
                    "ipv4", 15,
                    "ipv6", 64,
                    "uuid", 36,
                    "uri", Integer.MAX_VALUE,
                    "uri-reference", Integer.MAX_VALUE);

    private Formats() {}

    static boolean isKnown(String format) {
        return MAX_CHARS.containsKey(format);
    }

    static boolean isTooLong(String format, String value) {
        return value.length() > MAX_CHARS.getOrDefault(format, 0);
    }

    /** Replaces networknt's check, which rejects top-level domains that it does not know. */
    static Format email() {
        return PatternFormat.of("email", "^(\"[^\"]*+\"|[^@\\s]++)@[^@\\s]++$", "format.email");
    }
}
