package io.mlog.cli.link;

import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.protocol.AlterLink;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Pauses a link. */
@Command(
        name = "pause",
        description = {
            "Stop copying until the link is resumed.",
            "The linked topics stay readable."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link pause old"})
final class PauseCommand implements Callable<Integer> {
    @Mixin private BrokerOptions connect = new BrokerOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private ChangeOptions link = new ChangeOptions();

    @Override
    public Integer call() {
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            return link.show(
                    output,
                    admin.links().alter(AlterLink.Request.pausing(link.name, true, link.dryRun)),
                    "paused");
        }
    }
}
