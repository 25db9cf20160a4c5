package io.mlog.cli.login;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.AdminClient;
import io.mlog.protocol.DescribeCaller;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows who the command is to the brokers. */
@Command(
        name = "whoami",
        description = {"Show your principal, with its groups and roles."},
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog whoami"})
public final class WhoAmICommand implements Callable<Integer> {
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            print("", admin.describeCaller(), output);
        }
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
