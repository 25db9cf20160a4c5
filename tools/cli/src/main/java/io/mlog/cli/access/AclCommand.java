package io.mlog.cli.access;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about ACLs: who may do what. */
@Command(
        name = "acl",
        description = "Manage access control lists (ACLs).",
        mixinStandardHelpOptions = true)
public final class AclCommand {
    private AclCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                AclCommand.class,
                CommandTree.of(ListAclsCommand.class),
                CommandTree.of(CheckAclCommand.class),
                CommandTree.of(AddAclCommand.class),
                CommandTree.of(RemoveAclCommand.class));
    }
}
