package io.mlog.cli.terminal;

import java.io.PrintWriter;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    /** Matches the prefix of an error or a quoted name, to skip it, or a command that connects. */
    private static final Pattern SUGGESTION =
            Pattern.compile(
                    "^mlog(?: [a-z-]+){1,2}: "
                            + "|(?:=|--id |\\b[Gg]roup (?:delete )?|\\b[Uu]ser )(?:'[^'\\n]*+'|\\\\')++"
                            + "|(?<![\\w./-]|\\b[Aa]n )(mlog)(?= (?:acl|apply|cluster(?! recover)"
                            + "|config|consume|export|group|link|produce|queue|quota|remote(?! check)"
                            + "|clients|role|schema|search|support-bundle|top|topic|transaction|user|why)\\b)");

    private final Supplier<String> options;

    SuggestionWriter(PrintWriter target, Supplier<String> options) {
        super(target, true);
        this.options = options;
    }

    /** Filters the command's stderr, and its stdout unless that is JSON or data. */
    public static void install(CommandLine line) {
        for (CommandSpec mixin : line.getCommandSpec().mixins().values()) {
            if (mixin.userObject() instanceof BrokerOptions connect) {
                install(line, connect::forSuggestions);
            }
        }
    }

    private static void install(CommandLine line, Supplier<String> options) {
        CommandSpec command = line.getCommandSpec();
        line.setErr(new SuggestionWriter(line.getErr(), options));
        OptionSpec format = command.findOption("--output");
        boolean json = format != null && Output.JSON.equals(format.getValue());
        if (!json && !command.qualifiedName().matches(DATA_COMMANDS)) {
            line.setOut(new SuggestionWriter(line.getOut(), options));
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
                            .replaceAll(match -> match.group(1) == null ? "$0" : replacement);
        }
        super.write(completed, 0, completed.length());
    }
}
