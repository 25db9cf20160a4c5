package io.mlog.cli.access;

import io.mlog.cli.terminal.CommandTree;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.MlogException;
import io.mlog.model.RoleMember;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The group of commands about roles. */
@Command(
        name = "role",
        description = "Manage roles, which give their ACLs to several users and groups.",
        mixinStandardHelpOptions = true)
public final class RoleCommand {
    private RoleCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                RoleCommand.class,
                CommandTree.of(ListRolesCommand.class),
                CommandTree.of(AddRoleCommand.class),
                CommandTree.of(RemoveRoleCommand.class));
    }

    /** The members that a command names. The role may have the prefix of its principal. */
    static List<RoleMember> members(CommandSpec command, String role, List<String> members) {
        try {
            return members.stream()
                    .map(member ->
                            new RoleMember(
                                    nameOf(role),
                                    PrincipalOptions.parse(command, "--member", member)))
                    .distinct()
                    .toList();
        } catch (MlogException e) {
            throw new ParameterException(command.commandLine(), e.reason(), e);
        }
    }

    static String nameOf(String role) {
        return role.replaceFirst("^Role:", "");
    }

    static Listing listing(List<RoleMember> members) {
        Listing listing = new Listing("role", "member");
        members.forEach(each -> listing.row(each.role(), each.member()));
        return listing;
    }

    static void print(
            String done, List<RoleMember> members, CommandSpec command, OutputOption output) {
        if (output.isJson()) {
            listing(members).print(command, output, "");
        } else {
            members.forEach(member -> output.tell(Printable.of(done + ": " + member)));
        }
    }
}
