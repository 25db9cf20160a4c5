package io.mlog.cli.link;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.AlterLink;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Resumes a link. */
@Command(
        name = "resume",
        description = {
            "Continue a paused link, and restart its stopped partitions.",
            "A partition stops again if the cause remains."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link resume old"})
final class ResumeCommand extends AdminCommand {
    @Mixin private ChangeOptions link = new ChangeOptions();

    @Override
    protected int run() {
        return link.show(
                output,
                admin().links().alter(AlterLink.Request.pausing(link.name, false, link.dryRun)),
                "resumed");
    }
}
