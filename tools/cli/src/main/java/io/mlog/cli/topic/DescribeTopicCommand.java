package io.mlog.cli.topic;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Output;
import io.mlog.client.AdminClient;
import io.mlog.protocol.DescribeTopic;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Describes topics. */
@Command(
        name = "describe",
        description = {
            "Show the partitions and changed configs of topics.",
            "Offsets and sizes are those of the leader. FOLLOWER LAG is the number of"
                    + " records that each follower is behind. STATE includes the last stable"
                    + " offset while an open transaction holds it back."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic describe orders",
            "  mlog topic describe orders payments --all",
            "  mlog topic describe orders --output json"
        })
final class DescribeTopicCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private TopicsOption topics = new TopicsOption();

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description =
                    "Output format (default: plain). json prints one object per topic, which always"
                            + " includes all configs.")
    private Output output = Output.PLAIN;

    @Option(
            names = {"-a", "--all"},
            description = "Also show the configs that have their default values.")
    private boolean all;

    @Override
    public Integer call() {
        String first = topics.names().getFirst();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            return topics.forEach(
                    name -> print(admin.describeTopicByLeaders(name), name.equals(first)));
        }
    }

    private void print(DescribeTopic.Response description, boolean first) {
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case PLAIN -> out.print((first ? "" : "\n") + TopicText.describe(description, all));
            case JSON -> out.println(TopicJson.of(description));
        }
        out.flush();
    }
}
