package io.mlog.services.topics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One change of a configuration.
 *
 * @param operation what to do with {@code value}
 * @param value null only for {@link Operation#DELETE}
 */
public record ConfigChange(String name, Operation operation, @Nullable String value) {
    /** Kafka's incremental operations. */
    public enum Operation {
        SET,
        DELETE,
        /** Add to a list value such as {@code cleanup.policy}. */
        APPEND,
        /** Take out of a list value. */
        SUBTRACT
    }

    /** The changes that set these values. */
    public static List<ConfigChange> setting(Map<String, String> values) {
        return values.entrySet().stream()
                .map(each -> new ConfigChange(each.getKey(), Operation.SET, each.getValue()))
                .toList();
    }

    /** The values that these changes set or append. */
    public static Map<String, String> values(List<ConfigChange> changes) {
        Map<String, String> values = new HashMap<>();
        for (ConfigChange change : changes) {
            if (change.value != null
                    && (change.operation == Operation.SET
                            || change.operation == Operation.APPEND)) {
                values.merge(change.name, change.value, String::concat);
            }
        }
        return values;
    }

    /** For the audit line; without values, since unknown configs may hold secrets. */
    static String summary(List<ConfigChange> changes) {
        return "change configs " + changes.stream().map(ConfigChange::name).toList();
    }
}
