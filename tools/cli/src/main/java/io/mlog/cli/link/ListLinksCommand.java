package io.mlog.cli.link;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.protocol.DescribeLinks;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists links. */
@Command(
        name = "list",
        description = "List the links, with their state and lag.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link list"})
final class ListLinksCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            List<DescribeLinks.Link> links = admin.links().list();
            if (output.isJson()) {
                links.forEach(link -> out.println(JsonText.of(link)));
            } else {
                out.print(LinkText.list(links));
            }
        }
        out.flush();
        return 0;
    }
}
