package io.mlog.cli.link;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.protocol.DeleteLink;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes a link. */
@Command(
        name = "delete",
        description = {
            "Delete a link, and keep its promoted topics.",
            "A rollback is no longer possible afterwards. The source is not changed. The command shows the consequences and asks for confirmation."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link delete old", "  mlog link delete trial --delete-topics"})
final class DeleteCommand extends ConfirmedCommand {
    @Mixin private ChangeOptions link = new ChangeOptions();

    @Option(
            names = "--delete-topics",
            description = "Also delete this cluster's topics that still follow the source.")
    private boolean deleteTopics;

    @Override
    protected int run() {
        return link.confirmAndRun(
                output,
                confirmation.about().link(admin(), link.name),
                this::confirm,
                dryRun ->
                        admin().links()
                                .delete(new DeleteLink.Request(link.name, deleteTopics, dryRun)),
                "link %s does not exist".formatted(link.name),
                "link %s is deleted".formatted(link.name));
    }
}
