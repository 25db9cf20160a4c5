package io.mlog.links.cutover;

import io.mlog.core.links.SourceConfigs;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.core.metadata.image.LinkedTopic.FenceMethod;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourcePermissions;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.SourceGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.runtime.Retry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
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
 * end, and neither is complete: super users and MSK's IAM clients ignore the ACL, and tiny records
 * fit the size limit.
 */
final class KafkaFence implements Fencing {
    private static final String CONFIG = TopicConfig.MAX_MESSAGE_BYTES_CONFIG;

    private static final Optional<String> FENCE_LIMIT =
            Optional.of(Integer.toString(SourceConfigs.FENCE_BYTES));

    private static final AccessControlEntry DENY_WRITE =
            new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY);

    private static final Retry PROPAGATION = new Retry(10, 200);
    private static final int PROPAGATION_CHECKS = 25;

    private final MetadataLog log;
    private final Sources sources;

    KafkaFence(MetadataLog log, Sources sources) {
        this.log = log;
        this.sources = sources;
    }

    /**
     * Chooses both methods where possible, but the ACL only for a topic that already has one. With
     * {@code allow.everyone.if.no.acl.found}, a first ACL would lock out the topic's readers.
     * Without that setting, only super users can write to such a topic.
     */
    Map<String, Fence> choose(Link link, List<String> topics) {
        Source source = sources.of(link);
        Map<String, Optional<String>> limits = ownLimits(source, anyBroker(source), topics);
        requireUnfenced(link, limited(limits));
        SourcePermissions access = SourcePermissions.read(source, topics);
        Set<AclBinding> acls =
                access.allowsOnCluster(AclOperation.ALTER)
                        ? SourcePermissions.topicAcls(source)
                        : Set.of();
        Set<ResourcePattern> patterns =
                acls.stream().map(AclBinding::pattern).collect(Collectors.toSet());
        Set<String> unalterable = Set.copyOf(access.lacking(AclOperation.ALTER_CONFIGS, topics));
        Map<String, Fence> fences = new HashMap<>();
        List<String> denied = new ArrayList<>();
        for (String topic : topics) {
            var applies = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
            boolean hasDenial = acls.contains(denial(topic));
            boolean addsAcl = !hasDenial && patterns.stream().anyMatch(applies::matches);
            Optional<String> limit = limits.getOrDefault(topic, Optional.empty());
            if (!unalterable.contains(topic)) {
                fences.put(
                        topic,
                        new Fence(
                                addsAcl ? FenceMethod.ACL_AND_SIZE : FenceMethod.MESSAGE_SIZE,
                                limit));
            } else if (addsAcl || hasDenial) {
                fences.put(
                        topic,
                        new Fence(FenceMethod.ACL, Optional.of("denied").filter(_ -> hasDenial)));
            } else {
                denied.add(topic);
            }
        }
        if (!denied.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    ("the link's user may not fence %s on the source: grant it ALTER on the cluster or"
                                    + " ALTER_CONFIGS on the topics, or stop the producers and use --no-fence")
                            .formatted(MovingTopic.listed(denied)));
        }
        return fences;
    }

    private static void requireUnfenced(Link link, List<String> fenced) {
        if (!fenced.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "another cutover has fenced %s on the source, so another cluster may accept writes at the same offsets: roll that cutover back; if its cluster no longer has these topics, remove the fence with %s"
                            .formatted(
                                    MovingTopic.listed(fenced),
                                    new FenceCommands(link, fenced.getFirst())
                                            .limit(Optional.empty())));
        }
    }

    /** An ACL does not show whether a cutover or the source's operator has added it. */
    @Override
    public List<String> fencedByOthers(Link link, List<String> topics) {
        Source source = sources.of(link);
        Node broker = anyBroker(source);
        Set<String> fenced = new TreeSet<>(limited(ownLimits(source, broker, topics)));
        if (new SourceGroups(source).areAllListed()) {
            Set<AclBinding> found = denials(source, broker);
            topics.stream().filter(topic -> found.contains(denial(topic))).forEach(fenced::add);
        }
        return List.copyOf(fenced);
    }

    /** By topic, the commands that would restore the parts of its fence that the source lacks. */
    Map<String, List<String>> removedParts(Link link, List<MovingTopic> topics) {
        Source source = sources.of(link);
        Node broker = anyBroker(source);
        Map<String, List<String>> commands = new HashMap<>();
        List<String> byAcl = namesWith(topics, fence -> fence.method() != FenceMethod.MESSAGE_SIZE);
        Set<AclBinding> found = byAcl.isEmpty() ? Set.of() : denials(source, broker);
        byAcl.stream()
                .filter(topic -> !found.contains(denial(topic)))
                .forEach(topic ->
                        commands.computeIfAbsent(topic, _ -> new ArrayList<>())
                                .add(new FenceCommands(link, topic).denial("--add")));
        ownLimits(source, broker, namesWith(topics, fence -> fence.method().limitsSize()))
                .forEach((topic, limit) -> {
                    if (!limit.equals(FENCE_LIMIT)) {
                        commands.computeIfAbsent(topic, _ -> new ArrayList<>())
                                .add(new FenceCommands(link, topic).limit(FENCE_LIMIT));
                    }
                });
        return commands;
    }

    private static List<String> namesWith(List<MovingTopic> topics, Predicate<Fence> wanted) {
        return topics.stream()
                .filter(topic -> topic.linked().sourceFence().filter(wanted).isPresent())
                .map(MovingTopic::name)
                .toList();
    }

    private static List<String> limited(Map<String, Optional<String>> limits) {
        return limits.keySet().stream()
                .filter(topic -> FENCE_LIMIT.equals(limits.get(topic)))
                .sorted()
                .toList();
    }

    private static Node anyBroker(Source source) {
        SourceEnds.requireBrokers(source.metadata(List.of()));
        return source.anyNode();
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
            // An ACL outlives its topic, but a config does not.
            if (fence.addsAcl()) {
                denials.add(denial(topic.name()));
            }
            if (fence.method().limitsSize() && SourceEnds.has(metadata, topic.image())) {
                limits.put(topic.name(), fenced ? FENCE_LIMIT : fence.previous());
            }
        }
        if (!fenced) {
            // A limit that has replaced the fence belongs to the source's operator.
            ownLimits(source, source.anyNode(), Set.copyOf(limits.keySet()))
                    .forEach((topic, now) -> {
                        if (now.isPresent()
                                && !now.equals(FENCE_LIMIT)
                                && !now.equals(limits.get(topic))) {
                            limits.remove(topic);
                        }
                    });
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
        Set<AclBinding> found = denials(source, broker);
        return denials.stream().allMatch(denial -> found.contains(denial) == present);
    }

    private static Set<AclBinding> denials(Source source, Node broker) {
        var request =
                new DescribeAclsRequest.Builder(
                        new AclBindingFilter(SourcePermissions.ALL_TOPICS, DENY_WRITE.toFilter()));
        DescribeAclsResponse response = source.send(broker, request, DescribeAclsResponse.class);
        if (response.error().error() != Errors.SECURITY_DISABLED) {
            SourceEnds.requireNoError(response.data().errorCode(), "its ACLs");
        }
        return new HashSet<>(DescribeAclsResponse.aclBindings(response.acls()));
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

    private static AclBinding denial(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), DENY_WRITE);
    }
}
