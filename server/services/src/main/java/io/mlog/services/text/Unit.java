package io.mlog.services.text;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The unit of a stored number, which converts durations and sizes such as {@code 1h30m} and {@code
 * 1.5GiB}. Convert where a person's text enters: the metadata contains only plain numbers, which
 * older brokers and Kafka's tools can read.
 */
public enum Unit {
    MILLISECONDS,
    MINUTES,
    BYTES,
    BYTES_PER_SECOND;

    private static final String AMOUNT = "(\\d{1,30}(?:\\.\\d{1,30})?) *";
    private static final Pattern WHOLE_NUMBER = Pattern.compile("[+-]?\\d{1,30}");
    private static final Pattern DURATION_PART = Pattern.compile("\\G" + AMOUNT + "([a-zA-Z]+) *");
    private static final Pattern SIZE = Pattern.compile(AMOUNT + "(?i)(b|bytes?|([kmgtp])(i?)b?)");
    private static final String DURATION_FORM =
            "use a number followed by ms, s, m, h, d or w, such as 7d or 1h30m";

    /**
     * Returns the amount in this unit. A whole number without a unit is returned as it is, and only
     * such a number can be negative.
     *
     * @throws IllegalArgumentException with the reason, which does not repeat the text
     */
    public long parse(String text) {
        String typed =
                this == BYTES_PER_SECOND ? text.strip().replaceFirst("/s$", "") : text.strip();
        try {
            if (WHOLE_NUMBER.matcher(typed).matches()) {
                return new BigDecimal(typed).longValueExact();
            }
            if (typed.startsWith("-")) {
                throw new IllegalArgumentException(
                        "a negative value must be a whole number without a unit");
            }
            return switch (this) {
                case MILLISECONDS -> divided(milliseconds(typed), 1);
                case MINUTES -> divided(milliseconds(typed), 60_000);
                case BYTES, BYTES_PER_SECOND -> bytes(typed);
            };
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("it is too large", e);
        }
    }

    /**
     * Returns the value of a topic config, group config, setting or quota without its unit. Every
     * other value is returned unchanged, for the broker to check.
     *
     * @throws MlogException INVALID_CONFIG if the unit is unknown or ambiguous
     */
    public static String plain(String name, String value) {
        try {
            return of(name).filter(unit -> isIn(value))
                    .map(unit -> Long.toString(unit.parse(value)))
                    .orElse(value);
        } catch (IllegalArgumentException e) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "%s '%s' is invalid: %s".formatted(name, value, e.getMessage()));
        }
    }

    /** Applies {@link #plain(String, String)} to each config, and keeps their order. */
    public static Map<String, String> plain(Map<String, String> configs) {
        Map<String, String> plain = new LinkedHashMap<>();
        configs.forEach((name, value) -> plain.put(name, plain(name, value)));
        return plain;
    }

    /**
     * Returns the value of a config, setting or quota in the largest unit that is exact, such as
     * {@code 7d}. {@link #plain(String, String)} converts it back. Every other value is returned
     * unchanged.
     */
    public static String exact(String name, String value) {
        return of(name).filter(_ -> value.matches("[1-9]\\d{0,12}"))
                .map(unit -> unit.exact(Long.parseLong(value)))
                .orElse(value);
    }

    /** Applies {@link #exact(String, String)} to each config, and sorts them by name. */
    public static Map<String, String> exact(Map<String, String> configs) {
        Map<String, String> exact = new TreeMap<>();
        configs.forEach((name, value) -> exact.put(name, exact(name, value)));
        return exact;
    }

    private String exact(long amount) {
        List<String> largestFirst =
                switch (this) {
                    case MILLISECONDS -> List.of("d", "h", "m", "s", "ms");
                    case MINUTES -> List.of("d", "h", "m");
                    case BYTES, BYTES_PER_SECOND ->
                            List.of("TiB", "TB", "GiB", "GB", "MiB", "MB", "KiB", "KB");
                };
        return largestFirst.stream()
                .filter(unit -> amount % parse(1 + unit) == 0)
                .map(unit -> amount / parse(1 + unit) + unit)
                .findFirst()
                .orElse(Long.toString(amount));
    }

    /** The unit that the name of a config, setting or quota ends in. */
    public static Optional<Unit> of(String name) {
        String dotted = "." + name.replaceAll("[-_ ]", ".");
        if (dotted.endsWith(".ms") || name.equals("isr-lag-time")) {
            return Optional.of(MILLISECONDS);
        }
        if (dotted.endsWith(".minutes")) {
            return Optional.of(MINUTES);
        }
        if (dotted.endsWith(".bytes")) {
            return Optional.of(BYTES);
        }
        return Stream.of(".bytes.per.second", ".byte.rate", ".throttled.rate")
                        .anyMatch(dotted::endsWith)
                ? Optional.of(BYTES_PER_SECOND)
                : Optional.empty();
    }

    /** Whether the text looks like an amount with a unit: it has a digit and ends in a letter. */
    public static boolean isIn(String text) {
        String typed = text.strip();
        return typed.chars().anyMatch(Character::isDigit)
                && Character.isLetter(typed.charAt(typed.length() - 1));
    }

    /** Units must descend, so that {@code 1m15d} is not read as a minute and 15 days. */
    private static BigDecimal milliseconds(String text) {
        Matcher part = DURATION_PART.matcher(text);
        BigDecimal sum = BigDecimal.ZERO;
        long previousMs = Long.MAX_VALUE;
        while (part.find()) {
            long unitMs = lengthMs(part.group(2));
            if (unitMs >= previousMs) {
                break;
            }
            previousMs = unitMs;
            sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs)));
            if (part.end() == text.length()) {
                return sum;
            }
        }
        throw new IllegalArgumentException(DURATION_FORM);
    }

    private static long lengthMs(String unit) {
        if (unit.equals("M")) {
            throw new IllegalArgumentException(
                    "M could mean minutes or months: use min for minutes, or days such as 30d");
        }
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "second", "seconds" -> 1000;
            case "m", "min", "minute", "minutes" -> 60_000;
            case "h", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> throw new IllegalArgumentException(DURATION_FORM);
        };
    }

    private long bytes(String text) {
        Matcher size = SIZE.matcher(text);
        // A lone m can mean minutes, and Mb can mean megabits.
        if (!size.matches() || size.group(2).matches("m|[KMGTP]b")) {
            throw new IllegalArgumentException(
                    "use a number followed by B, KB, MB, GB or TB (powers of 1000), or by KiB, MiB, GiB or TiB (powers of 1024)");
        }
        BigDecimal amount = new BigDecimal(size.group(1));
        if (size.group(3) == null) {
            return divided(amount, 1);
        }
        int power = 1 + "kmgtp".indexOf(size.group(3).toLowerCase(Locale.ROOT));
        // Rounding down could give 0, which often means no limit.
        return amount.multiply(BigDecimal.valueOf(size.group(4).isEmpty() ? 1000 : 1024).pow(power))
                .setScale(0, RoundingMode.CEILING)
                .longValueExact();
    }

    private long divided(BigDecimal amount, long divisor) {
        BigDecimal[] result = amount.divideAndRemainder(BigDecimal.valueOf(divisor));
        if (result[1].signum() != 0) {
            throw new IllegalArgumentException(
                    "it is not a whole number of "
                            + name().toLowerCase(Locale.ROOT).replace('_', ' '));
        }
        return result[0].longValueExact();
    }
}
