package io.mlog.cli.topic;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about topics. */
@Command(
        name = "topic",
        description = "Manage topics and reassign their replicas.",
        mixinStandardHelpOptions = true)
public final class TopicCommand {
    private TopicCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                TopicCommand.class,
                CommandTree.of(CreateTopicCommand.class),
                CommandTree.of(DeleteTopicCommand.class),
                CommandTree.of(DeletedTopicsCommand.class),
                CommandTree.of(UndeleteTopicCommand.class),
                CommandTree.of(DiscardTopicCommand.class),
                CommandTree.of(DeleteRecordsCommand.class),
                CommandTree.of(PurgeTopicCommand.class),
                CommandTree.of(ListTopicsCommand.class),
                CommandTree.of(DescribeTopicCommand.class),
                CommandTree.of(TopicVolumeCommand.class),
                CommandTree.of(AlterTopicCommand.class),
                CommandTree.of(ReassignTopicCommand.class),
                CommandTree.of(ReassignmentsCommand.class),
                CommandTree.of(ElectTopicCommand.class),
                CommandTree.of(AcceptLossCommand.class));
    }
}
