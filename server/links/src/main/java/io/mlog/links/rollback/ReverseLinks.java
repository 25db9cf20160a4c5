package io.mlog.links.rollback;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.setup.LinkDefinitions;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourcePermissions;
import io.mlog.links.source.SourceProperties;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.sync.SourceGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.ReverseLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The old source's part of an {@link MlogRollback}: a temporary link from the cluster that has
 * taken over its topics. The link adds no topics on its own. Runs on the controller, and blocks.
 */
public record ReverseLinks(FeatureContext context, LinkDefinitions definitions, GroupSync groups) {

    public ReverseLink.Response serve(ReverseLink.Request request) {
        // The sender decides from the response which cluster may accept writes.
        LinkSteps.await(context.log().barrier());
        MetadataImage image = context.log().image();
        TopicFences.requireCluster(image, request.clusterId());
        String name = "rollback-" + request.sourceClusterId();
        List<LinkStep> steps = new ArrayList<>();
        List<String> adopted = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        request.connection()
                .flatMap(connection -> define(image, name, connection, request))
                .ifPresent(steps::add);
        for (ReverseLink.Topic wanted : request.topics()) {
            TopicImage topic = TopicFences.topic(image, wanted.topicId());
            Optional<String> owner = image.links().topic(topic.id()).map(LinkedTopic::link);
            owner.filter(other -> !other.equals(name))
                    .ifPresent(other ->
                            warnings.add(
                                    "on the source, %s leaves link %s, so it can no longer be rolled back through that link"
                                            .formatted(topic.name(), other)));
            // The adoption removes the fence, so a repeated request truncates nothing.
            if (image.links().fencedBy(topic.id()).equals(Optional.of(request.sourceClusterId()))) {
                steps.addAll(adopt(name, topic.id(), wanted));
                adopted.add(topic.name());
            } else if (!owner.equals(Optional.of(name))
                    && !(request.dryRun() && image.links().isWritable(topic.id()))) {
                throw new MlogException(
                        ErrorCode.POLICY_VIOLATION,
                        "topic '%s' is not fenced for cluster %s: check with 'mlog topic describe' whether another cluster has taken it over"
                                .formatted(topic.name(), request.sourceClusterId()));
            }
        }
        if (request.delete()
                && image.links().topicsOf(name).stream()
                        .allMatch(topic -> topic.state() == LinkState.PROMOTED)) {
            steps.add(new LinkStep.Delete(name, false));
        }
        if (!request.dryRun() && !steps.isEmpty()) {
            groups.beforeAdoption(name, adopted);
            LinkSteps.commit(context.log(), steps);
        }
        return describe(context.log().image(), name, warnings);
    }

    private static List<LinkStep> adopt(String link, TopicId id, ReverseLink.Topic wanted) {
        Map<Integer, Truncation> truncations = new HashMap<>();
        wanted.truncations()
                .forEach(each ->
                        truncations.put(
                                each.partition(), new Truncation(each.offset(), each.saveFrom())));
        return List.of(
                new LinkStep.AdoptTopic(link, id, wanted.leaderEpoch()),
                new LinkStep.Recopy(id, truncations),
                new LinkStep.AddPartitions(id, wanted.partitions(), wanted.leaderEpoch()));
    }

    /** Tests the connection. Returns the step that stores it, except in a dry run. */
    private Optional<LinkStep> define(
            MetadataImage image,
            String name,
            ReverseLink.Connection connection,
            ReverseLink.Request request) {
        SourceProperties properties = new SourceProperties(connection.properties());
        List<HostPort> from = LinkDefinitions.addresses(connection.from());
        List<String> topics =
                request.topics().stream()
                        .map(topic -> TopicFences.topic(image, topic.topicId()).name())
                        .toList();
        try (Source source = Sources.create(context, name, from, Optional.empty(), properties)) {
            requireReadable(source, request.sourceClusterId(), topics);
        } catch (MlogException failure) {
            // The usual messages call the sender "the source", which is the receiver for the
            // operator.
            String reason =
                    failure.code() == ErrorCode.BROKER_NOT_AVAILABLE
                            ? "a broker does not respond to security.protocol="
                                    + properties.protocol()
                            : failure.reason()
                                    .replace("the source", "that cluster")
                                    .replace("--source-config", "--reverse-config");
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "it cannot read the promoted topics at %s (%s): set the address with --reverse-from, and TLS and credentials with --reverse-config"
                            .formatted(connection, reason));
        }
        if (request.dryRun()) {
            definitions.requireKey(properties);
            return Optional.empty();
        }
        Optional<Link> present = image.links().link(name);
        Link link =
                new Link(
                        name,
                        request.sourceClusterId(),
                        true,
                        from,
                        properties.withoutSecrets(),
                        definitions.encrypt(properties),
                        List.of(),
                        List.of(".*"),
                        present.map(Link::bytesPerSecond).orElse(Link.UNLIMITED),
                        false);
        return Optional.of(
                present.isPresent()
                        ? new LinkStep.Alter(present.get(), link)
                        : new LinkStep.Create(link));
    }

    private static void requireReadable(Source source, String clusterId, List<String> topics) {
        MetadataResponse metadata = source.metadata(List.of());
        if (!clusterId.equals(metadata.clusterId())) {
            throw Rollback.impossible(
                    "the address belongs to cluster %s instead of %s"
                            .formatted(metadata.clusterId(), clusterId));
        }
        if (!new SourceGroups(source).areAllListed()) {
            throw Rollback.impossible(
                    "the user lacks DESCRIBE on the cluster, so it cannot list all groups");
        }
        SourcePermissions access = SourcePermissions.read(source, topics);
        for (AclOperation operation : List.of(AclOperation.READ, AclOperation.DESCRIBE_CONFIGS)) {
            List<String> denied = access.lacking(operation, topics);
            if (!denied.isEmpty()) {
                throw Rollback.impossible(
                        "the user lacks %s on %s".formatted(operation, MovingTopic.listed(denied)));
            }
        }
    }

    private static ReverseLink.Response describe(
            MetadataImage image, String name, List<String> warnings) {
        List<MovingTopic> topics =
                image.links()
                        .link(name)
                        .map(link -> MovingTopic.all(image, link))
                        .orElse(List.of());
        Map<String, String> stalled = new HashMap<>();
        for (MovingTopic topic : topics) {
            topic.linked()
                    .truncations()
                    .keySet()
                    .forEach(index ->
                            stalled.put(
                                    topic.name(),
                                    "the replicas of %s-%d are still truncating their logs"
                                            .formatted(topic.name(), index)));
            topic.linked()
                    .stopped()
                    .forEach((index, stop) ->
                            stalled.put(
                                    topic.name(),
                                    "link %s has stopped %s-%d: %s"
                                            .formatted(name, topic.name(), index, stop.message())));
        }
        return new ReverseLink.Response(
                name,
                MovingTopic.names(MovingTopic.in(LinkState.FOLLOWING, topics)),
                MovingTopic.names(MovingTopic.in(LinkState.PROMOTED, topics)),
                stalled,
                warnings);
    }
}
