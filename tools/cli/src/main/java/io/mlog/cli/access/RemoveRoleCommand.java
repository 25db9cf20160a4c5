package io.mlog.cli.access;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.RoleMember;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Removes members from a role. */
@Command(
        name = "remove",
        description = {
            "Remove members from a role.",
            "The role's ACLs are kept. The exit code is 1 if a member is not in the role."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog role remove billing --member User:ann",
            "  mlog role remove billing --all"
        })
final class RemoveRoleCommand extends ConfirmedCommand {
    @Parameters(paramLabel = "ROLE", description = "Name of the role.")
    private String role = "";

    @Option(
            names = "--member",
            paramLabel = "TYPE:NAME",
            description = "User:NAME or Group:NAME. Can be repeated.")
    private List<String> members = new ArrayList<>();

    @Option(names = "--all", description = "Remove all members, and with them the role.")
    private boolean all;

    @Override
    protected int run() {
        if (all != members.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "use either --member or --all");
        }
        List<RoleMember> named = RoleCommand.members(spec, role, members);
        List<RoleMember> present =
                admin().listRoles().stream()
                        .filter(each -> each.role().equals(RoleCommand.nameOf(role)))
                        .toList();
        if (present.isEmpty()) {
            throw notFound("role '" + RoleCommand.nameOf(role) + "'");
        }
        for (RoleMember member : named) {
            if (!present.contains(member)) {
                throw notFound(member.toString());
            }
        }
        List<RoleMember> removed = all ? present : named;
        if (!confirmIfInteractive(
                "This removes %s. The role's ACLs, including its denials, no longer apply to them."
                        .formatted(Plural.of(removed.size(), "member")))) {
            return 1;
        }
        admin().alterRoles(List.of(), removed);
        RoleCommand.print("removed", removed, spec, output);
        return 0;
    }

    private static MlogException notFound(String what) {
        return new MlogException(
                ErrorCode.RESOURCE_NOT_FOUND,
                "there is no %s, so nothing was removed: run 'mlog role list' to see the roles"
                        .formatted(what));
    }
}
