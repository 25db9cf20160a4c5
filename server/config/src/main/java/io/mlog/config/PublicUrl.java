package io.mlog.config;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL at which browsers reach the broker through a reverse proxy.
 *
 * @param origin as browsers send it: in lower case, and without a default port
 * @param pathPrefix without a trailing slash; empty for the root
 */
public record PublicUrl(String origin, String host, String pathPrefix) {
    private static final String ORIGIN =
            "(?i)(https?://([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::\\d{1,5})?)";

    static final Pattern FORM = Pattern.compile(ORIGIN + "((?:/[\\w.~-]+)*)/?");
    static final Pattern ORIGIN_FORM = Pattern.compile(ORIGIN + "/?");

    static PublicUrl parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(text);
        }
        return new PublicUrl(normalizedOrigin(parts.group(1)), parts.group(2), parts.group(3));
    }

    /** An origin as browsers spell it. */
    public static String normalizedOrigin(String origin) {
        return origin.toLowerCase(Locale.ROOT)
                .replaceFirst("^(http:.*):80$", "$1")
                .replaceFirst("^(https:.*):443$", "$1");
    }
}
