package io.mlog.cli.group;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about consumer groups. */
@Command(
        name = "group",
        description = "Manage consumer groups, their committed offsets, and share groups.",
        mixinStandardHelpOptions = true)
public final class GroupCommand {
    private GroupCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                GroupCommand.class,
                CommandTree.of(ListGroupsCommand.class),
                CommandTree.of(DescribeGroupCommand.class),
                CommandTree.of(GroupLagCommand.class),
                CommandTree.of(SeekGroupCommand.class),
                CommandTree.of(AcceptLossCommand.class),
                CommandTree.of(DeleteOffsetsCommand.class),
                CommandTree.of(DeleteGroupCommand.class));
    }
}
