package io.mlog.embedded;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the methods of {@link String} and {@link Locale} that use the default locale, which
 * belongs to the application. The packed broker and its libraries call these instead, with the
 * receiver as the first argument. The locale is the same as in a broker process.
 */
@SuppressWarnings("AnnotateFormatMethod") // Only rewritten bytecode calls these methods.
public final class FixedLocale {
    private FixedLocale() {}

    public static Locale getDefault() {
        return Locale.US;
    }

    public static String format(String format, @Nullable Object... arguments) {
        return String.format(getDefault(), format, arguments);
    }

    public static String formatted(String format, @Nullable Object... arguments) {
        return format(format, arguments);
    }

    public static String toLowerCase(String text) {
        return text.toLowerCase(getDefault());
    }

    public static String toUpperCase(String text) {
        return text.toUpperCase(getDefault());
    }
}
