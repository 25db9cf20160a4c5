package io.mlog.cli.group;

import io.mlog.admin.Inspector;
import io.mlog.admin.PendingDeadLetters;
import io.mlog.admin.why.GroupLag;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.client.AdminClient;
import io.mlog.protocol.ListGroups;
import io.mlog.services.groups.GroupListing;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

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
final class ListGroupsCommand extends AdminCommand {
    @Override
    protected int run() {
        List<ListGroups.Group> groups;
        Map<String, GroupLag> lags = new HashMap<>();
        groups = admin().listGroups();
        lags(admin()).forEach(lag -> lags.put(lag.group().group(), lag));
        Map<String, PendingDeadLetters> deadLetters =
                new Inspector(admin()).deadLetters(List.copyOf(lags.values()));
        PrintWriter out = spec.commandLine().getOut();
        switch (output.format()) {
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
