package io.mlog.cli.apply;

import io.mlog.services.text.Unit;
import io.mlog.services.topics.RecordLoss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Changes to the configs of one resource.
 *
 * @param edits the new values; empty for a removal
 */
record ConfigDiff(Map<String, String> before, SortedMap<String, Optional<String>> edits) {
    /** Asks {@code removes} about each config that is set but not wanted. */
    static ConfigDiff of(
            Map<String, String> before,
            Map<String, Manifest.Value> wanted,
            Predicate<String> removes) {
        SortedMap<String, Optional<String>> edits = new TreeMap<>();
        wanted.forEach((name, value) -> {
            if (!value.text().equals(before.get(name))) {
                edits.put(name, Optional.of(value.text()));
            }
        });
        for (String name : before.keySet()) {
            if (!wanted.containsKey(name) && removes.test(name)) {
                edits.put(name, Optional.empty());
            }
        }
        return new ConfigDiff(before, edits);
    }

    ConfigDiff only(String name) {
        SortedMap<String, Optional<String>> one = new TreeMap<>(edits);
        one.keySet().retainAll(Set.of(name));
        return new ConfigDiff(before, one);
    }

    Map<String, String> after() {
        Map<String, String> after = new HashMap<>(before);
        edits.forEach((name, value) -> after.compute(name, (_, _) -> value.orElse(null)));
        return after;
    }

    RecordLoss loss(Map<String, String> defaults) {
        return new RecordLoss(over(defaults, before), over(defaults, after()));
    }

    /** The sign of a resource that exists only while it has configs. */
    char sign() {
        return before.isEmpty() ? '+' : after().isEmpty() ? '-' : '~';
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        edits.forEach((name, value) -> {
            String old = before.containsKey(name) ? Unit.exact(name, before.get(name)) : null;
            if (value.isEmpty()) {
                lines.add("- " + name + ": " + old);
            } else if (old == null) {
                lines.add("+ " + name + ": " + Unit.exact(name, value.get()));
            } else {
                lines.add("~ " + name + ": " + old + " -> " + Unit.exact(name, value.get()));
            }
        });
        return lines;
    }

    /** The effective values of a resource. */
    static Map<String, String> over(Map<String, String> defaults, Map<String, String> own) {
        Map<String, String> values = new HashMap<>(defaults);
        values.putAll(own);
        return values;
    }
}
