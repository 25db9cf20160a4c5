package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.Acl;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** Adds ACLs. */
@Command(
        name = "add",
        description = {
            "Add ACLs that allow or deny operations.",
            "A deny rule takes precedence over an allow rule."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog acl add --user shop --producer --topic orders",
            "  mlog acl add --user billing --consumer --topic orders --group billing",
            "  mlog acl add --user alice --operation read,write --topic team-a. --prefix",
            "  mlog acl add --principal Group:/eng/billing --consumer --topic orders --group billing"
        })
final class AddAclCommand extends AdminCommand {
    @Mixin private RuleOptions rules = new RuleOptions();

    @Override
    protected int run() {
        List<Acl> acls = rules.acls(spec);
        acls.forEach(this::refusePattern);
        boolean inUse = admin().alterAcls(acls, List.of()).inUse();
        AclForms.tell("added", acls, spec, output);
        AclForms.warnUnless(inUse, spec);
        return 0;
    }

    /** Such a rule would be kept and match nothing. */
    private void refusePattern(Acl acl) {
        if (acl.name().endsWith(Acl.ANY) && (acl.prefixed() || !acl.name().equals(Acl.ANY))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "invalid wildcard in '%s': use '*' alone for all names, or a prefix without '*' and --prefix"
                            .formatted(acl.name()));
        }
    }
}
