package io.mlog.cli.access;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Removes ACLs. */
@Command(
        name = "remove",
        description = {
            "Remove ACLs.",
            "Use the same options as for 'mlog acl add'. The exit code is 1 if no ACL" + " matches."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog acl remove --user shop --producer --topic orders"})
final class RemoveAclCommand extends ConfirmedCommand {
    @Mixin private RuleOptions rules = new RuleOptions();

    @Override
    protected int run() {
        List<Acl> named = rules.acls(spec);
        List<Acl> wanted = named.stream().map(Acl::normalized).toList();
        List<Acl> present =
                admin().listAcls().acls().stream()
                        .filter(acl -> wanted.contains(acl.normalized()))
                        .toList();
        if (present.isEmpty()) {
            throw new MlogException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "the ACL '%s' does not exist, so nothing was removed: run 'mlog acl list' to see the ACLs"
                            .formatted(named.getFirst()));
        }
        if (!confirmIfInteractive("This removes %s.".formatted(Plural.of(present.size(), "ACL")))) {
            return 1;
        }
        admin().alterAcls(List.of(), present);
        AclForms.tell("removed", present, spec, output);
        return 0;
    }
}
