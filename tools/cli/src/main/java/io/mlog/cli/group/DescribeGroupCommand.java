package io.mlog.cli.group;

import io.mlog.admin.Inspector;
import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.client.why.GroupOverview;
import io.mlog.model.TopicPartition;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Describes a consumer group or a share group. */
@Command(
        name = "describe",
        description = {
            "Show the committed offsets, lag, members and recent events of a group.",
            "For a share group, the output shows the backlog, the records in flight, the"
                    + " redeliveries, the dead letters and some unfinished records instead of"
                    + " committed offsets."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog group describe billing", "  mlog group describe billing --output json"})
final class DescribeGroupCommand extends AdminCommand {
    @Mixin private GroupOption group = new GroupOption();

    @Override
    protected int run() {
        String name = group.name();
        PrintWriter out = spec.commandLine().getOut();
        GroupOverview overview = admin().describeGroup(name);
        GroupLag lag = new Inspector(admin()).lag(name);
        Optional<ShareProgress> share = lag.share();
        Map<TopicPartition, Long> uncommitted = lag.uncommitted();
        if (share.isPresent()) {
            out.print(ShareDescription.of(admin(), lag, share.get(), output.isJson()));
        } else if (output.isJson()) {
            out.println(GroupJson.of(overview, uncommitted));
        } else {
            out.print(GroupText.describe(overview, uncommitted));
        }
        out.flush();
        return 0;
    }
}
