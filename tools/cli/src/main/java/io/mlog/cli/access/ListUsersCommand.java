package io.mlog.cli.access;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.ListUsers;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists the users. */
@Command(
        name = "list",
        description = "List users and their SCRAM mechanisms.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog user list"})
final class ListUsersCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        Listing listing = new Listing("user", "mechanisms");
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            for (ListUsers.User user : admin.listUsers()) {
                listing.row(
                        user.name(),
                        user.mechanisms().stream().map(ScramMechanism::saslName).toList());
            }
        }
        listing.print(spec, output, "no users");
        return 0;
    }
}
