package io.mlog.cli.schema;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.console.registry.Registry;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Acknowledges the finding {@code SCHEMAS_LOST}. */
@Command(
        name = "accept-loss",
        description = "Stop reporting lost schemas. Their IDs are never assigned again.",
        footerHeading = "%nExamples:%n",
        footer = "  mlog schema accept-loss")
final class AcceptLossCommand implements Callable<Integer> {
    @Mixin HelpOption help = new HelpOption();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            new Registry(admin.schemas()).acceptLoss();
        }
        output.tell("lost schemas are no longer reported", "accepted", true);
        return 0;
    }
}
