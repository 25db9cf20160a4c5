package io.mlog.cli.terminal;

import java.io.PrintWriter;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Adds the cluster's options to the commands that a message suggests, so that a pasted command does
 * not run against the selected context. Brokers write most of these messages, and do not know the
 * client's options. A suggestion must be printed in one call.
 */
public final class SuggestionWriter extends PrintWriter {
    /** The stdout of these commands is users' data, which must not change. */
    private static final String DATA_COMMANDS =
            "mlog (consume|consumer .*|search|export|config|schema .*|\\w+ list)";

    /**
     * Matches the prefix of an error or a quoted name, to skip it, or a command with the words
     * after it.
     */
    private static final Pattern SUGGESTION =
            Pattern.compile(
                    "^mlog(?: [a-z-]+){1,2}: "
                            + "|(?:=|--id |\\b[Gg]roup (?:delete )?|\\b[Uu]ser )(?:'[^'\\n]*+'|\\\\')++"
                            + "|(?<![\\w./-]|\\b[Aa]n )mlog(?= ([a-z-]++(?: [a-z-]++)?))");

    private final CommandTree commands;
    private final Supplier<String> options;

    SuggestionWriter(PrintWriter target, CommandTree commands, Supplier<String> options) {
        super(target, true);
        this.commands = commands;
        this.options = options;
    }

    /** Filters the command's stderr, and its stdout unless that is JSON or data. */
    public static void install(CommandLine line, CommandTree commands) {
        BrokerOptions.of(line.getCommandSpec())
                .ifPresent(connect -> install(line, commands, connect::forSuggestions));
    }

    private static void install(CommandLine line, CommandTree commands, Supplier<String> options) {
        CommandSpec command = line.getCommandSpec();
        line.setErr(new SuggestionWriter(line.getErr(), commands, options));
        OptionSpec format = command.findOption("--output");
        boolean json = format != null && Output.JSON.equals(format.getValue());
        if (!json && !command.qualifiedName().matches(DATA_COMMANDS)) {
            line.setOut(new SuggestionWriter(line.getOut(), commands, options));
        }
    }

    @Override
    public void write(String text, int offset, int length) {
        String completed = text.substring(offset, offset + length);
        String added = completed.contains("mlog ") ? options.get() : "";
        if (!added.isEmpty()) {
            String replacement = "$0 " + Matcher.quoteReplacement(added);
            completed =
                    SUGGESTION
                            .matcher(completed)
                            .replaceAll(match -> connects(match.group(1)) ? replacement : "$0");
        }
        super.write(completed, 0, completed.length());
    }

    private boolean connects(@Nullable String suggestion) {
        if (suggestion == null) {
            return false;
        }
        List<String> words = List.of(suggestion.split(" "));
        return commands.visibleNames().contains(words.getFirst()) && commands.connects(words);
    }
}
