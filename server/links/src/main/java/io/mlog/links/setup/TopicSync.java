package io.mlog.links.setup;

import io.mlog.config.RemoteSettings;
import io.mlog.config.SchemaSettings;
import io.mlog.config.SettingValues;
import io.mlog.config.TieringDefaults;
import io.mlog.core.links.SourceConfigs;
import io.mlog.core.links.SourceTopic;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.LinkTask;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.AccessSync;
import io.mlog.links.sync.SchemaSync;
import io.mlog.model.FindingCause;
import io.mlog.model.InternalTopic;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.runtime.Retry;
import io.mlog.services.topics.ConfigEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the source's new topics and partitions to a link, and copies their configs. It never copies
 * a deletion. A topic that cannot be copied becomes a finding, and does not delay the others.
 *
 * <p>Once all topics are promoted, only an operator adds further ones. A stray client of the source
 * could otherwise create a read-only topic here, and restart the copying of ACLs and quotas.
 *
 * <p>Runs on the controller. Thread-safe, because every step can be repeated.
 */
public final class TopicSync implements LinkTask {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSync.class);
    private static final int DISCARD_ATTEMPTS = 20;
    private static final Retry DISCARD_RETRY = Retry.every(200);
    private static final int TOPICS_PER_COMMAND = 50;

    /** A full cluster rejects every further topic, so a run then ends early. */
    private static final int MAX_REJECTIONS = 100;

    private final FeatureContext context;
    private final BrokerService broker;
    private final Sources sources;
    private final AccessSync access;

    /** By link and topic, from the last complete run. */
    private final Map<String, Map<String, String>> problems = new ConcurrentHashMap<>();

    public TopicSync(
            FeatureContext context, BrokerService broker, Sources sources, AccessSync access) {
        this.context = context;
        this.broker = broker;
        this.sources = sources;
        this.access = access;
    }

    @Override
    public void run(Link link) {
        MetadataImage image = context.log().image();
        problems.keySet().retainAll(image.links().byName().keySet());
        List<LinkedTopic> linked = image.links().topicsOf(link.name());
        boolean follows = linked.stream().anyMatch(it -> it.state() == LinkState.FOLLOWING);
        if (!follows && linked.stream().anyMatch(LinkedTopic::failedOver)) {
            problems.remove(link.name());
        } else {
            boolean adds = follows || linked.stream().allMatch(LinkedTopic::rolledBack);
            problems.put(link.name(), new Run(link, image, adds).sync());
        }
    }

    /** Adds the topics that an operator has just selected. */
    void addSelected(Link link) {
        problems.put(link.name(), new Run(link, context.log().image(), true).sync());
    }

    /** Why topics that the link selects are not synchronized, by topic. */
    public Map<String, String> problems(String link) {
        return problems.getOrDefault(link, Map.of());
    }

    @Override
    public void report(FindingReport report) {
        for (Link link : context.log().image().links().all()) {
            problems(link.name()).entrySet().stream()
                    .filter(it -> report.covers(it.getKey()))
                    .limit(MAX_REJECTIONS)
                    .forEach(it ->
                            report.topic(
                                    FindingReport.Level.WARNING,
                                    FindingCause.LINK_TOPIC_NOT_COPIED,
                                    it.getKey(),
                                    0,
                                    "link %s: %s".formatted(link.name(), it.getValue())));
        }
    }

    /** Why the link cannot add a topic. An empty local schemas topic is replaced. */
    static Optional<String> conflict(FeatureContext context, String link, SourceTopic topic) {
        MetadataImage image = context.log().image();
        return topic.isKnownTo(link, image)
                ? Optional.empty()
                : topic.conflict(link, image).filter(_ -> !replacesUnusedSchemas(context, topic));
    }

    private static boolean replacesUnusedSchemas(FeatureContext context, SourceTopic topic) {
        return topic.name().equals(schemasTopic(context))
                && !topic.id().equals(TopicId.ZERO)
                && context.log().image().topic(topic.id()).isEmpty()
                && new SchemaSync(context).isUnused();
    }

    static String schemasTopic(FeatureContext context) {
        return context.config().settings().of(SchemaSettings.SCHEMAS_TOPIC);
    }

    static boolean tiersNewTopics(FeatureContext context) {
        SettingValues settings = context.config().settings();
        return settings.find(RemoteSettings.STORE).isPresent()
                && settings.of(TieringDefaults.REMOTE_STORAGE_DEFAULT);
    }

    private record Change(SourceTopic topic, List<LinkStep> steps) {}

    /** One comparison of the two clusters. Used by one thread. */
    private final class Run {
        private final Link link;
        private final MetadataImage image;
        private final boolean addsTopics;
        private final Map<String, String> found = new TreeMap<>();
        private final List<Change> changes = new ArrayList<>();
        private boolean sourceIsMlog;
        private int rejections;

        Run(Link link, MetadataImage image, boolean addsTopics) {
            this.link = link;
            this.image = image;
            this.addsTopics = addsTopics;
        }

        Map<String, String> sync() {
            Source source = sources.of(link);
            Map<String, SourceTopic> topics = SourceTopics.of(source.allMetadata());
            SourceTopics.readConfigs(
                    source,
                    Stream.concat(following(topics).stream(), added(topics).stream()).toList(),
                    this::plan,
                    (topic, why) -> {
                        found.put(topic.name(), why);
                        image.topic(topic.id())
                                .ifPresent(local ->
                                        changes.add(new Change(topic, topic.growth(local))));
                    });
            changes.removeIf(change -> change.steps.isEmpty());
            if (!changes.isEmpty()) {
                // Configs are read by name, and those of another topic could delete records.
                Set<TopicId> current =
                        SourceTopics.of(source.allMetadata()).values().stream()
                                .map(SourceTopic::id)
                                .collect(Collectors.toSet());
                changes.removeIf(change -> !current.contains(change.topic.id()));
                if (sourceIsMlog && !link.sourceIsMlog()) {
                    LinkSteps.commit(
                            context.log(),
                            List.of(new LinkStep.Alter(link, link.withMlogSource())));
                }
            }
            if (changes.stream().anyMatch(change -> image.topic(change.topic.id()).isEmpty())) {
                copyAccess();
            }
            for (int i = 0;
                    i < changes.size() && rejections < MAX_REJECTIONS;
                    i += TOPICS_PER_COMMAND) {
                commit(changes.subList(i, Math.min(changes.size(), i + TOPICS_PER_COMMAND)));
            }
            return Collections.unmodifiableMap(found);
        }

        /** A topic must not be readable before the ACLs that deny access to it have arrived. */
        private void copyAccess() {
            try {
                access.copy(link);
            } catch (MlogException e) {
                // A lasting failure becomes a finding in the next round.
                if (e.code().retriable()) {
                    throw e;
                }
            }
        }

        private List<SourceTopic> following(Map<String, SourceTopic> topics) {
            List<SourceTopic> following = new ArrayList<>();
            for (LinkedTopic linked : image.links().topicsOf(link.name())) {
                if (linked.state() != LinkState.FOLLOWING) {
                    continue;
                }
                String name = image.topic(linked.id()).orElseThrow().name();
                SourceTopic topic = topics.get(name);
                if (topic == null) {
                    found.put(
                            name,
                            "the source has deleted topic '%1$s', or hides it from the link's user. This cluster keeps its records: delete the topic, or make it writable with 'mlog link failover %2$s --topics %1$s'"
                                    .formatted(name, link.name()));
                } else if (topic.id().equals(linked.id())) {
                    following.add(topic);
                }
            }
            return following;
        }

        private List<SourceTopic> added(Map<String, SourceTopic> topics) {
            Predicate<String> filter = TopicFilter.of(link);
            List<SourceTopic> added = new ArrayList<>();
            for (SourceTopic topic : topics.values()) {
                if (!topic.isKnownTo(link.name(), image) && filter.test(topic.name())) {
                    conflict(context, link.name(), topic)
                            .or(() -> afterCutover(topic))
                            .ifPresentOrElse(
                                    why -> found.put(topic.name(), why), () -> added.add(topic));
                }
            }
            return added;
        }

        private Optional<String> afterCutover(SourceTopic topic) {
            return addsTopics
                    ? Optional.empty()
                    : Optional.of(
                            "topic '%1$s' has appeared on the source since the cutover: move its clients to this cluster, or copy it with 'mlog link alter %2$s --topics %1$s', which replaces the link's earlier --topics"
                                    .formatted(topic.name(), link.name()));
        }

        private void plan(SourceTopic topic, SourceConfigs configs) {
            sourceIsMlog |= configs.isOfMlog();
            LinkedTopic linked = image.links().topics().get(topic.id());
            TopicImage local =
                    image.topic(topic.id())
                            .orElseGet(() ->
                                    new TopicImage(topic.name(), topic.id(), List.of(), Map.of()));
            Map<String, String> effective = new HashMap<>();
            for (ConfigEntry entry : broker.topicConfigs(local)) {
                effective.put(entry.name(), Objects.requireNonNullElse(entry.value(), ""));
            }
            Map<String, String> values = new HashMap<>(configs.changes(local.configs(), effective));
            boolean isSchemas = topic.name().equals(schemasTopic(context));
            if (isSchemas) {
                values.keySet().removeAll(InternalTopic.SCHEMAS.configs().keySet());
            }
            List<LinkStep> steps = new ArrayList<>();
            if (linked != null) {
                steps.addAll(topic.growth(local));
                // A stopped partition may have the only copy of records, which a new policy could
                // compact.
                if (!values.isEmpty() && linked.stopped().isEmpty()) {
                    steps.add(new LinkStep.SetConfigs(topic.id(), values));
                }
            } else {
                if (isSchemas) {
                    new SchemaSync(context).deleteIfUnused();
                    values.putAll(InternalTopic.SCHEMAS.configs());
                } else if (tiersNewTopics(context)) {
                    values.put(TopicConfigs.REMOTE_STORAGE_ENABLE, "true");
                }
                steps.add(
                        new LinkStep.AddTopic(
                                link.name(),
                                topic.name(),
                                topic.id(),
                                topic.partitions(),
                                values,
                                topic.leaderEpoch()));
            }
            changes.add(new Change(topic, steps));
        }

        /** Repeats the creations whose topic IDs still belonged to deleted topics. */
        private void addAfterDiscard(List<Change> batch) {
            List<Change> waiting = batch.stream().filter(this::awaitsDiscard).toList();
            for (int i = 0; i < DISCARD_ATTEMPTS && !waiting.isEmpty() && !isOutdated(); i++) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(DISCARD_RETRY.delayMs(1)));
                LinkSteps.commit(
                        context.log(), waiting.stream().flatMap(it -> it.steps.stream()).toList());
                waiting = waiting.stream().filter(this::awaitsDiscard).toList();
            }
            for (Change change : waiting) {
                found.put(
                        change.topic.name(),
                        "topic '%s' is copied when its deleted records are discarded: see 'mlog topic deleted'"
                                .formatted(change.topic.name()));
            }
        }

        private boolean awaitsDiscard(Change change) {
            // The discard may be complete already, so its absence shows nothing.
            TopicId id = change.topic.id();
            MetadataImage now = context.log().image();
            return change.steps.stream().anyMatch(LinkStep.AddTopic.class::isInstance)
                    && now.topic(id).isEmpty()
                    && !link.name().equals(now.links().deletedTopics().get(id));
        }

        /** A command is atomic, so the topics of a rejected one are submitted separately. */
        private void commit(List<Change> batch) {
            if (isOutdated()) {
                return;
            }
            try {
                KeptImage kept = context.log().image().kept();
                LinkSteps.commit(
                        context.log(), batch.stream().flatMap(it -> it.steps.stream()).toList());
                for (Change change : batch) {
                    TopicId id = change.topic.id();
                    if (kept.topic(id).isPresent()
                            && context.log().image().kept().topic(id).isEmpty()) {
                        LOG.warn(
                                "discarding the deleted topic {} early, because link {} copies it again",
                                change.topic.name(),
                                link.name());
                    }
                }
                addAfterDiscard(batch);
            } catch (MlogException e) {
                if (e.code().retriable()) {
                    throw e;
                } else if (batch.size() > 1) {
                    batch.forEach(change -> commit(List.of(change)));
                } else {
                    rejections++;
                    String name = batch.getFirst().topic.name();
                    found.put(
                            name,
                            "topic '%s' cannot follow the source: %s".formatted(name, e.reason()));
                }
            }
        }

        /** Whether the link was deleted, or selects other topics than when the run began. */
        private boolean isOutdated() {
            return context.log()
                    .image()
                    .links()
                    .link(link.name())
                    .filter(now ->
                            now.sourceClusterId().equals(link.sourceClusterId())
                                    && now.include().equals(link.include())
                                    && now.exclude().equals(link.exclude()))
                    .isEmpty();
        }
    }
}
