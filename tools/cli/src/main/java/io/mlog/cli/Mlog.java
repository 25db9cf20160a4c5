package io.mlog.cli;

import io.mlog.cli.access.AclCommand;
import io.mlog.cli.access.QuotaCommand;
import io.mlog.cli.access.RoleCommand;
import io.mlog.cli.access.UserCommand;
import io.mlog.cli.apply.ApplyCommand;
import io.mlog.cli.apply.ExportCommand;
import io.mlog.cli.bench.BenchCommand;
import io.mlog.cli.cluster.ClusterCommand;
import io.mlog.cli.cluster.ConfigCommand;
import io.mlog.cli.completion.Completer;
import io.mlog.cli.completion.CompletionCommand;
import io.mlog.cli.context.ContextCommand;
import io.mlog.cli.files.DumpCommand;
import io.mlog.cli.files.VerifyCommand;
import io.mlog.cli.group.GroupCommand;
import io.mlog.cli.link.LinkCommand;
import io.mlog.cli.login.LoginCommand;
import io.mlog.cli.login.LogoutCommand;
import io.mlog.cli.login.TokenCommand;
import io.mlog.cli.login.WhoAmICommand;
import io.mlog.cli.queue.QueueCommand;
import io.mlog.cli.records.ConsumeCommand;
import io.mlog.cli.records.ConsumerCommand;
import io.mlog.cli.records.GetCommand;
import io.mlog.cli.records.ProduceCommand;
import io.mlog.cli.records.ProducerCommand;
import io.mlog.cli.records.SearchCommand;
import io.mlog.cli.remote.RemoteCommand;
import io.mlog.cli.schema.SchemaCommand;
import io.mlog.cli.security.SecurityCommand;
import io.mlog.cli.server.ServerCommand;
import io.mlog.cli.support.SupportBundleCommand;
import io.mlog.cli.terminal.CommandTree;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.HelpText;
import io.mlog.cli.terminal.ProcessEnd;
import io.mlog.cli.terminal.SuggestionWriter;
import io.mlog.cli.terminal.Version;
import io.mlog.cli.terminal.VersionCommand;
import io.mlog.cli.terminal.Words;
import io.mlog.cli.terminal.WrongUsage;
import io.mlog.cli.top.ClientsCommand;
import io.mlog.cli.top.TopCommand;
import io.mlog.cli.topic.TopicCommand;
import io.mlog.cli.train.TrainCommand;
import io.mlog.cli.train.TrainCommandsCommand;
import io.mlog.cli.transaction.TransactionCommand;
import io.mlog.cli.why.WhyCommand;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The one entry point: {@code mlog COMMAND …}. Exit codes: 0 done, 1 failed, 2 wrong usage. An
 * error is one line on stderr; {@code --verbose} adds its stack trace.
 */
@Command(
        name = "mlog",
        description = "A Kafka-compatible broker and its command-line tools.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.Provider.class,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog server",
            "  mlog topic create orders --partitions 3",
            "  echo hello | mlog produce orders",
            "  mlog consume orders",
            "  # Show the options of a command:",
            "  mlog help topic create"
        })
public final class Mlog {
    /** Every command of mlog. */
    public static final CommandTree COMMANDS =
            CommandTree.of(
                    Mlog.class,
                    CommandTree.of(ServerCommand.class),
                    CommandTree.of(ProduceCommand.class),
                    CommandTree.of(ConsumeCommand.class),
                    CommandTree.of(GetCommand.class),
                    CommandTree.of(SearchCommand.class),
                    TopicCommand.tree(),
                    CommandTree.of(TrainCommand.class),
                    CommandTree.of(TrainCommandsCommand.class),
                    GroupCommand.tree(),
                    QueueCommand.tree(),
                    TransactionCommand.tree(),
                    SchemaCommand.tree(),
                    ContextCommand.tree(),
                    CommandTree.of(LoginCommand.class),
                    CommandTree.of(LogoutCommand.class),
                    CommandTree.of(TokenCommand.class),
                    CommandTree.of(WhoAmICommand.class),
                    ClusterCommand.tree(),
                    CommandTree.of(ConfigCommand.class),
                    CommandTree.of(ApplyCommand.class),
                    CommandTree.of(ExportCommand.class),
                    RemoteCommand.tree(),
                    LinkCommand.tree(),
                    SecurityCommand.tree(),
                    UserCommand.tree(),
                    RoleCommand.tree(),
                    AclCommand.tree(),
                    QuotaCommand.tree(),
                    CommandTree.of(WhyCommand.class),
                    CommandTree.of(TopCommand.class),
                    CommandTree.of(ClientsCommand.class),
                    CommandTree.of(SupportBundleCommand.class),
                    CommandTree.of(BenchCommand.class),
                    CommandTree.of(DumpCommand.class),
                    CommandTree.of(VerifyCommand.class),
                    ProducerCommand.tree(),
                    ConsumerCommand.tree(),
                    CommandTree.of(CompletionCommand.class),
                    CommandTree.of(VersionCommand.class));

    private static final String HELP = "help";

    @Option(
            names = "--verbose",
            scope = ScopeType.INHERIT,
            description = "Also print the stack trace of an error.")
    private boolean verbose;

    private Mlog() {}

    /** Runs the process's command and ends the process. */
    public static void main(String[] args) {
        int status;
        try {
            ProcessLocale.useEnglish();
            status =
                    args.length == 3 && args[0].equals(Completer.WORD)
                            ? complete(
                                    args[1],
                                    args[2],
                                    new PrintWriter(System.out, false, Charset.defaultCharset()))
                            : run(arranged(List.of(args)));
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
        if (words.equals(List.of("--version")) || words.equals(List.of("version"))) {
            System.out.println(Version.line());
            return 0;
        }
        return commandLine(words).execute(words.toArray(String[]::new));
    }

    /** Serves the completion script; see {@link Completer#print}. */
    static int complete(String shell, String line, PrintWriter out) {
        return new Completer(COMMANDS, Mlog::commandLine).print(shell, line, out);
    }

    /** The words of a call as the command line expects them. */
    public static List<String> arranged(List<String> words) {
        return Words.arranged(COMMANDS, words);
    }

    /** The command line with all its commands. */
    public static CommandLine commandLine() {
        return commandLine(List.of());
    }

    /** The command line with the commands that {@code words} need, as {@link #main} runs it. */
    public static CommandLine commandLine(List<String> words) {
        CommandLine line = new CommandLine(new Mlog());
        // The training command runs the others.
        boolean all = words.isEmpty() || words.getFirst().equals("train-commands");
        COMMANDS.addTo(line, all ? List.of() : words);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(true);
        // A key or a name that starts with @ is not the name of a file with arguments.
        line.setExpandAtFiles(false);
        line.setHelpSectionKeys(List.of(HELP));
        line.setHelpSectionMap(Map.of(HELP, Mlog::help));
        line.setExecutionStrategy(Mlog::execute);
        line.setParameterExceptionHandler(new WrongUsage());
        line.setExecutionExceptionHandler(Mlog::failed);
        return line;
    }

    private static String help(CommandLine.Help help) {
        CommandSpec command = help.commandSpec();
        HelpText text = new HelpText(command, command.usageMessage().width());
        return text.own() + text.shared();
    }

    /** A command that lacks its subcommand prints its help, and ends as wrong usage. */
    private static int execute(CommandLine.ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        CommandLine called = parsed.asCommandLineList().getLast();
        if (called.getCommand() instanceof Callable) {
            SuggestionWriter.install(called, COMMANDS);
            return new CommandLine.RunLast().execute(parsed);
        }
        called.usage(called.getOut());
        return CommandLine.ExitCode.USAGE;
    }

    private static int failed(Exception error, CommandLine line, CommandLine.ParseResult result) {
        PrintWriter err = line.getErr();
        err.println(line.getCommandSpec().qualifiedName() + ": " + Failure.describe(error));
        if (isVerbose(line)) {
            error.printStackTrace(err);
        }
        err.flush();
        return line.getCommandSpec().exitCodeOnExecutionException();
    }

    private static boolean isVerbose(CommandLine line) {
        CommandLine root = line;
        while (root.getParent() != null) {
            root = root.getParent();
        }
        return root.getCommand() instanceof Mlog mlog && mlog.verbose;
    }
}
