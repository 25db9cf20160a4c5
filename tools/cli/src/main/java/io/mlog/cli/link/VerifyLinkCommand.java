package io.mlog.cli.link;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.Plural;
import io.mlog.protocol.VerifyLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares a link with its source. */
@Command(
        name = "verify",
        description = {
            "Compare the records and group offsets with the source.",
            "Clients can keep running. The command reads every record in both clusters, without the link's bandwidth limit,"
                    + " and prints the first difference of each partition. The exit code is 1 if anything differs, or if records could not be checked."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link verify old", "  mlog link verify old --topics 'orders.*'"})
final class VerifyLinkCommand extends AdminCommand {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    @Parameters(paramLabel = "LINK", description = "Name of the link.")
    private String name = "";

    @Option(
            names = "--topics",
            paramLabel = "REGEX,...",
            description =
                    "Regular expressions for whole topic names (default: all topics of the link).")
    private List<String> topics = new ArrayList<>();

    private long progressNanos = System.nanoTime();
    private int printedDifferences;
    private int printedNotes;

    @Override
    protected int run() {
        VerifyLink.Response total =
                admin().links().verify(name, SourceOptions.patterns(topics), this::print);
        int differences = total.differences().size();
        String compacted =
                total.compacted() == 0
                        ? ""
                        : "Only one cluster has %s of compacted topics%s.\n"
                                .formatted(
                                        Plural.of(total.compacted(), "record"),
                                        differences + total.undecided() == 0
                                                ? ", which compaction explains"
                                                : "");
        String undecided =
                total.undecided() == 0
                        ? ""
                        : ", but %s could not be checked"
                                .formatted(Plural.of(total.undecided(), "record"));
        output.tell(
                "%s%s, and the offsets of %s: %s%s."
                        .formatted(
                                compacted,
                                compared(total),
                                Plural.of(total.groups(), "group"),
                                differences == 0
                                        ? "no differences"
                                        : Plural.of(differences, "difference"),
                                undecided),
                "link",
                name,
                "partitions",
                total.partitions(),
                "records",
                total.records(),
                "compacted",
                total.compacted(),
                "undecided",
                total.undecided(),
                "groups",
                total.groups(),
                "differences",
                differences);
        return differences + total.undecided() == 0 ? 0 : 1;
    }

    private void print(VerifyLink.Response soFar) {
        soFar.notes().stream()
                .skip(printedNotes)
                .forEach(each -> output.tell("note: " + Printable.of(each), "note", each));
        soFar.differences().stream()
                .skip(printedDifferences)
                .forEach(each ->
                        output.tell("difference: " + Printable.of(each), "difference", each));
        printedNotes = soFar.notes().size();
        printedDifferences = soFar.differences().size();
        if (soFar.cursor().isPresent() && System.nanoTime() - progressNanos > PROGRESS_NANOS) {
            progressNanos = System.nanoTime();
            spec.commandLine().getErr().println(compared(soFar) + " so far.");
            spec.commandLine().getErr().flush();
        }
    }

    private static String compared(VerifyLink.Response total) {
        return "Compared %s in %s"
                .formatted(
                        Plural.of(total.records(), "record"),
                        Plural.of(total.partitions(), "partition"));
    }
}
