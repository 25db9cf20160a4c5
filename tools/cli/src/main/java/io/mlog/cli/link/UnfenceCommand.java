package io.mlog.cli.link;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.protocol.UnfenceTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes the fence that another cluster's cutover has set in this cluster. */
@Command(
        name = "unfence",
        description = {
            "Make topics writable that were cut over to a lost cluster.",
            "Run it against the old source. If the other cluster still exists, run 'mlog link rollback' there instead, which also returns the new records."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link unfence --dry-run", "  mlog link unfence orders"})
final class UnfenceCommand extends ConfirmedCommand {
    @Parameters(
            paramLabel = "TOPIC",
            description = "Names of the topics (default: all fenced topics).")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--dry-run", description = "List the fenced topics, but change nothing.")
    private boolean dryRun;

    @Override
    protected int run() {
        // A misspelled name must not be reported as a topic without a fence.
        topics.forEach(admin()::describeTopic);
        Map<String, String> fences =
                new TreeMap<>(
                        admin().links()
                                .unfence(new UnfenceTopics.Request(topics, Optional.empty(), true))
                                .fences());
        if (fences.isEmpty()) {
            output.tell("no selected topic is fenced", "unfenced", List.of());
            return 0;
        }
        fences.forEach((topic, cluster) ->
                output.tell(
                        "%s is fenced for cluster %s; records that were written there are not returned"
                                .formatted(topic, cluster),
                        "topic",
                        topic,
                        "cluster",
                        cluster));
        if (dryRun) {
            return 0;
        }
        var listing = new UnfenceTopics.Request(topics, Optional.empty(), true);
        confirmation
                .about()
                .object("the list of fences", () -> admin().links().unfence(listing).fences());
        if (!confirm()) {
            return 1;
        }
        List<String> names = List.copyOf(fences.keySet());
        admin().links().unfence(new UnfenceTopics.Request(names, Optional.empty(), false));
        output.tell(
                "this cluster accepts writes to %s again".formatted(String.join(", ", names)),
                "unfenced",
                names);
        return 0;
    }
}
