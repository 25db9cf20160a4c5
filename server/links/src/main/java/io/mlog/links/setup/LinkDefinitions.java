package io.mlog.links.setup;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.source.LinkKeys;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourceProperties;
import io.mlog.links.source.Sources;
import io.mlog.model.ByteSize;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.AlterLink;
import io.mlog.protocol.CreateLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and alters links, after checking them against their source. Runs on the controller, and
 * blocks. Any thread.
 */
public record LinkDefinitions(FeatureContext context, Sources sources, TopicSync topics) {
    private static final Logger LOG = LoggerFactory.getLogger(LinkDefinitions.class);

    /** The first version with topic IDs, in Kafka 2.8. */
    private static final int METADATA_WITH_IDS = 10;

    public CreateLink.Response create(CreateLink.Request request) {
        SourceProperties properties = new SourceProperties(request.properties());
        List<HostPort> from = addresses(request.from());
        try (Source source =
                Sources.create(context, request.name(), from, Optional.empty(), properties)) {
            Link link =
                    new Link(
                            request.name(),
                            identify(source),
                            false,
                            from,
                            properties.withoutSecrets(),
                            Link.Secrets.NONE,
                            request.topics(),
                            request.exclude(),
                            request.limitBytesPerSecond(),
                            false);
            Optional<Link> same =
                    context.log()
                            .image()
                            .links()
                            .link(link.name())
                            .filter(it -> isSame(it, link, properties));
            LinkSteps.check(context.log(), List.of(new LinkStep.Create(same.orElse(link))));

            ReportDraft report = new ReportDraft();
            checkKey(properties, report);
            TopicChecks checks = new TopicChecks(context, link, source, report);
            boolean unenforcedAcls = false;
            if (checks.reachesAllBrokers()) {
                checks.run();
                unenforcedAcls = new ClusterChecks(context, source, report).run() && same.isEmpty();
            }
            if (!request.dryRun() && same.isEmpty()) {
                if (unenforcedAcls && !request.acceptUnenforcedAcls()) {
                    report.problems()
                            .add(
                                    "the source enforces ACLs, but this cluster does not: set acls=on, or confirm with acceptUnenforcedAcls");
                }
                report.requireNoProblem("link %s was not created".formatted(link.name()));
                store(link.withSecrets(encrypt(properties)));
            }
            return new CreateLink.Response(
                    link.sourceClusterId(),
                    report.summary(),
                    Listing.sentences(report.problems()),
                    Listing.sentences(report.warnings()),
                    unenforcedAcls,
                    same.isPresent());
        }
    }

    /** Adds the topics at once, so that the operator's next command finds them. */
    private void store(Link link) {
        LinkSteps.commit(context.log(), List.of(new LinkStep.Create(link)));
        try {
            topics.run(link);
        } catch (MlogException e) {
            LOG.info("link {} will add its topics later: {}", link.name(), e.reason());
        }
    }

    private static String identify(Source source) {
        String clusterId = source.metadata(List.of()).clusterId();
        var metadata =
                source.send(
                                source.anyNode(),
                                new ApiVersionsRequest.Builder(),
                                ApiVersionsResponse.class)
                        .apiVersion(ApiKeys.METADATA.id);
        if (clusterId == null || metadata == null || metadata.maxVersion() < METADATA_WITH_IDS) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "the source %s has no topic IDs: upgrade it to Kafka 2.8 or newer, or use MirrorMaker 2"
                            .formatted(source));
        }
        return clusterId;
    }

    private boolean isSame(Link stored, Link requested, SourceProperties properties) {
        return stored.sourceClusterId().equals(requested.sourceClusterId())
                && stored.bootstrap().equals(requested.bootstrap())
                && stored.include().equals(requested.include())
                && stored.exclude().equals(requested.exclude())
                && stored.bytesPerSecond() == requested.bytesPerSecond()
                && sources.propertiesOf(stored).equals(properties);
    }

    public AlterLink.Response alter(AlterLink.Request request) {
        Link link = context.log().image().links().existing(request.name());
        Optional<SourceProperties> properties =
                Optional.of(request.properties())
                        .filter(it -> !it.isEmpty())
                        .map(SourceProperties::new);
        Link next =
                new Link(
                        link.name(),
                        link.sourceClusterId(),
                        link.sourceIsMlog(),
                        request.from().isEmpty() ? link.bootstrap() : addresses(request.from()),
                        properties.map(SourceProperties::withoutSecrets).orElse(link.properties()),
                        link.secrets(),
                        request.topics().isEmpty() ? link.include() : request.topics(),
                        request.exclude().isEmpty()
                                ? link.exclude()
                                : request.exclude().stream().filter(it -> !it.isEmpty()).toList(),
                        request.limitBytesPerSecond().orElse(link.bytesPerSecond()),
                        request.pause() || (link.paused() && !request.resume()));
        LinkSteps.check(context.log(), List.of(new LinkStep.Alter(link, next)));

        List<String> changes = new ArrayList<>(checkWithSource(link, next, properties));
        if (next.bytesPerSecond() != link.bytesPerSecond()) {
            changes.add(
                    next.bytesPerSecond() == Link.UNLIMITED
                            ? "remove the bandwidth limit"
                            : "limit the bandwidth to %s/s"
                                    .formatted(ByteSize.of(next.bytesPerSecond())));
        }
        if (next.paused() != link.paused()) {
            changes.add(
                    next.paused()
                            ? "pause the copying; resume it before the source's retention deletes uncopied records"
                            : "resume the copying");
        }
        List<LinkStep> steps = new ArrayList<>();
        if (request.resume()) {
            context.log().image().links().topicsOf(link.name()).stream()
                    .filter(topic -> !topic.stopped().isEmpty())
                    .forEach(topic -> steps.add(new LinkStep.Resume(topic.id())));
        }
        if (!steps.isEmpty()) {
            changes.add(
                    "restart the stopped partitions of %s; they stop again if the cause remains"
                            .formatted(Plural.of(steps.size(), "topic")));
        }
        if (!request.dryRun()) {
            steps.add(
                    new LinkStep.Alter(
                            link,
                            properties.map(it -> next.withSecrets(encrypt(it))).orElse(next)));
            LinkSteps.commit(context.log(), steps);
            if (!next.paused() && !(request.topics().isEmpty() && request.exclude().isEmpty())) {
                topics.addSelected(context.log().image().links().existing(link.name()));
            }
        }
        return new AlterLink.Response(Listing.sentences(changes));
    }

    /**
     * Tests and describes the changes that need the source. Other changes work while it is offline.
     */
    private List<String> checkWithSource(Link link, Link next, Optional<SourceProperties> given) {
        boolean moves = !next.bootstrap().equals(link.bootstrap());
        boolean selects =
                !next.include().equals(link.include()) || !next.exclude().equals(link.exclude());
        if (!moves && !selects && given.isEmpty()) {
            return List.of();
        }
        if (moves && given.isEmpty() && link.properties().containsKey(SourceProperties.MECHANISM)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the stored password or token of link %s is not sent to a new address: add --source-config"
                            .formatted(link.name()));
        }
        List<String> changes = new ArrayList<>();
        ReportDraft report = new ReportDraft();
        try (Source source =
                Sources.create(
                        context,
                        next.name(),
                        next.bootstrap(),
                        Optional.of(next.sourceClusterId()),
                        given.orElseGet(() -> sources.propertiesOf(link)))) {
            TopicChecks checks = new TopicChecks(context, next, source, report);
            if (moves || given.isPresent()) {
                checkKey(source.properties(), report);
                changes.add(
                        "connect to %s with %s%s"
                                .formatted(
                                        source,
                                        source.properties().protocol(),
                                        source.properties()
                                                .find(SourceProperties.USER)
                                                .map(user -> " as " + user)
                                                .orElse("")));
            }
            if (checks.reachesAllBrokers() && selects) {
                checks.run();
                changes.add(
                        "add the topics that match %s%s"
                                .formatted(
                                        next.include().isEmpty()
                                                ? ".*"
                                                : Listing.names(next.include()),
                                        next.exclude().isEmpty()
                                                ? ""
                                                : ", except " + Listing.names(next.exclude())));
                report.warn(
                        "these topics no longer match, but are copied until you delete or promote them",
                        deselected(next));
            }
        }
        report.requireNoProblem("link %s was not changed".formatted(link.name()));
        report.warnings().forEach(warning -> changes.add("warning: " + warning));
        return List.copyOf(changes);
    }

    private List<String> deselected(Link link) {
        MetadataImage image = context.log().image();
        return image.links().topicsOf(link.name()).stream()
                .filter(topic -> topic.state() == LinkState.FOLLOWING)
                .map(topic -> image.topic(topic.id()).orElseThrow().name())
                .filter(new TopicFilter(link.include(), link.exclude()).negate())
                .toList();
    }

    /** Fails unless every broker will be able to decrypt the result. */
    public Link.Secrets encrypt(SourceProperties properties) {
        requireKey(properties);
        return new Link.Secrets(sources.keys().encrypt(properties.secrets()));
    }

    /** Fails if {@link #encrypt} lacks a key, but creates no key file. */
    public void requireKey(SourceProperties properties) {
        ReportDraft report = new ReportDraft();
        checkKey(properties, report);
        report.requireNoProblem("the credentials cannot be stored");
    }

    private void checkKey(SourceProperties properties, ReportDraft report) {
        if (properties.secrets().isEmpty() || sources.keys().hasClusterKey()) {
            return;
        }
        if (context.log().image().brokers().size() > 1) {
            report.problems()
                    .add(
                            "a cluster of several brokers needs the setting cluster-key to encrypt the source's credentials: generate a key with 'openssl rand -base64 32', and give it to every broker");
        } else {
            report.warnings()
                    .add(
                            "this broker has no cluster-key, so the credentials are encrypted with a key in %s: leave that file out of copies of the data directory, and set cluster-key before you add a broker"
                                    .formatted(context.directory().root().resolve(LinkKeys.FILE)));
        }
    }

    /** Parses the addresses that an operator has typed. */
    public static List<HostPort> addresses(List<String> from) {
        if (from.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the source's address is missing: set --from HOST:PORT");
        }
        try {
            return from.stream().map(HostPort::typed).toList();
        } catch (IllegalArgumentException e) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST, "the source's address " + e.getMessage());
        }
    }
}
