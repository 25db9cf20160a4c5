package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.protocol.ExplainAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Shows how a broker decides one operation. */
@Command(
        name = "check",
        description = {
            "Show whether a user may perform an operation, and which ACL decides it.",
            "Without --user or --principal, it checks you, with the groups of your token.",
            "Name one resource. The exit code is 1 if the operation is denied."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog acl check --user shop --operation write --topic orders",
            "  mlog acl check --user ann --member-of /eng/billing --operation read --topic orders"
        })
final class CheckAclCommand extends AdminCommand {
    // These are lists so that several names are rejected, and not checked as one name.
    @Option(names = "--topic", paramLabel = "NAME", split = ",", description = "Name of the topic.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "ID", description = "Group ID.")
    private List<String> groups = new ArrayList<>();

    @Option(names = "--transactional-id", paramLabel = "ID", description = "Transactional id.")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster", description = "The cluster resource.")
    private boolean cluster;

    @Mixin private PrincipalOptions principal = new PrincipalOptions();

    @Option(
            names = "--member-of",
            paramLabel = "GROUP",
            description =
                    "A group in the user's token. Can be repeated. Brokers do not store these groups.")
    private List<String> memberOf = new ArrayList<>();

    @Option(
            names = "--operation",
            required = true,
            paramLabel = "NAME",
            description = "One operation, such as READ or WRITE.")
    private Operation operation = Operation.READ;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Client IP address (default: only ACLs for all hosts apply).")
    private Optional<String> host = Optional.empty();

    @Override
    protected int run() {
        ResourceOptions resources = ResourceOptions.of(topics, groups, transactionalIds, cluster);
        List<ResourceType> types = resources.types();
        if (types.size() != 1 || resources.names(types.getFirst()).size() != 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "name exactly one resource: use --topic, --group, --transactional-id or --cluster");
        }
        Optional<String> whose = principal.find(spec);
        if (whose.isEmpty() && (!memberOf.isEmpty() || host.isPresent())) {
            throw new ParameterException(
                    spec.commandLine(), "--member-of and --host require --user or --principal");
        }
        var request =
                new ExplainAccess.Request(
                        whose,
                        memberOf.stream()
                                .map(group ->
                                        Principals.isGroup(group)
                                                ? group
                                                : Principals.ofGroup(group))
                                .toList(),
                        host,
                        operation,
                        types.getFirst(),
                        resources.names(types.getFirst()).getFirst());
        ExplainAccess.Response decision = admin().explainAccess(request);
        output.tell(
                Printable.of(
                        decision.sentence()
                                + decision.acl().map(acl -> " The ACL: " + acl).orElse("")),
                "allowed",
                decision.allowed(),
                "cause",
                decision.cause(),
                "acl",
                decision.acl(),
                "trial",
                decision.trial(),
                "groups",
                decision.groups(),
                "roles",
                decision.roles());
        return decision.allowed() ? 0 : 1;
    }
}
