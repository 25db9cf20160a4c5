package io.mlog.cli.records;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Names;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Terminal;
import io.mlog.client.AdminClient;
import io.mlog.client.ConsumedRecord;
import io.mlog.client.KeyClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the latest record or the history of a key. */
@Command(
        name = "get",
        description = {
            "Print the latest committed value of a key, or its history.",
            "The topic needs the config key.index. The exit code is 1 if the key is absent or"
                    + " deleted, and 3 if the lookup failed."
        },
        exitCodeOnExecutionException = GetCommand.FAILED,
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog get accounts ann",
            "  # Print the offset, for 'mlog produce --if-offset':",
            "  mlog get accounts ann --format '%%o\\n'",
            "  mlog get accounts ann --history --output json",
            "  mlog get accounts --key-hex 00ff --decode"
        })
public final class GetCommand implements Callable<Integer> {
    /** A script must not mistake a failure for an absent key. */
    static final int FAILED = 3;

    private static final int ABSENT = 1;

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TOPIC",
            hideParamSyntax = true,
            description = "Name of the topic.")
    private Optional<String> first = Optional.empty();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            hideParamSyntax = true,
            description = "The key, as text.")
    private Optional<String> second = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Alternative to the TOPIC argument.")
    private Optional<String> topicOption = Optional.empty();

    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "Alternative to the KEY argument.")
    private Optional<String> keyOption = Optional.empty();

    @Option(
            names = "--key-hex",
            paramLabel = "HEX",
            description = "The key in hexadecimal, such as 00ff, instead of KEY.")
    private Optional<String> keyHex = Optional.empty();

    @Option(
            names = "--history",
            description =
                    "Print all retained records of the key, oldest first. The exit code is 1 if"
                            + " there is none.")
    private boolean history;

    @Option(
            names = "--offset",
            paramLabel = "N",
            description = "With --history, start at this offset.")
    private Optional<Long> offset = Optional.empty();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description =
                    "Read this partition instead of the key's. Required if the topic has misplaced"
                            + " records.")
    private Optional<Integer> partition = Optional.empty();

    @Mixin private PrintOptions printing = new PrintOptions();

    @Override
    public Integer call() throws IOException {
        // With --topic, the only argument is the key.
        boolean shifted = topicOption.isPresent() && second.isEmpty();
        String topic =
                Names.required(spec, "topic", shifted ? Optional.empty() : first, topicOption);
        Bytes key = key(shifted ? first : second);
        checkOptions();
        PrintWriter err = spec.commandLine().getErr();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            RecordDecoder decoder =
                    printing.decoder(() -> admin, Terminal.is(Terminal.Stream.OUT), err);
            Stream<ConsumedRecord> records = lookUp(KeyClient.using(admin), topic, key);
            if (new StreamPrinter(printing.printer(false), decoder).print(records) > 0) {
                return decoder.isIncomplete() ? FAILED : 0;
            }
        }
        err.printf(
                "topic %s has no %s for the key %s%n",
                topic,
                history ? "records" : "value",
                keyHex.orElseGet(() -> "'" + Printable.of(key.utf8()) + "'"));
        err.flush();
        return ABSENT;
    }

    private Stream<ConsumedRecord> lookUp(KeyClient keys, String topic, Bytes key) {
        long from = offset.orElse(0L);
        if (partition.isEmpty()) {
            return history ? keys.history(topic, key, from) : keys.latest(topic, key).stream();
        }
        var named = new TopicPartition(topic, partition.get());
        return history ? keys.history(named, key, from) : keys.latest(named, key).stream();
    }

    private Bytes key(Optional<String> argument) {
        List<Bytes> given =
                Stream.of(
                                argument.map(Bytes::utf8),
                                keyOption.map(Bytes::utf8),
                                keyHex.map(hex -> SearchCommand.hexKey(spec, hex)))
                        .flatMap(Optional::stream)
                        .toList();
        if (given.size() != 1) {
            throw wrong(
                    given.isEmpty()
                            ? "the key is missing: give it after the topic, or use 'mlog consume --latest' for all keys"
                            : "the key is given twice: use only one of KEY, --key and --key-hex");
        }
        return given.getFirst();
    }

    private void checkOptions() {
        Optional<String> fault = printing.fault();
        if (fault.isPresent()) {
            throw wrong(fault.get());
        }
        if (offset.isPresent() && !history) {
            throw wrong("--offset requires --history");
        }
        if (offset.orElse(0L) < 0 || partition.orElse(0) < 0) {
            throw wrong("--offset and --partition must be at least 0");
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
