package io.mlog.systemtests.transcripts;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What follows the verb of a step: plain words, and options of the form {@code name=value}. */
record Arguments(List<String> words, Map<String, String> options) {
    static Arguments of(List<String> all) {
        List<String> words = new ArrayList<>();
        Map<String, String> options = new LinkedHashMap<>();
        for (String each : all) {
            String[] parts = each.split("=", 2);
            if (parts.length == 2) {
                options.put(parts[0], parts[1]);
            } else {
                words.add(each);
            }
        }
        return new Arguments(words, options);
    }

    String text(String option, String otherwise) {
        return options.getOrDefault(option, otherwise);
    }

    int number(String option, int otherwise) {
        return Integer.parseInt(text(option, Integer.toString(otherwise)));
    }

    boolean is(String option, String value) {
        return value.equals(options.get(option));
    }

    /** The options with a dot in their name, which are configs of a topic, group or client. */
    Map<String, String> configs() {
        return options.entrySet().stream()
                .filter(option -> option.getKey().contains("."))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    static List<String> split(String commaSeparated) {
        return commaSeparated.isEmpty() ? List.of() : Stream.of(commaSeparated.split(",")).toList();
    }

    static List<Integer> numbers(String commaSeparated) {
        return split(commaSeparated).stream().map(Integer::valueOf).toList();
    }
}
