package io.mlog.cli.access;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.cli.terminal.Printable;
import io.mlog.protocol.AlterUser;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
final class DeleteUserCommand extends ConfirmedCommand {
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
    protected int run() {
        String user = Names.required(spec, "user", argument, option);
        if (!confirmIfInteractive("This deletes user %s.".formatted(user))) {
            return 1;
        }
        admin().call(new AlterUser.Request(user, List.of()));
        output.tell("deleted user " + Printable.of(user), "user", user, "deleted", true);
        return 0;
    }
}
