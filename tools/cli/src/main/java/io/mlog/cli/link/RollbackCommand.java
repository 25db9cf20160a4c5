package io.mlog.cli.link;

import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Returns promoted topics to their source. */
@Command(
        name = "rollback",
        description = {
            "Return promoted topics to the source, with the same offsets.",
            "The topics become read-only here, and the source receives the records that were written"
                    + " since the cutover. The command first shows each change to the source and asks"
                    + " for confirmation."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link rollback old --dry-run", "  mlog link rollback old"})
final class RollbackCommand extends SwitchCommand {
    @Option(names = "--abort", description = "End an unfinished rollback, and make the topics writable here again.")
    private boolean abort;

    @Override
    Request request() {
        return request(Kind.ROLLBACK, abort, false);
    }
}
