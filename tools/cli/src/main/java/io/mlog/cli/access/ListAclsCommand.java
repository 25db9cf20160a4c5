package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.client.AdminClient;
import io.mlog.core.access.AclRules;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Acl;
import io.mlog.model.Principals;
import io.mlog.protocol.ListAcls;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists ACLs. */
@Command(
        name = "list",
        description = {
            "List all ACLs, or those that apply to a principal or a resource.",
            "The ACLs of a principal include those for its roles and for all users."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog acl list", "  mlog acl list --user alice --topic orders"})
final class ListAclsCommand extends AdminCommand {
    @Mixin private ResourceOptions resources = new ResourceOptions();

    @Mixin private PrincipalOptions principal = new PrincipalOptions();

    @Override
    protected int run() {
        Optional<String> whose = principal.find(spec).map(Principals::normalized);
        Optional<Set<String>> applying = whose.map(name -> withRoles(name, admin()));
        ListAcls.Response all = admin().listAcls();
        AclForms.listing(
                        all.acls().stream()
                                .filter(acl ->
                                        applying.map(names ->
                                                        names.contains(
                                                                Principals.normalized(
                                                                        acl.principal())))
                                                .orElse(true))
                                .filter(resources::areUnder)
                                .toList())
                .print(spec, output, "no ACLs");
        AclForms.warnUnless(all.inUse(), spec);
        return 0;
    }

    private static Set<String> withRoles(String principal, AdminClient admin) {
        Set<String> all = new HashSet<>(List.of(principal, Acl.ANY_USER));
        all.addAll(new AclRules(List.of(), admin.listRoles()).rolesOf(UserGroups.of(principal)));
        return all;
    }
}
