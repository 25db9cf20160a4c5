package io.mlog.model;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A command that fixes or explains a finding. Immutable.
 *
 * @param arguments the arguments of {@code mlog}, without quotes and without the options that
 *     select the cluster
 */
public record Remedy(List<String> arguments) {
    private static final Pattern ASSIGNMENT = Pattern.compile("([\\w.-]+=)(.*)", Pattern.DOTALL);

    public Remedy {
        arguments = List.copyOf(arguments);
    }

    /** A command of fixed words, such as {@code cluster finish-upgrade}. */
    public static Remedy of(String words) {
        return new Remedy(List.of(words.split(" ", -1)));
    }

    /** Adds arguments as they are. */
    public Remedy with(String... more) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(more));
        return new Remedy(all);
    }

    /** Adds an option. The value is attached if it would look like another option. */
    public Remedy option(String flag, String value) {
        return looksLikeOption(value) ? with(flag + "=" + value) : with(flag, value);
    }

    /**
     * Adds a topic's name as an argument, or with {@code --topic} if it would look like an option.
     */
    public Remedy topic(String name) {
        return with(looksLikeOption(name) ? "--topic=" + name : name);
    }

    /** The commands as one line for a POSIX shell, which stops at the first failure. */
    public static String line(List<Remedy> steps) {
        return steps.stream().map(Remedy::toString).collect(Collectors.joining(" && "));
    }

    /** The command for a POSIX shell. */
    @Override
    public String toString() {
        return arguments.stream().map(Remedy::quoted).collect(Collectors.joining(" ", "mlog ", ""));
    }

    private static boolean looksLikeOption(String word) {
        return word.startsWith("-") || word.startsWith("@");
    }

    private static String quoted(String word) {
        Matcher assignment = ASSIGNMENT.matcher(word);
        return assignment.matches()
                ? assignment.group(1)
                        + (assignment.group(2).isEmpty() ? "" : quotedText(assignment.group(2)))
                : quotedText(word);
    }

    private static String quotedText(String text) {
        return text.matches("[\\w.:/@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
