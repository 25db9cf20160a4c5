package io.mlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.terminal.Failure;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("long")
final class MlogTest {
    private static final Pattern CALL = Pattern.compile("(?<![\\w/-])mlog ([^|<>)#;&]+)");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void wrongUsageIsALineWithTheWayToHelpAndExitCode2() {
        assertThat(run("topic", "create")).isEqualTo(2);
        assertThat(err.toString().lines())
                .containsExactly(
                        "mlog topic create: the topic name is missing: give it as an argument or with --topic",
                        "see mlog topic create --help");
    }

    @Test
    void unknownCommandsAddressesAndNumbersAreWrongUsage() {
        assertThat(run("tpoic")).isEqualTo(2);
        assertThat(run("topic", "list", "--addrs", "no:where")).isEqualTo(2);
        assertThat(err.toString()).contains("'no:where' is not", "HOST:PORT");
        assertThat(run("topic", "create", "--topic", "t", "--partitions", "many")).isEqualTo(2);
        assertThat(run("topic", "alter", "--topic", "t")).isEqualTo(2);
        assertThat(err.toString()).contains("nothing to alter");
        assertThat(run("producer", "connect", "--topic", "t", "--acks", "some")).isEqualTo(2);
        assertThat(run()).isEqualTo(2);
    }

    /** A process gives the command line library only the command that is called. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--help",
                "tpoic",
                "topic",
                "topic --help",
                "topic tpoic",
                "topic create",
                "topic create --help",
                "topic list producer",
                "topic --verbose create --help",
                "--verbose topic create",
                "cluster --help",
                "cluster leave",
                "completion"
            })
    void aCommandAnswersAsIfAllWereThere(String typed) {
        String[] words = typed.isEmpty() ? new String[0] : typed.split(" ");
        int exit = run(Mlog.commandLine(), words);
        String answer = out.toString() + err;
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        assertThat(run(words)).isEqualTo(exit);
        assertThat(out.toString() + err).isNotEmpty().isEqualTo(answer);
    }

    @TestFactory
    List<DynamicTest> everyCommandHasHelpWithExamples() {
        List<DynamicTest> tests = new ArrayList<>();
        addLeaves(tests, Mlog.commandLine(), List.of());
        assertThat(tests).hasSizeGreaterThan(5);
        return tests;
    }

    private void addLeaves(List<DynamicTest> tests, CommandLine line, List<String> words) {
        line.getSubcommands()
                .forEach((name, command) -> {
                    List<String> path = new ArrayList<>(words);
                    path.add(name);
                    if (!name.equals(command.getCommandName())) {
                        return; // An alias.
                    }
                    if (name.equals("server")) {
                        return; // Its help comes from the settings, see StartScreenTest.
                    }
                    if (command.getSubcommands().isEmpty()) {
                        tests.add(
                                DynamicTest.dynamicTest(
                                        String.join(" ", path), () -> hasExamples(path)));
                    }
                    addLeaves(tests, command, path);
                });
    }

    private void hasExamples(List<String> path) {
        List<String> words = new ArrayList<>(path);
        words.add("--help");
        out.getBuffer().setLength(0);
        assertThat(run(words.toArray(String[]::new))).isZero();
        String help = out.toString();
        List<String> examples =
                help.substring(help.indexOf("\nExample"), help.indexOf("\nGeneral options"))
                        .lines()
                        .filter(line -> line.startsWith("  ") && !line.startsWith("  #"))
                        .toList();
        assertThat(examples).anyMatch(line -> line.contains("mlog " + String.join(" ", path)));
        examples.forEach(MlogTest::canBePasted);
    }

    /** Parses the calls in a line of a shell, and runs none. */
    private static void canBePasted(String example) {
        CALL.matcher(example.replaceAll("'[^']*'", "quoted"))
                .results()
                .map(call -> Mlog.arranged(List.of(call.group(1).strip().split(" +"))))
                .forEach(words -> Mlog.commandLine(words).parseArgs(words.toArray(String[]::new)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-b h topic list | topic list -b h",
                "-b topic --tls group ls | group list -b topic --tls",
                "topic --brokers=h -bh describe t | topic describe --brokers=h -bh t",
                "topic --topic delete describe | topic describe --topic delete",
                "topic --topic t --if-not-exists --create | topic create --topic t --if-not-exists",
                "--group g consume t | consume --group g t",
                "cluster --addrs h leave --node n | cluster leave --addrs h --node n",
                "topics produce t | produce t",
                "topic create help | topic create help",
                "help topic create | topic create --help",
                "help server | server --help",
                "help | --help"
            })
    void theCommandIsFoundAmongItsOptions(String typed, String arranged) {
        assertThat(Mlog.arranged(List.of(typed.split(" ")))).containsExactly(arranged.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "topic create a --topic b | the topic is given twice",
                "queue create a b | unexpected argument 'b'",
                "consume a* | --pattern 'orders-.*'",
                "consume --pattern *a | is not a regular expression",
                "consume a --pattern b | cannot be combined with topic names",
                "consume --pattern a --partition 0 | together with a pattern",
                "queue create --topic --group g | --topic needs a value",
                "topic delete --topic --if-exists | for option '--topic' but found '--if-exists'",
                "queue create -t -o json | -t needs a value",
                "topic create a --partitons 3 | Did you mean '--partitions'?",
                "cluster leave --nod n | Did you mean '--node'?",
                "acl ls --jsn=hunter2 | unknown option '--jsn'",
                "topic -b | '-b' needs a command, one of: create, delete",
                "verison | Did you mean 'mlog version'?",
                "consume t -o json | use --output json",
                "consume t -g g --new | mlog group seek",
                "consume t --decode --raw | --decode and --raw cannot be combined",
                "produce t --schema newest | 'newest' is neither 'latest' nor a number",
                "produce t --message Order | requires --schema",
                "produce t --key-schema latest | requires --key, --key-separator or --input json",
                "produce t --key-message Id | requires --key-schema",
                "schema get s | Did you mean 'mlog schema show'?",
                "schema show | the subject is missing",
                "schema show s --version 0 | '0' is neither 'latest' nor a number",
                "schema show s --id 1 | --id cannot be combined",
                "schema check order.avsc | 'mlog schema check orders-value order.avsc'",
                "schema register s order.txt | add --type avro, protobuf or json",
                "schema register s a.proto --reference a=b:latest | is not NAME=SUBJECT:VERSION",
                "schema compatibility --set strict | BACKWARD_TRANSITIVE",
                "consumer connect t | one of --id and --group is needed",
                "a\033[2Jb | unknown command 'a\\u001b[2Jb'"
            })
    void aMistakeIsNamedWithItsRemedy(String typed, String message) {
        assertThat(run(typed.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(message).doesNotContain("hunter2", "\033");
    }

    @Test
    void helpShowsWhatIsRequiredFirstAndTlsLast() {
        assertThat(run("topic", "create", "--help")).isZero();
        assertThat(out.toString())
                .startsWith("Usage: mlog topic create TOPIC... [OPTIONS]")
                .containsSubsequence(
                        "Arguments:",
                        "Options:",
                        "--replication-factor",
                        "Examples:",
                        "--brokers",
                        "--tls-ca");
    }

    @Test
    void failureOfAFutureIsDescribedByItsReasonOnOneLine() {
        assertThat(Failure.describe(new CompletionException(refusal("no\nleader"))))
                .isEqualTo("no; leader");
        assertThat(Failure.describe(new java.nio.file.NoSuchFileException("/x/y")))
                .isEqualTo("NoSuchFileException: /x/y");
        assertThat(Failure.describe(new IllegalStateException()))
                .isEqualTo("IllegalStateException");
    }

    private static MlogException refusal(String text) {
        return new MlogException(ErrorCode.LEADER_NOT_AVAILABLE, text);
    }

    private int run(String... words) {
        return InProcess.run(out, err, words);
    }

    private int run(CommandLine line, String... words) {
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(words);
    }
}
