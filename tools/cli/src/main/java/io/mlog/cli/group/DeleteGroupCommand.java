package io.mlog.cli.group;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ReplayGroups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes a consumer group without members. */
@Command(
        name = "delete",
        description = {
            "Delete a consumer group and its committed offsets.",
            "The group must have no active members. A share group is deleted with its start"
                    + " offsets and delivery counts."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog group delete billing", "  mlog group delete billing --if-exists"})
final class DeleteGroupCommand extends ConfirmedCommand {
    @Mixin private GroupOption group = new GroupOption();

    @Option(names = "--if-exists", description = "Succeed if the group does not exist.")
    private boolean ifExists;

    @Override
    protected int run() {
        String name = group.name();
        try {
            confirmation.about().group(admin(), name);
            confirmation.warn(ReplayGroups.warnings(name));
            if (!confirmIfInteractive("This deletes group %s and its offsets.".formatted(name))) {
                return 1;
            }
            admin().deleteGroup(name);
            output.tell("deleted " + Printable.of(name), "group", name, "deleted", true);
        } catch (MlogException e) {
            if (!ifExists || e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            output.tell(
                    "group " + Printable.of(name) + " does not exist",
                    "group",
                    name,
                    "deleted",
                    false);
        }
        return 0;
    }
}
