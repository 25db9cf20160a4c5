package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.console.registry.Registry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Acknowledges the finding {@code SCHEMAS_LOST}. */
@Command(
        name = "accept-loss",
        description = "Stop reporting lost schemas. Their IDs are never assigned again.",
        footerHeading = "%nExamples:%n",
        footer = "  mlog schema accept-loss")
final class AcceptLossCommand extends AdminCommand {
    @Mixin HelpOption help = new HelpOption();

    @Override
    protected int run() {
        new Registry(admin().schemas()).acceptLoss();
        output.tell("lost schemas are no longer reported", "accepted", true);
        return 0;
    }
}
