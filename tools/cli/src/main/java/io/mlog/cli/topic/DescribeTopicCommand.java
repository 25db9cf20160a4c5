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

/** Describes a topic. */
@Command(
        name = "describe",
        description = {
            "Show the partitions and changed configs of a topic.",
            "Offsets and sizes are those of the leader. FOLLOWER LAG is the number of"
                    + " records that each follower is behind. STATE includes the last stable"
                    + " offset while an open transaction holds it back."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic describe orders",
            "  mlog topic describe orders --all",
            "  mlog topic describe orders --output json"
        })
final class DescribeTopicCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description =
                    "Output format (default: plain). json prints one object, which always"
                            + " includes all configs.")
    private Output output = Output.PLAIN;

    @Option(
            names = {"-a", "--all"},
            description = "Also show the configs that have their default values.")
    private boolean all;

    @Override
    public Integer call() {
        String name = topic.name();
        DescribeTopic.Response description;
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            description = admin.describeTopicByLeaders(name);
        }
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case PLAIN -> out.print(TopicText.describe(description, all));
            case JSON -> out.println(TopicJson.of(description));
        }
        out.flush();
        return 0;
    }
}
