package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import picocli.CommandLine.Command;

/** Lists the roles. */
@Command(
        name = "list",
        description = {"List the roles with their members."},
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog role list"})
final class ListRolesCommand extends AdminCommand {
    @Override
    protected int run() {
        RoleCommand.listing(admin().listRoles()).print(spec, output, "no roles");
        return 0;
    }
}
