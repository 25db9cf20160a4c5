package io.mlog.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Puts the words of a call in the order that picocli expects: the names of the command first, then
 * its options. It runs before any annotation of an option is read, so it goes by the shape of the
 * words. {@code bin/mlog} finds the command by the same rule, to choose the options of the JVM.
 */
public final class Words {
    /** The options without a value that may precede a command. */
    private static final Set<String> SWITCHES =
            Set.of("--verbose", "--tls", "-h", "--help", "-V", "--version");

    private static final Set<List<String>> MOVED_TO_TOP =
            Set.of(List.of("topic", "produce"), List.of("topic", "consume"));

    private Words() {}

    /**
     * Also translates {@code help topic} to {@code topic --help}, Kafka's {@code topic --list} to
     * {@code topic list}, and rpk's {@code topic produce} to {@code produce}.
     */
    public static List<String> arranged(CommandTree root, List<String> words) {
        List<String> path = new ArrayList<>();
        List<String> options = new ArrayList<>();
        CommandTree tree = root;
        boolean help = false;
        int next = 0;
        for (; next < words.size() && !tree.below().isEmpty(); next++) {
            String word = words.get(next);
            boolean mayBeAction =
                    word.startsWith("--") && !path.isEmpty() && tree.needsSubcommand();
            Optional<CommandTree> called = tree.named(mayBeAction ? word.substring(2) : word);
            if (path.size() == 1 && MOVED_TO_TOP.contains(List.of(path.getFirst(), word))) {
                path.clear();
                called = root.named(word);
            }
            if (called.isPresent()) {
                tree = called.get();
                path.add(tree.name());
            } else if (word.equals("help")) {
                help = true;
            } else if (word.equals("--")) {
                break;
            } else if (word.startsWith("-")) {
                options.add(word);
                if (takesValue(word)
                        && next + 1 < words.size()
                        && !words.get(next + 1).startsWith("--")) {
                    options.add(words.get(++next));
                }
            } else {
                // An unknown command: the error is about this word, not about the options.
                path.add(word);
                return path;
            }
        }
        if (help) {
            options.add("--help");
        }
        path.addAll(options);
        path.addAll(words.subList(next, words.size()));
        return path;
    }

    /** Whether the word is an option before a command, and the next word is its value. */
    public static boolean takesValue(String option) {
        boolean attached = option.startsWith("--") ? option.contains("=") : option.length() > 2;
        return option.startsWith("-") && !attached && !SWITCHES.contains(option);
    }
}
