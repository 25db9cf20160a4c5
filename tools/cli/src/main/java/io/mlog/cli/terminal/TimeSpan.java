package io.mlog.cli.terminal;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a span of time: a number of seconds, or with the unit ms, s, m or h. */
public final class TimeSpan implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?) ?(ms|s|m|h|)");
    private static final Map<String, Integer> MS =
            Map.of("ms", 1, "", 1000, "s", 1000, "m", 60_000, "h", 3_600_000);

    /** For the command line library. */
    public TimeSpan() {}

    @Override
    public Duration convert(String text) {
        Matcher parts = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (parts.matches()) {
            long ms =
                    new BigDecimal(parts.group(1))
                            .multiply(BigDecimal.valueOf(MS.getOrDefault(parts.group(2), 1)))
                            .longValue();
            if (ms > 0 && ms <= Integer.MAX_VALUE) {
                return Duration.ofMillis(ms);
            }
        }
        throw new TypeConversionException(
                "'"
                        + text
                        + "' is not a valid duration: use seconds, or a number followed by ms, s, m or h, up to 24 days");
    }

    /** Reads a span as whole seconds, rounded up. A plain number can be 0, for no wait. */
    public static final class Seconds implements ITypeConverter<Integer> {
        /** For the command line library. */
        public Seconds() {}

        @Override
        public Integer convert(String text) {
            try {
                return Integer.valueOf(text);
            } catch (NumberFormatException withUnit) {
                return (int) new TimeSpan().convert(text).plusMillis(999).toSeconds();
            }
        }
    }

    /** For example {@code 2 h 5 min}. */
    public static String text(long ms) {
        Duration span = Duration.ofMillis(ms);
        if (span.toDays() > 0) {
            return span.toDays() + " d " + span.toHoursPart() + " h";
        }
        if (span.toHours() > 0) {
            return span.toHours() + " h " + span.toMinutesPart() + " min";
        }
        return (span.toMinutes() > 0 ? span.toMinutes() + " min " : "")
                + span.toSecondsPart()
                + " s";
    }
}
