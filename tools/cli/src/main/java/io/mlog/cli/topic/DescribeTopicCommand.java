package io.mlog.cli.topic;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.DescribeTopic;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
final class DescribeTopicCommand extends AdminCommand {
    @Mixin private TopicsOption topics = new TopicsOption();

    @Option(
            names = {"-a", "--all"},
            description =
                    "Also show the configs that have their default values, as json always does.")
    private boolean all;

    @Override
    protected int run() {
        String first = topics.names().getFirst();
        return topics.forEach(
                name -> print(admin().describeTopicByLeaders(name), name.equals(first)));
    }

    private void print(DescribeTopic.Response description, boolean first) {
        PrintWriter out = spec.commandLine().getOut();
        switch (output.format()) {
            case PLAIN -> out.print((first ? "" : "\n") + TopicText.describe(description, all));
            case JSON -> out.println(TopicJson.of(description));
        }
        out.flush();
    }
}
