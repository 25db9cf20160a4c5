package io.mlog.links.cutover;

import static io.mlog.links.cutover.MovingTopic.listed;
import static io.mlog.links.cutover.MovingTopic.names;
import static java.util.Objects.requireNonNull;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.links.setup.RollbackNeeds;
import io.mlog.links.setup.TopicFilter;
import io.mlog.links.setup.TopicSync;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupConfigSync;
import io.mlog.links.sync.GroupSync;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;

/** Finds what prevents a cutover, and what the operator should know first. Changes nothing. */
public final class CutoverChecks {
    private final MetadataLog log;
    private final Sources sources;
    private final SourceFence fence;
    private final GroupSync groups;
    private final GroupConfigSync groupConfigs;
    private final TopicSync topicSync;
    private final Function<String, Optional<String>> syncFailure;

    /** {@code syncFailure} tells why the last round of the link with that name has failed. */
    public CutoverChecks(
            MetadataLog log,
            Sources sources,
            SourceFence fence,
            GroupSync groups,
            GroupConfigSync groupConfigs,
            TopicSync topicSync,
            Function<String, Optional<String>> syncFailure) {
        this.syncFailure = syncFailure;
        this.log = log;
        this.sources = sources;
        this.fence = fence;
        this.groups = groups;
        this.groupConfigs = groupConfigs;
        this.topicSync = topicSync;
    }

    /** What prevents a cutover of the link's following topics now, as sentences. Blocks. */
    public List<String> blockers(Link link, Map<TopicPartition, Partition> progress) {
        List<MovingTopic> topics =
                following(link).stream()
                        .filter(topic ->
                                !TopicFilter.unnamedVendorTopics(link.include()).test(topic.name()))
                        .toList();
        List<String> blockers =
                inMetadata(link, topics.isEmpty() ? topics : MovingTopic.all(log.image(), link));
        if (topics.isEmpty() || !blockers.isEmpty()) {
            return blockers;
        }
        List<TopicPartition> partitions = MovingTopic.partitions(topics);
        Optional<String> stalled = notCopying(partitions, progress);
        if (stalled.isPresent()) {
            return List.of(stalled.get());
        }
        List<TopicPartition> open =
                partitions.stream()
                        .filter(name -> {
                            Partition local = requireNonNull(progress.get(name));
                            return local.lastStableOffset() < local.highWatermark();
                        })
                        .toList();
        try {
            Set<String> idle =
                    SourceTransactions.idleSince(
                            sources.of(link),
                            open,
                            System.currentTimeMillis() - SwitchJob.DEFAULT_TIMEOUT_MS);
            if (!idle.isEmpty()) {
                blockers.add(
                        "an open transaction in %s has no record from the last minute: commit or abort it on the source"
                                .formatted(listed(idle)));
            }
            groups.missing(link).forEach(reason -> blockers.add(OffsetWait.withRemedy(reason)));
            plan(link, topics);
        } catch (MlogException failure) {
            blockers.add(failure.reason());
        }
        return blockers;
    }

    /** The fences. An mlog source would reject its fence if another cluster has set one. */
    private Map<String, Fence> plan(Link link, List<MovingTopic> topics) {
        List<String> taken = link.sourceIsMlog() ? fence.fencedByOthers(link, topics) : List.of();
        if (!taken.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "the source has fenced %s for the cutover to another cluster: roll that cutover back, or run 'mlog link unfence' against the source"
                            .formatted(listed(taken)));
        }
        return fence.plan(link, topics);
    }

    Response plan(
            Link link,
            List<MovingTopic> topics,
            boolean noFence,
            boolean acceptsMissingOffsets,
            Caller user) {
        List<String> blockers = inMetadata(link, topics);
        List<Change> changes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        try {
            if (blockers.isEmpty()) {
                requireOnSource(link, topics);
                groups.plan(
                        link,
                        names(topics),
                        acceptsMissingOffsets
                                ? warnings::add
                                : reason -> blockers.add(OffsetWait.withRemedy(reason)),
                        warnings::add);
                GroupConfigSync.Plan configs = groupConfigs.plan(link, names(topics), user);
                blockers.addAll(obstacles(configs, acceptsMissingOffsets));
                if (acceptsMissingOffsets) {
                    warnings.addAll(configs.missing());
                }
                warnings.addAll(configs.warnings());
                Map<String, Fence> fences = noFence ? Map.of() : plan(link, topics);
                fences.forEach((topic, planned) ->
                        changes.addAll(SourceFence.changes(link, topic, planned)));
                warnings.addAll(aboutFences(fences.values()));
                if (noFence || !link.sourceIsMlog()) {
                    warnings.addAll(aboutOtherCutovers(link, topics));
                }
                if (!link.sourceIsMlog()) {
                    warnings.addAll(aboutRollback(link, topics));
                }
                syncFailure
                        .apply(link.name())
                        .ifPresent(reason ->
                                warnings.add(
                                        "configs, ACLs or quotas may differ from the source: "
                                                + reason));
            }

        } catch (MlogException failure) {
            blockers.add(failure.reason());
            if (failure.code() == ErrorCode.BROKER_NOT_AVAILABLE) {
                warnings.add(
                        "a cutover needs the source: if it is lost, use 'mlog link failover %s'"
                                .formatted(link.name()));
            }
        }
        Set<String> omitted = topicSync.problems(link.name()).keySet();
        if (!omitted.isEmpty()) {
            warnings.add(
                    "the link cannot synchronize %s: run 'mlog why cluster'"
                            .formatted(listed(omitted)));
        }
        return Response.plan(
                "The cutover makes %s writable in this cluster: %s"
                        .formatted(Plural.of(topics.size(), "topic"), listed(names(topics))),
                names(topics),
                changes,
                warnings,
                blockers);
    }

    /**
     * Throws if the groups of these topics cannot get their configs. A client may skip the plan.
     */
    void requireGroupConfigs(SwitchJob job, List<String> topics) {
        List<String> obstacles =
                obstacles(
                        groupConfigs.plan(job.link(), topics, job.user()),
                        job.acceptsMissingOffsets());
        if (!obstacles.isEmpty()) {
            throw new MlogException(ErrorCode.POLICY_VIOLATION, obstacles.getFirst());
        }
    }

    private static List<String> obstacles(GroupConfigSync.Plan configs, boolean acceptsMissing) {
        List<String> obstacles = new ArrayList<>(configs.denials());
        if (!acceptsMissing) {
            configs.missing()
                    .forEach(reason ->
                            obstacles.add(
                                    reason
                                            + " (--accept-missing-offsets continues without these configs)"));
        }
        return obstacles;
    }

    /** The obstacles that do not go away by waiting. */
    static List<String> inMetadata(Link link, List<MovingTopic> topics) {
        List<String> blockers = new ArrayList<>();
        if (link.paused() && !topics.isEmpty()) {
            blockers.add("the link is paused: run 'mlog link resume %s'".formatted(link.name()));
        }
        for (MovingTopic topic : topics) {
            if (topic.linked().state() == LinkState.PROMOTING) {
                blockers.add(
                        "the failover of %s is unfinished: run 'mlog link failover %s --topics %s'"
                                .formatted(topic.name(), link.name(), topic.name()));
            }
            afterRollback(link, topic).ifPresent(blockers::add);
            topic.linked().stopped().entrySet().stream()
                    .min(Map.Entry.comparingByKey())
                    .ifPresent(stop ->
                            blockers.add(
                                    "%s-%s is stopped: %s"
                                            .formatted(
                                                    topic.name(),
                                                    stop.getKey(),
                                                    stop.getValue().message())));
        }
        return blockers;
    }

    static Optional<String> afterRollback(Link link, MovingTopic topic) {
        if (topic.linked().state() != LinkState.FENCED) {
            return Optional.empty();
        }
        return Optional.of(
                topic.linked().rolledBack()
                        ? "%s was rolled back, and no longer follows the source: select other topics with --topics, or delete the topic here and link it again"
                                .formatted(topic.name())
                        : "the rollback of %s is unfinished: repeat 'mlog link rollback %s --topics %s', or add --abort"
                                .formatted(topic.name(), link.name(), topic.name()));
    }

    /** Why the first of these partitions that is not being copied is stalled. */
    static Optional<String> notCopying(
            List<TopicPartition> partitions, Map<TopicPartition, Partition> progress) {
        for (TopicPartition name : partitions) {
            Partition local = progress.get(name);
            if (local == null) {
                return Optional.of(name + " has no active leader in this cluster");
            }
            if (local.error().isPresent()) {
                return Optional.of(name + " is not being copied: " + local.error().get());
            }
        }
        return Optional.empty();
    }

    /** Throws if the source lacks one of the topics, or if the cutover would split transactions. */
    void requireOnSource(Link link, List<MovingTopic> topics) {
        Source source = sources.of(link);
        List<MovingTopic> following = following(link);
        MetadataResponse metadata = source.metadata(names(following));
        requireNoneMissing(
                link,
                names(
                        topics.stream()
                                .filter(topic -> !SourceEnds.has(metadata, topic.image()))
                                .toList()));
        Set<String> readable = metadata.topicsByError(Errors.NONE);
        List<MovingTopic> present =
                following.stream()
                        .filter(topic ->
                                readable.contains(topic.name())
                                        && SourceEnds.has(metadata, topic.image()))
                        .toList();
        Set<String> shared =
                present.size() > topics.size()
                        ? SourceTransactions.sharedWith(source, names(topics), present)
                        : Set.of();
        if (!shared.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the selected topics share transactions with %s, and a transaction cannot span two clusters: add them to --topics"
                            .formatted(listed(shared)));
        }
    }

    static void requireNoneMissing(Link link, List<String> missing) {
        if (!missing.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the source has deleted or recreated %s: select other topics with --topics, or keep the copied records with 'mlog link failover %s --topics %s'"
                            .formatted(listed(missing), link.name(), missing.getFirst()));
        }
    }

    private static List<String> aboutFences(Collection<Fence> fences) {
        if (fences.isEmpty()) {
            return List.of(
                    "the source is not fenced: stop its producers first, because records that they write after the cutover are not copied");
        }
        return fences.stream()
                .map(Fence::method)
                .distinct()
                .map(method ->
                        switch (method) {
                            case ACL ->
                                    "move or stop the producers first: on the source they fail with TOPIC_AUTHORIZATION_FAILED, and super users and MSK's IAM clients can still write";
                            case ACL_AND_SIZE ->
                                    "move or stop the producers first: on the source they fail with TOPIC_AUTHORIZATION_FAILED, or with MESSAGE_TOO_LARGE if no ACL applies to them";
                            case MESSAGE_SIZE ->
                                    "move or stop the producers first: on the source they fail with MESSAGE_TOO_LARGE, and records of up to 10 bytes still pass";
                            case MLOG ->
                                    "producers that still use the source retry until their delivery timeout";
                        })
                .toList();
    }

    private List<String> aboutOtherCutovers(Link link, List<MovingTopic> topics) {
        try {
            List<String> fenced = fence.fencedByOthers(link, topics);
            return fenced.isEmpty()
                    ? List.of()
                    : List.of(
                            "the source already rejects writes to %s: if a cutover to another cluster has caused that, both clusters will accept writes at the same offsets"
                                    .formatted(listed(fenced)));
        } catch (MlogException failure) {
            return List.of(
                    "a cutover to another cluster could not be ruled out: " + failure.reason());
        }
    }

    /** Nothing about a rollback blocks the cutover. */
    private List<String> aboutRollback(Link link, List<MovingTopic> topics) {
        List<String> warnings = new ArrayList<>();
        warnings.add(
                "a rollback is possible only while nothing else writes to these topics on the source");
        try {
            warnings.addAll(
                    new RollbackNeeds(sources.of(link), names(topics))
                            .warnings(SourceFence.byAcl(topics)));
        } catch (MlogException failure) {
            warnings.add("the needs of a rollback could not be checked: " + failure.reason());
        }
        return warnings;
    }

    private List<MovingTopic> following(Link link) {
        return MovingTopic.in(LinkState.FOLLOWING, MovingTopic.all(log.image(), link));
    }
}
