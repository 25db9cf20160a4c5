package io.mlog.cli.cluster;

import io.mlog.cli.apply.LossCheck;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.services.text.Unit;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows or changes the settings of running nodes and the configs of groups. */
@Command(
        name = "config",
        description = {
            "Show or change broker settings and group configs.",
            "A change takes effect immediately, survives restarts, and overrides the"
                    + " broker's flags, environment variables and configuration file."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog config",
            "  # Change a setting on all brokers:",
            "  mlog config --set retention-ms=7d",
            "  # Change a setting on one broker, then remove the override:",
            "  mlog config --set log-level=debug --node node-2",
            "  mlog config --set log-level= --node node-2",
            "  mlog config --group billing --set consumer.session.timeout.ms=45s"
        })
public final class ConfigCommand extends ConfirmedCommand {
    @ArgGroup private Whose whose = new Whose();

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "Set a value. An empty value removes the override. Can be repeated.")
    private Map<String, String> changes = new LinkedHashMap<>();

    /** A node or a group. */
    static final class Whose {
        @Option(
                names = "--node",
                paramLabel = "ID",
                description = "Node id of one broker (default: a change applies to all brokers).")
        private Optional<String> node = Optional.empty();

        @Option(
                names = "--group",
                paramLabel = "NAME",
                description = "Show or change the configs of this group.")
        private Optional<String> group = Optional.empty();
    }

    @Override
    protected int run() {
        if (changes.isEmpty()) {
            show(described());
            return 0;
        }
        return change();
    }

    private DescribeConfigs.Response described() {
        return whose.group
                .map(admin()::describeGroupConfigs)
                .orElseGet(() ->
                        whose.node
                                .map(admin()::describeSettings)
                                .orElseGet(admin()::describeSettings));
    }

    private void show(DescribeConfigs.Response told) {
        if (output.isJson()) {
            told.configs()
                    .forEach(each ->
                            output.tell(
                                    "",
                                    "name",
                                    each.name(),
                                    "value",
                                    each.value(),
                                    "source",
                                    each.source(),
                                    "changeable",
                                    each.changeable()));
            return;
        }
        Table table = new Table("NAME", "VALUE", "SOURCE", "CHANGE APPLIES");
        for (DescribeConfigs.Config each : told.configs()) {
            table.row(
                    each.name(),
                    Unit.exact(each.name(), each.value().orElse("-")),
                    from(each.source(), told.node()),
                    each.changeable() ? "immediately" : "after a restart");
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(table.text());
        out.flush();
    }

    private static String from(String source, String node) {
        return switch (source) {
            case "node" -> "set for " + node;
            case "cluster" -> "set for all brokers";
            case "group" -> "set for the group";
            case "start" -> "startup config of " + node;
            default -> source;
        };
    }

    private int change() {
        Map<String, Optional<String>> wanted = new LinkedHashMap<>();
        Unit.plain(changes)
                .forEach((name, value) ->
                        wanted.put(name, Optional.of(value).filter(text -> !text.isEmpty())));
        if (whose.group.isEmpty()
                && !warnAndConfirm(new LossCheck(admin()).of(whose.node, wanted))) {
            return 1;
        }
        AlterConfigs.Response changed =
                admin().alterConfigs(new AlterConfigs.Request(whose.node, whose.group, wanted));
        String owner =
                whose.group
                        .map(group -> "group " + group)
                        .orElseGet(() -> whose.node.orElse("all brokers"));
        output.tell(
                Printable.of(
                        "overrides for %s: %s"
                                .formatted(
                                        owner,
                                        changed.configs().isEmpty()
                                                ? "none"
                                                : Unit.exact(changed.configs()))),
                "configs",
                new TreeMap<>(changed.configs()));
        return 0;
    }
}
