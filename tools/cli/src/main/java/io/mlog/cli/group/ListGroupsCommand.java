package io.mlog.cli.group;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Output;
import io.mlog.client.AdminClient;
import io.mlog.client.why.GroupLag;
import io.mlog.client.why.ShareProgress;
import io.mlog.protocol.ListGroups;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the groups by name. */
@Command(
        name = "list",
        description = {
            "List the consumer groups and share groups.",
            "For a share group, the output includes the backlog, the records in flight, the"
                    + " redeliveries and the dead letters."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog group list", "  mlog group list --output json"})
final class ListGroupsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description = "Output format (default: plain). json prints one object per group.")
    private Output output = Output.PLAIN;

    @Override
    public Integer call() {
        List<ListGroups.Group> groups;
        Map<String, ShareProgress> shares;
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            groups = admin.listGroups();
            shares =
                    groups.stream().anyMatch(ListGroupsCommand::isShareGroup)
                            ? shares(admin)
                            : Map.of();
        }
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case PLAIN -> out.print(GroupText.list(groups, shares));
            case JSON ->
                    groups.forEach(group ->
                            out.println(
                                    GroupJson.of(
                                            group,
                                            Optional.ofNullable(shares.get(group.group())))));
        }
        out.flush();
        return 0;
    }

    private static boolean isShareGroup(ListGroups.Group group) {
        return group.groupType().equals("share");
    }

    private static Map<String, ShareProgress> shares(AdminClient admin) {
        Map<String, ShareProgress> shares = new HashMap<>();
        for (GroupLag lag : admin.inspect().lags(ListGroupsCommand::isShareGroup)) {
            lag.share().ifPresent(share -> shares.put(lag.group().group(), share));
        }
        return shares;
    }
}
