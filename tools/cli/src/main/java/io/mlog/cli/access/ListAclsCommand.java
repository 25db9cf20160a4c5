package io.mlog.cli.access;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.model.Acl;
import io.mlog.model.Principals;
import io.mlog.protocol.ListAcls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists ACLs. */
@Command(
        name = "list",
        description = "List all ACLs, or those that apply to a user or a resource.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog acl list", "  mlog acl list --user alice --topic orders"})
final class ListAclsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private ResourceOptions resources = new ResourceOptions();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Show only ACLs that apply to this user, including those for all users.")
    private Optional<String> user = Optional.empty();

    @Override
    public Integer call() {
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            ListAcls.Response all = admin.listAcls();
            AclForms.listing(
                            all.acls().stream()
                                    .filter(this::isForUser)
                                    .filter(resources::areUnder)
                                    .toList())
                    .print(spec, output, "no ACLs");
            AclForms.warnUnless(all.inUse(), spec);
        }
        return 0;
    }

    private boolean isForUser(Acl acl) {
        return user.isEmpty()
                || List.of(Acl.ANY_USER, Principals.normalized(RuleOptions.principal(user.get())))
                        .contains(Principals.normalized(acl.principal()));
    }
}
