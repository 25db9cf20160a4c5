package io.mlog.cli.records;

import io.mlog.client.StartAt;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Consumes from a position that the user must choose. */
@Command(
        name = "connect",
        description = {
            "Like 'mlog consume', but --id, --group or a start position is required.",
            "Records are decoded only with --decode."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog consumer connect --topic hello --id me",
            "  mlog consumer connect --topic orders --group billing",
            "  mlog consumer connect --topic lines --from-beginning --until-end | wc -l"
        })
final class ConsumerConnectCommand extends AbstractConsumeCommand {
    @Override
    boolean decodesByDefault() {
        return false;
    }

    @Override
    Optional<StartAt> start(Optional<StartAt> given, boolean named, boolean member) {
        if (!named && given.isEmpty()) {
            throw wrong(
                    "one of --id and --group is needed, or a start position such as --new or --from-beginning: --id reads all partitions and commits offsets under that ID, --group shares the partitions with the other members of the group");
        }
        return given;
    }
}
