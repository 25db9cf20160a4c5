package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.ListUsers;
import picocli.CommandLine.Command;

/** Lists the users. */
@Command(
        name = "list",
        description = "List users and their SCRAM mechanisms.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog user list"})
final class ListUsersCommand extends AdminCommand {
    @Override
    protected int run() {
        Listing listing = new Listing("user", "mechanisms");
        for (ListUsers.User user : admin().listUsers()) {
            listing.row(
                    user.name(), user.mechanisms().stream().map(ScramMechanism::saslName).toList());
        }
        listing.print(spec, output, "no users");
        return 0;
    }
}
