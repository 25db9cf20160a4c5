package io.mlog.benchmarks;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A script's options of the form {@code --name value}. Invalid input causes an {@link
 * IllegalArgumentException} whose message is for the user.
 */
public final class NamedOptions {
    private final Map<String, String> values;

    /** Accepts only the options that have a default. */
    public NamedOptions(Map<String, String> defaults, List<String> arguments) {
        values = new HashMap<>(defaults);
        for (int i = 0; i < arguments.size(); i += 2) {
            String name = arguments.get(i);
            if (!defaults.containsKey(name)) {
                throw new IllegalArgumentException(
                        "unknown option %s; use %s"
                                .formatted(name, defaults.keySet().stream().sorted().toList()));
            } else if (i + 1 == arguments.size()) {
                throw new IllegalArgumentException(name + " needs a value");
            }
            values.put(name, arguments.get(i + 1));
        }
    }

    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    public int number(String name, int least, int most) {
        String text = text(name);
        if (!text.matches("[0-9]{1,9}")
                || Integer.parseInt(text) < least
                || Integer.parseInt(text) > most) {
            throw new IllegalArgumentException(
                    "%s must be a number from %d to %d, not '%s'"
                            .formatted(name, least, most, text));
        }
        return Integer.parseInt(text);
    }

    /** The distinct words of a comma-separated value, each of which must be a known one. */
    public List<String> choices(String name, List<String> known) {
        List<String> chosen =
                Arrays.stream(text(name).toLowerCase(Locale.ROOT).split(",", -1))
                        .map(String::strip)
                        .distinct()
                        .toList();
        if (!known.containsAll(chosen)) {
            throw new IllegalArgumentException(
                    "%s must list some of %s, not '%s'"
                            .formatted(name, String.join(",", known), text(name)));
        }
        return chosen;
    }
}
