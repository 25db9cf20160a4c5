package io.mlog.admin.why;

import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reduces the findings about a share group to one for each cause. */
public final class Symptoms {
    /** The findings that each cause brings about. */
    private static final Map<String, Set<String>> OF_CAUSE =
            Map.of(
                    "DEAD_LETTER_TOPIC",
                            Set.of(
                                    "DEAD_LETTERS_BLOCKED",
                                    "DELIVERY_PROBLEM",
                                    "RECORDS_DISCARDED",
                                    "WINDOW_FULL"),
                    "DEAD_LETTERS_BLOCKED", Set.of("DELIVERY_PROBLEM", "WINDOW_FULL"),
                    "UNREADABLE_RECORDS", Set.of("DELIVERY_PROBLEM", "WINDOW_FULL"));

    private Symptoms() {}

    /** Omits each finding that another finding about the same group explains. */
    public static List<Diagnosis> without(List<Diagnosis> all) {
        Map<String, Set<String>> byGroup = new HashMap<>();
        for (Diagnosis each : all) {
            byGroup.computeIfAbsent(each.finding().name(), name -> new HashSet<>())
                    .addAll(of(each.finding()));
        }
        return all.stream()
                .filter(each ->
                        !byGroup.getOrDefault(each.finding().name(), Set.of())
                                .contains(each.finding().cause()))
                .toList();
    }

    /** A dead-letter topic that no record has needed yet explains nothing. */
    private static Set<String> of(Finding cause) {
        return cause.level().equals(Finding.PROBLEM)
                ? OF_CAUSE.getOrDefault(cause.cause(), Set.of())
                : Set.of();
    }
}
