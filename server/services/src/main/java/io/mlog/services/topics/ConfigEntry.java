package io.mlog.services.topics;

import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfig.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A configuration value for display.
 *
 * @param value null when there is none
 * @param source where the value comes from
 * @param fallbacks values that would apply if it were not set there, the next one first
 * @param defaultName the name under which values that are not a topic's own are set
 */
public record ConfigEntry(
        String name,
        @Nullable String value,
        Source source,
        boolean readOnly,
        Type type,
        String documentation,
        List<Fallback> fallbacks,
        String defaultName) {
    /** A value that would apply next. */
    public record Fallback(@Nullable String value, Source source) {}

    /** A value that has the same name in every source. */
    public ConfigEntry(
            String name,
            @Nullable String value,
            Source source,
            boolean readOnly,
            Type type,
            String documentation,
            List<Fallback> fallbacks) {
        this(name, value, source, readOnly, type, documentation, fallbacks, name);
    }

    /** A value without fallbacks. */
    public ConfigEntry(
            String name,
            @Nullable String value,
            Source source,
            boolean readOnly,
            Type type,
            String documentation) {
        this(name, value, source, readOnly, type, documentation, List.of());
    }

    /** Where a value comes from, strongest first. */
    public enum Source {
        TOPIC,
        GROUP,
        /** Set for this broker while it ran. */
        THIS_BROKER,
        /** Set for all brokers while they ran. */
        ALL_BROKERS,
        /** What the broker was started with. */
        BROKER,
        DEFAULT
    }

    /** The type of a value. */
    public enum Type {
        BOOLEAN,
        STRING,
        INT,
        LONG,
        DOUBLE,
        LIST;

        public static Type of(TopicConfig config) {
            return switch (config.values()) {
                case Values.Int32 _ -> INT;
                case Values.Int64 _ -> LONG;
                case Values.Decimal _ -> DOUBLE;
                case Values.ListOf _, Values.Replicas _ -> LIST;
                case Values.Text _, Values.OneOf _ -> STRING;
                case Values.Flag _ -> BOOLEAN;
            };
        }
    }
}
