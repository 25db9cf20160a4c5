package io.mlog.cli.group;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Output;
import io.mlog.client.AdminClient;
import io.mlog.client.why.GroupOverview;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Describes a consumer group. */
@Command(
        name = "describe",
        description = "Show the committed offsets, lag, members and recent events of a group.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog group describe billing", "  mlog group describe billing --output json"})
final class DescribeGroupCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private GroupOption group = new GroupOption();

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description = "Output format (default: plain). json prints one object.")
    private Output output = Output.PLAIN;

    @Override
    public Integer call() {
        String name = group.name();
        GroupOverview description;
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            description = admin.describeGroup(name);
        }
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case PLAIN -> out.print(GroupText.describe(description));
            case JSON -> out.println(GroupJson.of(description));
        }
        out.flush();
        return 0;
    }
}
