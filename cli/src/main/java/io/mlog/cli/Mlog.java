package io.mlog.cli;

import io.mlog.cli.access.AclCommand;
import io.mlog.cli.access.QuotaCommand;
import io.mlog.cli.access.UserCommand;
import io.mlog.cli.cluster.ClusterCommand;
import io.mlog.cli.cluster.ConfigCommand;
import io.mlog.cli.completion.CompletionCommand;
import io.mlog.cli.files.DumpCommand;
import io.mlog.cli.files.VerifyCommand;
import io.mlog.cli.group.GroupCommand;
import io.mlog.cli.records.ConsumerCommand;
import io.mlog.cli.records.ProducerCommand;
import io.mlog.cli.records.SearchCommand;
import io.mlog.cli.security.SecurityCommand;
import io.mlog.cli.server.ServerCommand;
import io.mlog.cli.terminal.CommandTree;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.ProcessEnd;
import io.mlog.cli.terminal.Version;
import io.mlog.cli.topic.TopicCommand;
import io.mlog.cli.train.TrainCommand;
import io.mlog.cli.train.TrainCommandsCommand;
import io.mlog.cli.transaction.TransactionCommand;
import io.mlog.cli.why.WhyCommand;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The one entry point: {@code mlog COMMAND …}. Exit codes: 0 done, 1 failed, 2 wrong usage. An
 * error is one line on stderr; {@code --verbose} adds its stack trace.
 */
@Command(
        name = "mlog",
        description = "A distributed log: topics of records, kept in segment files.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.Provider.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Every command explains itself: mlog COMMAND --help"})
public final class Mlog implements Runnable {
    private static final CommandTree COMMANDS =
            CommandTree.of(
                    Mlog.class,
                    CommandTree.of(ServerCommand.class),
                    ProducerCommand.tree(),
                    ConsumerCommand.tree(),
                    CommandTree.of(SearchCommand.class),
                    TopicCommand.tree(),
                    CommandTree.of(TrainCommand.class),
                    CommandTree.of(TrainCommandsCommand.class),
                    GroupCommand.tree(),
                    TransactionCommand.tree(),
                    ClusterCommand.tree(),
                    CommandTree.of(ConfigCommand.class),
                    SecurityCommand.tree(),
                    UserCommand.tree(),
                    AclCommand.tree(),
                    QuotaCommand.tree(),
                    CommandTree.of(WhyCommand.class),
                    CommandTree.of(DumpCommand.class),
                    CommandTree.of(VerifyCommand.class),
                    CommandTree.of(CompletionCommand.class));

    /** They run or describe the others. */
    private static final Set<String> OF_ALL = Set.of("train-commands", "completion");

    @Spec private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--verbose",
            scope = ScopeType.INHERIT,
            description = "Print the stack trace of an error, too.")
    private boolean verbose;

    private Mlog() {}

    /** Runs the process's command and ends the process. */
    public static void main(String[] args) {
        int status;
        try {
            status = run(List.of(args));
        } catch (RuntimeException | Error e) {
            // Such as a missing class after the jars were replaced. Other threads would keep the
            // process alive, and a shutdown hook might not finish.
            try {
                e.printStackTrace();
            } finally {
                Runtime.getRuntime().halt(1);
            }
            return;
        }
        System.out.flush();
        ProcessEnd.exit(status);
    }

    /** The command line library takes a tenth of a second to start: these do without it. */
    private static int run(List<String> words) {
        if (!words.isEmpty() && words.getFirst().equals("server")) {
            // Its flags are read from the table of settings.
            return ServerCommand.run(words.subList(1, words.size()));
        }
        if (words.equals(List.of("--version"))) {
            System.out.println(Version.line());
            return 0;
        }
        return commandLine(words).execute(words.toArray(String[]::new));
    }

    /** The command line with all its commands. */
    public static CommandLine commandLine() {
        return commandLine(List.of());
    }

    /** The command line with the commands that {@code words} need, as {@link #main} runs it. */
    static CommandLine commandLine(List<String> words) {
        CommandLine line = new CommandLine(new Mlog());
        boolean all = words.isEmpty() || OF_ALL.contains(words.getFirst());
        COMMANDS.addTo(line, all ? List.of() : words);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(true);
        line.setParameterExceptionHandler(Mlog::wrongUsage);
        line.setExecutionExceptionHandler(Mlog::failed);
        return line;
    }

    /** Without a command: prints the list of commands, and ends with exit code 2. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "which command? see mlog --help");
    }

    private static int wrongUsage(ParameterException error, String[] args) {
        CommandLine line = error.getCommandLine();
        PrintWriter err = line.getErr();
        String command = line.getCommandSpec().qualifiedName();
        err.println(command + ": " + oneLine(error.getMessage()));
        if (!String.valueOf(error.getMessage()).contains("--help")) {
            err.println("see " + command + " --help");
        }
        err.flush();
        return CommandLine.ExitCode.USAGE;
    }

    private static int failed(Exception error, CommandLine line, CommandLine.ParseResult result) {
        PrintWriter err = line.getErr();
        err.println(line.getCommandSpec().qualifiedName() + ": " + Failure.describe(error));
        if (isVerbose(line)) {
            error.printStackTrace(err);
        }
        err.flush();
        return CommandLine.ExitCode.SOFTWARE;
    }

    private static boolean isVerbose(CommandLine line) {
        CommandLine root = line;
        while (root.getParent() != null) {
            root = root.getParent();
        }
        return root.getCommand() instanceof Mlog mlog && mlog.verbose;
    }

    private static String oneLine(@org.jspecify.annotations.Nullable String text) {
        return String.valueOf(text).strip().replaceAll("\\s*\\R\\s*", "; ");
    }
}
