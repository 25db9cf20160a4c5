package io.mlog.cli.remote;

import io.mlog.cli.terminal.ConfirmedCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets a cluster continue on a remote store that it cannot confirm. */
@Command(
        name = "adopt",
        description = {
            "Continue with the remote store that the controller sees now.",
            "Use it if the cluster's store is lost for good, or to choose this cluster over a copy"
                    + " that has written to the same store. The copy's backups, and later the"
                    + " records that only the copy has uploaded, are permanently deleted."
                    + " The command shows what is given up and asks for confirmation."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog remote adopt --dry-run", "  mlog remote adopt"})
final class AdoptCommand extends ConfirmedCommand {
    @Option(names = "--dry-run", description = "Show what would be given up, but change nothing.")
    private boolean dryRun;

    @Override
    protected int run() {
        List<String> losses = admin().adoptStore(true);
        output.tell(
                losses.isEmpty()
                        ? "the check found nothing that the adoption gives up"
                        : String.join("\n", losses),
                "losses",
                losses);
        if (dryRun) {
            return 0;
        }
        confirmation.about().object("the remote store", () -> admin().adoptStore(true));
        if (!confirm()) {
            return 1;
        }
        admin().adoptStore(false);
        output.tell("the cluster has adopted the controller's remote store", "adopted", true);
        return 0;
    }
}
