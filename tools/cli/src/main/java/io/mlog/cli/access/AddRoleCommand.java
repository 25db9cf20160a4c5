package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.RoleMember;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds members to a role. */
@Command(
        name = "add",
        description = {
            "Add members to a role, which the first member creates.",
            "ACLs name the role as Role:NAME."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog role add billing --member User:ann --member Group:/eng/billing"})
final class AddRoleCommand extends AdminCommand {
    @Parameters(paramLabel = "ROLE", description = "Name of the role.")
    private String role = "";

    @Option(
            names = "--member",
            required = true,
            paramLabel = "TYPE:NAME",
            description = "User:NAME, or Group:NAME for a group of a token. Can be repeated.")
    private List<String> members = new ArrayList<>();

    @Override
    protected int run() {
        List<RoleMember> added = RoleCommand.members(spec, role, members);
        boolean inUse = admin().alterRoles(added, List.of()).inUse();
        RoleCommand.print("added", added, spec, output);
        AclForms.warnUnless(inUse, spec);
        return 0;
    }
}
