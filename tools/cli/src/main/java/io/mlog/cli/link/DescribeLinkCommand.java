package io.mlog.cli.link;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.protocol.DescribeLinks;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Describes one link. */
@Command(
        name = "describe",
        description = "Show a link's progress and lag, and what prevents a cutover.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link describe old"})
final class DescribeLinkCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "LINK", description = "Name of the link.")
    private String name = "";

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            DescribeLinks.Link link = admin.links().describe(name);
            out.print(output.isJson() ? JsonText.of(link) + "\n" : LinkText.details(link));
        }
        out.flush();
        return 0;
    }
}
