package io.mlog.cli.records;

import io.mlog.cli.terminal.Terminal;
import io.mlog.client.StartAt;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Consumes from the beginning by default. */
@Command(
        name = "consume",
        description = {
            "Print the records of one or more topics.",
            "The command starts at the beginning of the topic and waits for new records until you"
                    + " press Ctrl-C. With --group or --id it resumes at the committed offsets, and"
                    + " commits the printed records every second and when it ends. On Linux,"
                    + " records that the reader of a pipe has not read are not committed.",
            "On a terminal, keys and values that have a schema ID are printed as JSON. A pipe or a"
                    + " file gets the stored bytes, unless you add --decode."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog consume orders",
            "  mlog consume orders payments --group billing",
            "  mlog consume --pattern 'orders-.*' --format '%%t: %%s\\n'",
            "  mlog consume jobs --share-group workers --max 1",
            "  mlog consume orders --new --format '%%p %%o %%k: %%s\\n'",
            "  mlog consume orders --at -15m --output json",
            "  mlog consume orders --decode --until-end | jq .ship.city",
            "  # Print the current value of every key and exit:",
            "  mlog consume accounts --latest --format '%%k: %%s\\n'",
            "  # Print the last 10 records of each partition and exit:",
            "  mlog consume orders --offset -10 --until-end"
        })
public final class ConsumeCommand extends AbstractConsumeCommand {
    ConsumeCommand() {}

    @Override
    boolean decodesByDefault() {
        return Terminal.is(Terminal.Stream.OUT);
    }

    /**
     * As in Kafka's console consumer, {@code --from-beginning} does not rewind a group: it is where
     * a group without committed offsets starts anyway.
     */
    @Override
    Optional<StartAt> start(Optional<StartAt> given, boolean named, boolean member) {
        return given.filter(start -> !(member && start instanceof StartAt.Beginning));
    }
}
