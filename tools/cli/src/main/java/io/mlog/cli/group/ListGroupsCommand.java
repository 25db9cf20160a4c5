package io.mlog.cli.group;

import io.mlog.admin.Inspector;
import io.mlog.admin.PendingDeadLetters;
import io.mlog.admin.why.GroupLag;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Output;
import io.mlog.client.AdminClient;
import io.mlog.protocol.ListGroups;
import io.mlog.services.groups.GroupListing;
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
            "List the consumer groups and share groups with their lag.",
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
        Map<String, GroupLag> lags = new HashMap<>();
        Map<String, PendingDeadLetters> deadLetters;
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            groups = admin.listGroups();
            lags(admin).forEach(lag -> lags.put(lag.group().group(), lag));
            deadLetters = new Inspector(admin).deadLetters(List.copyOf(lags.values()));
        }
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case PLAIN -> out.print(GroupText.list(groups, lags, deadLetters));
            case JSON ->
                    groups.forEach(group ->
                            out.println(
                                    GroupJson.of(
                                            group,
                                            Optional.ofNullable(lags.get(group.group())),
                                            Optional.ofNullable(deadLetters.get(group.group())))));
        }
        out.flush();
        return 0;
    }

    /** Describing an unloaded group would load it. */
    private static List<GroupLag> lags(AdminClient admin) {
        return new Inspector(admin).lags(group -> !group.state().equals(GroupListing.UNLOADED));
    }
}
