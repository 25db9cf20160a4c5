package io.mlog.cli.terminal;

import io.mlog.services.text.Unit;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a span of time: a number of seconds, or a duration with a {@link Unit}. */
public final class TimeSpan implements ITypeConverter<Duration> {

    /** For the command line library. */
    public TimeSpan() {}

    @Override
    public Duration convert(String text) {
        return read(text, 1);
    }

    private static Duration read(String text, long leastMs) {
        // No wait lasts months, so M means minutes here. A fraction of a millisecond is dropped.
        String typed = text.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.\\d+ ?ms$", "ms");
        try {
            long ms = Unit.MILLISECONDS.parse(typed.matches("[\\d.]+") ? typed + "s" : typed);
            if (ms >= leastMs && ms <= Integer.MAX_VALUE && !typed.startsWith("+")) {
                return Duration.ofMillis(ms);
            }
        } catch (IllegalArgumentException e) {
            // The message below also states the range.
        }
        throw new TypeConversionException(
                "'%s' is not a valid duration: use seconds, or a number followed by ms, s, m, h or d, up to 24 days"
                        .formatted(text));
    }

    /** Reads a span that may be zero. */
    public static final class OrZero implements ITypeConverter<Duration> {
        /** For the command line library. */
        public OrZero() {}

        @Override
        public Duration convert(String text) {
            return read(text, 0);
        }
    }

    /** Reads a span as whole seconds, rounded up. It can be 0, for no wait. */
    public static final class Seconds implements ITypeConverter<Integer> {
        /** For the command line library. */
        public Seconds() {}

        @Override
        public Integer convert(String text) {
            try {
                return Integer.valueOf(text);
            } catch (NumberFormatException withUnit) {
                return (int) read(text, 0).plusMillis(999).toSeconds();
            }
        }
    }
}
