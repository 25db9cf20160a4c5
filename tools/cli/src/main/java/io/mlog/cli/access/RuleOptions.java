package io.mlog.cli.access;

import io.mlog.model.Acl;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that spell ACLs: one for each resource and operation. */
final class RuleOptions {
    private static final Map<ResourceType, List<Operation>> OF_PRODUCER =
            Map.of(
                    ResourceType.TOPIC,
                    List.of(Operation.WRITE, Operation.CREATE),
                    ResourceType.TRANSACTIONAL_ID,
                    List.of(Operation.WRITE));
    private static final Map<ResourceType, List<Operation>> OF_CONSUMER =
            Map.of(
                    ResourceType.TOPIC,
                    List.of(Operation.READ),
                    ResourceType.GROUP,
                    List.of(Operation.READ));

    @Mixin private ResourceOptions resources = new ResourceOptions();

    @Mixin private PrincipalOptions principal = new PrincipalOptions();

    @Option(
            names = "--operation",
            paramLabel = "NAME",
            split = ",",
            description = "Comma-separated operations: ${COMPLETION-CANDIDATES}.")
    private List<Operation> operations = new ArrayList<>();

    @Option(
            names = "--producer",
            description =
                    "Shorthand for WRITE and CREATE on the topics, and WRITE on the"
                            + " transactional ids.")
    private boolean producer;

    @Option(names = "--consumer", description = "Shorthand for READ on the topics and groups.")
    private boolean consumer;

    @Option(names = "--prefix", description = "Treat each resource name as a prefix.")
    private boolean prefix;

    @Option(names = "--deny", description = "Deny the operations instead of allowing them.")
    private boolean deny;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Client IP address or range, such as 10.0.0.0/8 (default: any).")
    private String host = Acl.ANY;

    /** One rule at least. */
    List<Acl> acls(CommandSpec command) {
        String whose =
                principal
                        .find(command)
                        .orElseThrow(() ->
                                new ParameterException(
                                        command.commandLine(),
                                        "no principal is specified: use --user or --principal"));
        try {
            if (resources.types().isEmpty()) {
                throw new IllegalArgumentException(
                        "no resource is specified: use --topic, --group, --transactional-id or --cluster");
            }
            return resources.types().stream()
                    .flatMap(type -> rulesOn(type, whose))
                    .distinct()
                    .toList();
        } catch (IllegalArgumentException | MlogException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    private Stream<Acl> rulesOn(ResourceType type, String whose) {
        List<Operation> all = new ArrayList<>(operations);
        if (producer) {
            all.addAll(OF_PRODUCER.getOrDefault(type, List.of()));
        }
        if (consumer) {
            all.addAll(OF_CONSUMER.getOrDefault(type, List.of()));
        }
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "no operation is specified for the " + type + " resource: use --operation");
        }
        boolean prefixed = prefix && type != ResourceType.CLUSTER;
        return resources.names(type).stream()
                .flatMap(name ->
                        all.stream()
                                .map(operation ->
                                        new Acl(
                                                type, name, prefixed, whose, host, operation,
                                                !deny)));
    }
}
