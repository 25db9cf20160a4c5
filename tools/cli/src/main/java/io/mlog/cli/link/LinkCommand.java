package io.mlog.cli.link;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about links. */
@Command(
        name = "link",
        description = "Copy topics from Kafka or mlog with the same offsets, and move to them.",
        mixinStandardHelpOptions = true)
public final class LinkCommand {
    private LinkCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                LinkCommand.class,
                CommandTree.of(CreateCommand.class),
                CommandTree.of(AlterCommand.class),
                CommandTree.of(PauseCommand.class),
                CommandTree.of(ResumeCommand.class),
                CommandTree.of(RecopyCommand.class),
                CommandTree.of(DeleteCommand.class),
                CommandTree.of(ListLinksCommand.class),
                CommandTree.of(DescribeLinkCommand.class),
                CommandTree.of(VerifyLinkCommand.class),
                CommandTree.of(CutoverCommand.class),
                CommandTree.of(FailoverCommand.class),
                CommandTree.of(RollbackCommand.class),
                CommandTree.of(UnfenceCommand.class));
    }
}
