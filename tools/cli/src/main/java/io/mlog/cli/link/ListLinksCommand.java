package io.mlog.cli.link;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.DescribeLinks;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/** Lists links. */
@Command(
        name = "list",
        description = "List the links, with their state and lag.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link list"})
final class ListLinksCommand extends AdminCommand {
    @Override
    protected int run() {
        PrintWriter out = spec.commandLine().getOut();
        List<DescribeLinks.Link> links = admin().links().list();
        if (output.isJson()) {
            links.forEach(link -> out.println(JsonText.of(link)));
        } else {
            out.print(LinkText.list(links));
        }
        out.flush();
        return 0;
    }
}
