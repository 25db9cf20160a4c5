package io.mlog.cli.link;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.AlterLink;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Pauses a link. */
@Command(
        name = "pause",
        description = {
            "Stop copying until the link is resumed.",
            "The linked topics stay readable."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link pause old"})
final class PauseCommand extends AdminCommand {
    @Mixin private ChangeOptions link = new ChangeOptions();

    @Override
    protected int run() {
        return link.show(
                output,
                admin().links().alter(AlterLink.Request.pausing(link.name, true, link.dryRun)),
                "paused");
    }
}
