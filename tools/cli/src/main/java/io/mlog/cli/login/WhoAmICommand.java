package io.mlog.cli.login;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.protocol.DescribeCaller;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Shows who the command is to the brokers. */
@Command(
        name = "whoami",
        description = {"Show your principal, with its groups and roles."},
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog whoami"})
public final class WhoAmICommand extends AdminCommand {
    @Override
    protected int run() {
        print("", admin().describeCaller(), output);
        return 0;
    }

    static void print(String beginning, DescribeCaller.Response caller, OutputOption output) {
        String text =
                beginning
                        + Printable.of(caller.principal())
                        + (caller.superUser() ? " (super user)" : "")
                        + Stream.concat(caller.groups().stream(), caller.roles().stream())
                                .map(each -> "\n  " + Printable.of(each))
                                .collect(Collectors.joining());
        output.tell(
                text,
                "principal",
                caller.principal(),
                "groups",
                caller.groups(),
                "roles",
                caller.roles(),
                "superUser",
                caller.superUser());
    }
}
