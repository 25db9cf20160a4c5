package io.mlog.cli.group;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Ends a finding about the lost records of a share group. */
@Command(
        name = "accept-loss",
        description = {
            "Accept that a share group has lost records.",
            "Without options, this ends the finding about records or dead letters that were deleted too early."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog group accept-loss workers")
final class AcceptLossCommand extends ConfirmedCommand {
    @Mixin private GroupOption group = new GroupOption();

    @Option(
            names = "--unreadable",
            description =
                    "Reject the records that are reported as unreadable, if their next read fails too.")
    private boolean unreadable;

    @Override
    protected int run() {
        String name = group.name();
        if (unreadable
                && !confirmIfInteractive(
                        "Group %s will not receive its unreadable records.".formatted(name))) {
            return 1;
        }
        boolean found = new Inspector(admin()).acceptLoss(name, unreadable);
        String done =
                unreadable
                        ? "group %s will reject its unreadable records when their next read fails"
                        : "accepted the loss of group %s";
        output.tell(
                (found ? done : "no such loss is reported for group %s")
                        .formatted(Printable.of(name)),
                "group",
                name,
                "accepted",
                found);
        return 0;
    }
}
