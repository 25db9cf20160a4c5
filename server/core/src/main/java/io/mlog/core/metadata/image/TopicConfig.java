package io.mlog.core.metadata.image;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One configuration value that a topic has.
 *
 * @param defaultValue value when neither topic nor broker sets one
 * @param range what {@code values} accepts, for people
 * @param documentation one sentence
 * @param level of the metadata from which on topics may set these values ({@link MetadataLevel})
 * @param earlier what topics may set before that level; null: nothing
 */
public record TopicConfig(
        String name,
        Values values,
        String defaultValue,
        String range,
        String documentation,
        int level,
        @Nullable Values earlier) {
    private static final Pattern REPLICA = Pattern.compile("\\d{1,9}:\\d{1,9}");

    /** A config that every level knows. */
    TopicConfig(
            String name, Values values, String defaultValue, String range, String documentation) {
        this(name, values, defaultValue, range, documentation, 1, null);
    }

    /** The same config, which topics may set from {@code first} on. */
    TopicConfig since(int first) {
        return new TopicConfig(name, values, defaultValue, range, documentation, first, null);
    }

    /** The same config, of which topics may set only {@code fewer} before {@code first}. */
    TopicConfig before(int first, Values fewer) {
        return new TopicConfig(name, values, defaultValue, range, documentation, first, fewer);
    }

    /** What a value may be. */
    public sealed interface Values {
        /** Whole numbers of 32 bits, bounds included. */
        record Int32(int min, int max) implements Values {}

        /** Whole numbers of 64 bits, bounds included. */
        record Int64(long min, long max) implements Values {}

        /** Decimal numbers, bounds included. */
        record Decimal(double min, double max) implements Values {}

        /** {@code true} or {@code false}, in any case. */
        record Flag() implements Values {}

        /** Any text. */
        record Text() implements Values {}

        /** One of these. */
        record OneOf(List<String> allowed) implements Values {}

        /** A comma-separated list of these. */
        record ListOf(List<String> allowed, boolean mayBeEmpty) implements Values {}

        /** {@code *}, or a comma-separated list of {@code PARTITION:BROKER}; may be empty. */
        record Replicas() implements Values {}
    }

    /** Whether edits may append to and subtract from the value. */
    public boolean isList() {
        return values instanceof Values.ListOf || values instanceof Values.Replicas;
    }

    /**
     * The value in canonical spelling.
     *
     * @throws MlogException INVALID_CONFIG, with what is allowed
     */
    public String check(String value) {
        return check(value, values);
    }

    /**
     * As {@link #check(String)}, for metadata of that level.
     *
     * @throws MlogException INVALID_CONFIG; for a value that a later level takes it says so
     */
    public String check(String value, int presentLevel) {
        String checked = check(value, values);
        if (presentLevel >= level) {
            return checked;
        }
        if (earlier == null) {
            throw tooEarly("", presentLevel);
        }
        try {
            return check(value, earlier);
        } catch (MlogException onlyLater) {
            throw tooEarly(" to '" + checked + "'", presentLevel);
        }
    }

    /** Refuses a config that metadata of that level does not have. */
    void requireLevel(int presentLevel) {
        if (presentLevel < level && earlier == null) {
            throw tooEarly("", presentLevel);
        }
    }

    private MlogException tooEarly(String value, int presentLevel) {
        return new MlogException(
                ErrorCode.INVALID_CONFIG,
                "setting %s%s needs metadata version %d, but the cluster is at metadata version %d: upgrade every broker"
                        .formatted(name, value, level, presentLevel));
    }

    private String check(String value, Values allowedValues) {
        if (value.length() > MetadataLimits.CONFIG_VALUE_LENGTH) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "the value of %s has %d characters; the limit is %d"
                            .formatted(name, value.length(), MetadataLimits.CONFIG_VALUE_LENGTH));
        }
        String text = value.trim();
        return switch (allowedValues) {
            case Values.Int32(int min, int max) -> number(text, min, max);
            case Values.Int64(long min, long max) -> number(text, min, max);
            case Values.Decimal(double min, double max) -> decimal(text, min, max);
            case Values.Flag() -> among(text.toLowerCase(Locale.ROOT), List.of("true", "false"));
            case Values.OneOf(var allowed) -> among(text, allowed);
            case Values.ListOf(var allowed, boolean mayBeEmpty) -> {
                Set<String> items = items(text);
                items.forEach(item -> among(item, allowed));
                if (items.isEmpty() && !mayBeEmpty) {
                    throw invalid(value);
                }
                yield String.join(",", items);
            }
            case Values.Text() -> text;
            case Values.Replicas() -> {
                Set<String> items = items(text);
                if (!text.equals("*") && !items.stream().allMatch(REPLICA.asMatchPredicate())) {
                    throw invalid(value);
                }
                yield String.join(",", items);
            }
        };
    }

    /** The items of a list value, in order, each once. */
    static Set<String> items(String value) {
        return Arrays.stream(value.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private String number(String text, long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return Long.toString(number);
            }
        } catch (NumberFormatException e) {
            // Reported below, together with the allowed values.
        }
        throw invalid(text);
    }

    private String decimal(String text, double min, double max) {
        try {
            double number = Double.parseDouble(text);
            if (number >= min && number <= max) {
                return Double.toString(number);
            }
        } catch (NumberFormatException e) {
            // Reported below, together with the allowed values.
        }
        throw invalid(text);
    }

    private String among(String text, List<String> allowed) {
        if (!allowed.contains(text)) {
            throw invalid(text);
        }
        return text;
    }

    private MlogException invalid(String value) {
        return new MlogException(
                ErrorCode.INVALID_CONFIG,
                "invalid value '%s' for %s; allowed values: %s".formatted(value, name, range));
    }
}
