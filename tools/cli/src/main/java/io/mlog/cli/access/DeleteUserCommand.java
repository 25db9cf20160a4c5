package io.mlog.cli.access;

import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Names;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.AdminClient;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes a user. */
@Command(
        name = "delete",
        description = {
            "Delete a user.",
            "The user leaves its roles. Its ACLs and quotas are kept."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog user delete alice"})
final class DeleteUserCommand implements Callable<Integer> {

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private Confirmation confirmation = new Confirmation();

    @Parameters(
            arity = "0..1",
            paramLabel = "USER",
            hideParamSyntax = true,
            description = "Name of the user.")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "Alternative to the USER argument.")
    private Optional<String> option = Optional.empty();

    @Override
    public Integer call() {
        String user = Names.required(spec, "user", argument, option);
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (!confirmation.askIfInteractive(
                    connect, admin, "This deletes user %s.".formatted(user))) {
                return 1;
            }
            admin.deleteUser(user);
        }
        output.tell("deleted user " + Printable.of(user), "user", user, "deleted", true);
        return 0;
    }
}
