package io.mlog.cli.group;

import io.mlog.admin.GroupList;
import io.mlog.admin.Inspector;
import io.mlog.admin.why.GroupLag;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Gaps;
import io.mlog.cli.terminal.Names;
import io.mlog.cli.terminal.Table;
import io.mlog.cli.why.FindingJson;
import io.mlog.protocol.Finding;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tells how far groups are behind in time. */
@Command(
        name = "lag",
        description = {
            "Show the lag of consumer groups in seconds and records.",
            "The group that is furthest behind in time comes first. REASON explains the"
                    + " lag, if the cause is known. The lag of a share group is its backlog."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog group lag", "  mlog group lag billing --output json"})
final class GroupLagCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "GROUP",
            description = "Show only this group (default: all).")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "Alternative to the GROUP argument.")
    private Optional<String> option = Optional.empty();

    @Override
    protected int run() {
        Optional<String> group = Names.optional(spec, "group", argument, option);
        GroupList<GroupLag> list =
                group.isPresent()
                        ? new GroupList<>(
                                List.of(new Inspector(admin()).lag(group.get())), List.of())
                        : new Inspector(admin()).listLags(_ -> true);
        List<GroupLag> lags = list.groups();
        Table table = new Table("GROUP", "LAG (SECONDS)", "LAG (RECORDS)", "REASON");
        for (GroupLag lag : lags) {
            List<Finding> findings = lag.findings();
            if (output.isJson()) {
                output.tell(
                        "",
                        "group",
                        lag.group().group(),
                        "waitingMs",
                        lag.waitingMs(),
                        "records",
                        lag.records(),
                        "partial",
                        lag.isPartial(),
                        "findings",
                        FindingJson.of(findings));
            } else {
                table.row(
                        lag.group().group(),
                        marked(lag.waitingMs() / 1000, lag),
                        marked(lag.records(), lag),
                        findings.isEmpty() ? "-" : findings.getFirst().sentence());
            }
        }
        if (!output.isJson() && (!lags.isEmpty() || list.gaps().isEmpty())) {
            output.tell(lags.isEmpty() ? "no groups" : table.text().stripTrailing());
        }
        return Gaps.report(spec, list.gaps());
    }

    private static Object marked(long total, GroupLag lag) {
        return lag.isPartial() ? total + "+" : total;
    }
}
