package io.mlog.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.admin.Inspector;
import io.mlog.admin.SearchProgress;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Output;
import io.mlog.cli.terminal.PointInTime;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.topic.TopicOption;
import io.mlog.client.AdminClient;
import io.mlog.client.ConsumedRecord;
import io.mlog.console.registry.Registry;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DataFormat;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Searches a topic at its leaders, and says on stderr how far it got. */
@Command(
        name = "search",
        description = {
            "Search the committed records of a topic, by default newest first.",
            "A record must match all conditions. The exit code is 1 if a partition could"
                    + " not be searched."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog search orders --key customer-17",
            "  mlog search orders --field ship.city=Lyon --since -2h",
            "  mlog search orders --where 'total > 100 and not (city = Lyon or city = Graz)'",
            "  mlog search orders --key-format integer --where 'key >= 17' --columns total,city",
            "  # Match a field of Avro, Protobuf or JSON Schema records:",
            "  mlog search orders --decode --field ship.city=Lyon",
            "  mlog search orders --contains refund --max 1000 --output json"
        })
public final class SearchCommand implements Callable<Integer> {
    private static final int SAMPLED_RECORDS = 50;

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Search only this partition (default: all).")
    private Optional<Integer> partition = Optional.empty();

    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "Match records with exactly this key.")
    private Optional<String> key = Optional.empty();

    @Option(
            names = "--key-hex",
            paramLabel = "HEX",
            description = "Match records with exactly this key, in hexadecimal, such as 00ff.")
    private Optional<String> keyHex = Optional.empty();

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description =
                    "Match records with this text in the key, the value or a header value. The"
                            + " case of ASCII letters is ignored.")
    private Optional<String> contains = Optional.empty();

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME[=VALUE]",
            description = "Match records that have this header, optionally with this value.")
    private Optional<String> header = Optional.empty();

    @Option(
            names = "--field",
            paramLabel = "PATH[=VALUE]",
            description =
                    "Match JSON values that have this field, optionally with this value. In an"
                            + " array, any element can match.")
    private Optional<String> field = Optional.empty();

    @Option(
            names = "--where",
            paramLabel = "EXPRESSION",
            description =
                    "Match conditions that are combined with and, or, not and parentheses. A"
                            + " condition has a JSON path, key, value or header.NAME, and one of"
                            + " =, !=, <, <=, >, >=, contains and exists.")
    private Optional<String> where = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = PointInTime.class,
            description =
                    "Match records at or after this time: ISO-8601, or relative to now, such as"
                            + " -15m.")
    private Optional<Instant> since = Optional.empty();

    @Option(
            names = "--before",
            paramLabel = "TIME",
            converter = PointInTime.class,
            description = "Match records before this time.")
    private Optional<Instant> before = Optional.empty();

    @Option(names = "--oldest-first", description = "Search from the oldest record to the newest.")
    private boolean oldestFirst;

    @Option(
            names = "--offset",
            paramLabel = "N",
            description = "Start at this offset in each partition.")
    private Optional<Long> offset = Optional.empty();

    @Option(
            names = {"-n", "--max"},
            paramLabel = "N",
            description = "Stop after N matches (default: 50).")
    private long max = 50;

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description =
                    "Output format (default: plain). json prints the objects that 'mlog produce"
                            + " --input json' reads.")
    private Output output = Output.PLAIN;

    @Option(
            names = "--decode",
            description =
                    "Decode keys and values that have a schema ID, and match and print them as"
                            + " JSON.")
    private boolean decode;

    @Option(
            names = "--key-format",
            paramLabel = "FORMAT",
            description =
                    "Match and print keys as a binary integer, float or uuid. raw excludes them"
                            + " from --decode (default: auto).")
    private DataFormat keyFormat = DataFormat.AUTO;

    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            description = "Like --key-format, for values.")
    private DataFormat valueFormat = DataFormat.AUTO;

    @Option(
            names = "--columns",
            paramLabel = "FIELD",
            split = ",",
            description =
                    "Print up to 200 characters of each of these fields instead of the value.")
    private List<String> columns = new ArrayList<>();

    @Override
    public Integer call() {
        if (max < 1) {
            throw refused("--max must be at least 1, but is %d".formatted(max));
        }
        if (offset.orElse(0L) < 0) {
            throw refused("--offset must be at least 0, but is %d".formatted(offset.get()));
        }
        if (!columns.isEmpty() && output == Output.JSON) {
            throw refused("--columns cannot be combined with --output json");
        }
        columns = columns.stream().map(String::strip).filter(each -> !each.isEmpty()).toList();
        String name = topic.name();
        RecordFilter filter = filter();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (decode) {
                // Without a registry, the broker would compare bytes and silently find nothing.
                new Registry(admin.schemas()).requireEnabled();
            }
            return search(new Inspector(admin), name, filter);
        }
    }

    private int search(Inspector inspector, String name, RecordFilter filter) {
        // Records are UTF-8 whatever the terminal's locale is.
        PrintWriter out = new PrintWriter(System.out, false, UTF_8);
        PrintWriter err = spec.commandLine().getErr();
        DecodeNotices notices = new DecodeNotices(err);
        SearchProgress search =
                inspector
                        .search(
                                name,
                                partition.map(OptionalInt::of).orElse(OptionalInt.empty()),
                                filter)
                        .from(
                                offset.map(OptionalLong::of).orElse(OptionalLong.empty()),
                                oldestFirst);
        Map<Integer, String> missed = new TreeMap<>(search.missed());
        long all = search.left();
        long found = 0;
        SearchProgress start = search;
        boolean foundEncoded = false;
        while (!search.done() && found < max && !out.checkError()) {
            search =
                    inspector.searchOn(
                            search,
                            (int) Math.min(max - found, Search.MAX_COUNT),
                            OptionalInt.empty(),
                            columns);
            foundEncoded |=
                    search.matches().stream()
                            .map(Search.Match::record)
                            .anyMatch(DecodedRecord::mayHaveSchema);
            search.matches().forEach(match -> out.println(line(match, notices)));
            found += search.matches().size();
            missed.putAll(search.missed());
        }
        out.flush();
        missed.forEach((number, why) ->
                err.printf("not searched: %s-%d, %s%n", name, number, Printable.of(why)));
        String end =
                missed.isEmpty()
                        ? "searched " + Plural.of(all, "offset")
                        : "the other partitions were searched";
        err.printf(
                "%d found; %s%n",
                found,
                search.done()
                        ? end
                        : "%d of %s not searched: raise --max to continue"
                                .formatted(search.left(), Plural.of(all, "offset")));
        if (mayNeedDecoding(found, foundEncoded) && hasSchemas(inspector, start)) {
            err.println(
                    "this topic has records that are encoded with a schema: add --decode to search them");
        }
        err.flush();
        return missed.isEmpty() ? 0 : 1;
    }

    /** A negated condition matches every encoded record, and its columns are empty. */
    private boolean mayNeedDecoding(long found, boolean foundEncoded) {
        return !decode
                && (found == 0
                        ? Stream.of(key, contains, field, where).anyMatch(Optional::isPresent)
                        : foundEncoded && (where.isPresent() || !columns.isEmpty()));
    }

    /** Whether a record at either end of the searched range can be decoded with a schema. */
    private static boolean hasSchemas(Inspector inspector, SearchProgress range) {
        try {
            return Stream.of(false, true)
                    .map(oldest ->
                            new SearchProgress(
                                    range.topic(),
                                    RecordFilter.ALL.decoding(),
                                    List.of(),
                                    range.spans(),
                                    range.lateSpans(),
                                    Map.of(),
                                    oldest))
                    .flatMap(sample ->
                            inspector
                                    .searchOn(sample, SAMPLED_RECORDS, OptionalInt.of(1))
                                    .matches()
                                    .stream())
                    .flatMap(match -> match.decoded().stream())
                    .flatMap(decoded ->
                            Stream.concat(decoded.key().stream(), decoded.value().stream()))
                    .anyMatch(part -> part.json().isPresent());
        } catch (MlogException e) {
            // The search has printed its result, which a missing hint does not change.
            return false;
        }
    }

    private RecordFilter filter() {
        if (key.isPresent() && keyHex.isPresent()) {
            throw refused("--key and --key-hex cannot be combined");
        }
        try {
            return new RecordFilter(
                    key.map(Bytes::utf8).or(() -> keyHex.map(hex -> hexKey(spec, hex))),
                    contains,
                    header,
                    field,
                    ms(since),
                    ms(before),
                    decode,
                    where,
                    keyFormat,
                    valueFormat);
        } catch (MlogException e) {
            throw refused(e.reason());
        }
    }

    /** Reads the value of {@code --key-hex}. */
    static Bytes hexKey(CommandSpec command, String hex) {
        try {
            return Bytes.of(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    command.commandLine(),
                    "--key-hex must be pairs of hexadecimal digits, but is '%s'".formatted(hex));
        }
    }

    private static OptionalLong ms(Optional<Instant> time) {
        return time.stream().mapToLong(at -> Math.max(0, at.toEpochMilli())).findFirst();
    }

    private String line(Search.Match match, DecodeNotices notices) {
        FetchedRecord record = match.record();
        TopicPartition source = new TopicPartition(topic.name(), match.partition());
        DecodedRecord decoded = match.decoded().orElse(DecodedRecord.NONE);
        notices.check(source, record.offset(), decoded);
        return switch (output) {
            case JSON ->
                    RecordPrinter.json(
                            new ConsumedRecord(
                                    source,
                                    record.offset(),
                                    record.timestampMs(),
                                    record.key(),
                                    record.value(),
                                    record.headers()),
                            decoded);
            case PLAIN ->
                    "%s\t%d@%d\t%s\t%s"
                            .formatted(
                                    record.timestampMs() < 0
                                            ? "-"
                                            : Instant.ofEpochMilli(record.timestampMs()),
                                    match.partition(),
                                    record.offset(),
                                    text(RecordForm.shown(decoded.key(), record.key())),
                                    columns.isEmpty()
                                            ? text(
                                                    RecordForm.shown(
                                                            decoded.value(), record.value()))
                                            : match.cells().stream()
                                                    .map(cell ->
                                                            cell.isEmpty()
                                                                    ? "-"
                                                                    : Printable.of(cell))
                                                    .collect(Collectors.joining("\t")));
        };
    }

    private static String text(@Nullable Bytes bytes) {
        return bytes == null ? "-" : Printable.of(bytes.utf8());
    }

    private ParameterException refused(String why) {
        return new ParameterException(spec.commandLine(), why);
    }
}
