package io.mlog.cli.link;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.DescribeLinks;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Describes one link. */
@Command(
        name = "describe",
        description = "Show a link's progress and lag, and what prevents a cutover.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link describe old"})
final class DescribeLinkCommand extends AdminCommand {
    @Parameters(paramLabel = "LINK", description = "Name of the link.")
    private String name = "";

    @Override
    protected int run() {
        PrintWriter out = spec.commandLine().getOut();
        DescribeLinks.Link link = admin().links().describe(name);
        out.print(output.isJson() ? JsonText.of(link) + "\n" : LinkText.details(link));
        out.flush();
        return 0;
    }
}
