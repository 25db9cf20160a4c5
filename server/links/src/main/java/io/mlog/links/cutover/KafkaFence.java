package io.mlog.links.cutover;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.core.metadata.image.LinkedTopic.FenceMethod;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourceProperties;
import io.mlog.links.source.Sources;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.services.Retry;
import io.mlog.services.text.ShellWord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Fences topics on Apache Kafka, which has no read-only state. Both methods let open transactions
 * end, and neither is complete: super users ignore the ACL, and tiny records fit the size limit.
 */
final class KafkaFence implements Fencing {
    private static final String CONFIG = TopicConfig.MAX_MESSAGE_BYTES_CONFIG;

    /** The size of a transaction marker. Below it, open transactions hang until Kafka restarts. */
    private static final String MARKER_BYTES = "78";

    private static final AccessControlEntry DENY_WRITE =
            new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY);
    private static final ResourcePatternFilter ALL_TOPICS =
            new ResourcePatternFilter(ResourceType.TOPIC, null, PatternType.ANY);
    private static final Retry PROPAGATION = new Retry(10, 200);
    private static final int PROPAGATION_CHECKS = 25;

    private final MetadataLog log;
    private final Sources sources;

    KafkaFence(MetadataLog log, Sources sources) {
        this.log = log;
        this.sources = sources;
    }

    /**
     * Chooses the ACL only for a topic that already has an ACL. With {@code
     * allow.everyone.if.no.acl.found}, a first ACL would lock out the topic's readers. Without that
     * setting, only super users can write to such a topic.
     */
    Map<String, Fence> choose(Link link, List<String> topics) {
        Source source = sources.of(link);
        SourceAccess access = SourceAccess.read(source, topics);
        Set<AclBinding> acls = access.allowsOnCluster(AclOperation.ALTER) ? acls(source) : Set.of();
        Set<ResourcePattern> patterns =
                acls.stream().map(AclBinding::pattern).collect(Collectors.toSet());
        Map<String, Fence> fences = new HashMap<>();
        List<String> bySize = new ArrayList<>();
        for (String topic : topics) {
            var applies = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
            if (patterns.stream().anyMatch(applies::matches)) {
                fences.put(
                        topic,
                        new Fence(
                                FenceMethod.ACL,
                                acls.contains(denial(topic))
                                        ? Optional.of("denied")
                                        : Optional.empty()));
            } else {
                bySize.add(topic);
            }
        }
        List<String> denied = access.lacking(AclOperation.ALTER_CONFIGS, bySize);
        if (!denied.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    ("the link's user may not fence %s on the source: grant it ALTER on the cluster or"
                                    + " ALTER_CONFIGS on the topics, or stop the producers and use --no-fence")
                            .formatted(MovingTopic.listed(denied)));
        }
        ownLimits(
                        source,
                        SourceEnds.requireBrokers(source.metadata(List.of())).iterator().next(),
                        bySize)
                .forEach((topic, limit) ->
                        fences.put(topic, new Fence(FenceMethod.MESSAGE_SIZE, limit)));
        return fences;
    }

    private static Set<AclBinding> acls(Source source) {
        try {
            var filter = new AclBindingFilter(ALL_TOPICS, AccessControlEntryFilter.ANY);
            return Set.copyOf(
                    source.await(source.admin().describeAcls(filter).values(), "list the ACLs"));
        } catch (MlogException failure) {
            if (Stream.of(failure.getSuppressed())
                    .anyMatch(SecurityDisabledException.class::isInstance)) {
                return Set.of();
            }
            throw failure;
        }
    }

    @Override
    public void apply(Link link, List<String> topics) {
        set(link, topics, true);
    }

    @Override
    public void lift(Link link, List<String> topics) {
        set(link, topics, false);
    }

    private void set(Link link, List<String> names, boolean fenced) {
        Source source = sources.of(link);
        MetadataResponse metadata = source.metadata(names);
        List<AclBinding> denials = new ArrayList<>();
        Map<String, Optional<String>> limits = new HashMap<>();
        for (MovingTopic topic :
                SourceFence.recorded(MovingTopic.named(log.image(), link, names))) {
            Fence fence = topic.linked().sourceFence().orElseThrow();
            if (!changesSource(fence)) {
                continue;
            }
            // An ACL outlives its topic, but a config does not.
            if (fence.method() == FenceMethod.ACL) {
                denials.add(denial(topic.name()));
            } else if (SourceEnds.has(metadata, topic.image())) {
                limits.put(topic.name(), fenced ? Optional.of(MARKER_BYTES) : fence.previous());
            }
        }
        setDenials(source, denials, fenced);
        setLimits(source, limits);
        for (Node broker : SourceEnds.requireBrokers(metadata)) {
            awaitOn(
                    broker,
                    () ->
                            hasDenials(source, broker, denials, fenced)
                                    && ownLimits(source, broker, limits.keySet()).equals(limits));
        }
    }

    private static void setDenials(Source source, List<AclBinding> denials, boolean present) {
        if (denials.isEmpty()) {
            return;
        }
        if (present) {
            source.await(source.admin().createAcls(denials).all(), "add the fence's ACLs");
        } else {
            source.await(
                    source.admin()
                            .deleteAcls(denials.stream().map(AclBinding::toFilter).toList())
                            .all(),
                    "remove the fence's ACLs");
        }
    }

    private static void setLimits(Source source, Map<String, Optional<String>> limits) {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        limits.forEach((topic, limit) ->
                changes.put(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(
                                new AlterConfigOp(
                                        new ConfigEntry(CONFIG, limit.orElse("")),
                                        limit.isPresent()
                                                ? AlterConfigOp.OpType.SET
                                                : AlterConfigOp.OpType.DELETE))));
        source.await(source.admin().incrementalAlterConfigs(changes).all(), "change " + CONFIG);
    }

    /** Kafka confirms a change before its brokers have applied it. */
    private static void awaitOn(Node broker, BooleanSupplier applied) {
        for (int check = 1; !applied.getAsBoolean(); check++) {
            if (check == PROPAGATION_CHECKS) {
                throw new MlogException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "broker %s of the source has not applied the change of the fence"
                                .formatted(broker.id()));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PROPAGATION.delayMs(check)));
        }
    }

    private static boolean hasDenials(
            Source source, Node broker, List<AclBinding> denials, boolean present) {
        if (denials.isEmpty()) {
            return true;
        }
        var request =
                new DescribeAclsRequest.Builder(
                        new AclBindingFilter(ALL_TOPICS, DENY_WRITE.toFilter()));
        DescribeAclsResponse response = source.send(broker, request, DescribeAclsResponse.class);
        SourceEnds.requireNoError(response.data().errorCode(), "its ACLs");
        Set<AclBinding> found = new HashSet<>(DescribeAclsResponse.aclBindings(response.acls()));
        return denials.stream().allMatch(denial -> found.contains(denial) == present);
    }

    /** The limit of each topic; empty if the topic uses the broker's default. */
    private static Map<String, Optional<String>> ownLimits(
            Source source, Node broker, Collection<String> topics) {
        Map<String, Optional<String>> limits = new HashMap<>();
        if (topics.isEmpty()) {
            return limits;
        }
        var request =
                new DescribeConfigsRequest.Builder(
                        new DescribeConfigsRequestData()
                                .setResources(
                                        topics.stream()
                                                .map(topic ->
                                                        new DescribeConfigsResource()
                                                                .setResourceType(
                                                                        ConfigResource.Type.TOPIC
                                                                                .id())
                                                                .setResourceName(topic)
                                                                .setConfigurationKeys(
                                                                        List.of(CONFIG)))
                                                .toList()));
        for (var topic :
                source.send(broker, request, DescribeConfigsResponse.class).data().results()) {
            SourceEnds.requireNoError(topic.errorCode(), "the configs of " + topic.resourceName());
            limits.put(
                    topic.resourceName(),
                    topic.configs().stream()
                            .filter(config ->
                                    config.name().equals(CONFIG)
                                            && config.configSource()
                                                    == DescribeConfigsResponse.ConfigSource
                                                            .TOPIC_CONFIG
                                                            .id())
                            .findFirst()
                            .map(config -> config.value()));
        }
        return limits;
    }

    /** The change, with the command of Kafka's tools that undoes it. */
    static Optional<Change> change(Link link, String topic, Fence fence) {
        if (!changesSource(fence)) {
            return Optional.empty();
        }
        String address = link.bootstrap().getFirst().toString();
        String protocol = link.properties().getOrDefault(SourceProperties.PROTOCOL, "PLAINTEXT");
        String server =
                "--bootstrap-server "
                        + (address.matches("[\\w.:-]+") ? address : ShellWord.of(address))
                        + (protocol.equals("PLAINTEXT") ? "" : " --command-config FILE");
        return Optional.of(
                fence.method() == FenceMethod.ACL
                        ? new Change(
                                "add an ACL that denies WRITE on topic %s to User:*"
                                        .formatted(topic),
                                "kafka-acls.sh %s --remove --deny-principal 'User:*' --operation Write --topic %s"
                                        .formatted(server, topic))
                        : new Change(
                                "set %s=%s on topic %s".formatted(CONFIG, MARKER_BYTES, topic),
                                "kafka-configs.sh %s --alter --topic %s %s"
                                        .formatted(
                                                server,
                                                topic,
                                                fence.previous()
                                                        .map(limit ->
                                                                "--add-config "
                                                                        + CONFIG
                                                                        + "="
                                                                        + limit)
                                                        .orElse("--delete-config " + CONFIG))));
    }

    /** An ACL that the source already had belongs to its operator. */
    private static boolean changesSource(Fence fence) {
        return fence.method() != FenceMethod.ACL || fence.previous().isEmpty();
    }

    private static AclBinding denial(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), DENY_WRITE);
    }
}
