package io.mlog.links.cutover;

import static io.mlog.links.cutover.MovingTopic.listed;
import static io.mlog.links.cutover.MovingTopic.names;
import static java.util.Objects.requireNonNull;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.links.setup.TopicSync;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupSync;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.protocol.SwitchLink.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;

/** Finds what prevents a cutover, and what the operator should know first. Changes nothing. */
public final class CutoverChecks {
    private final MetadataLog log;
    private final Sources sources;
    private final SourceFence fence;
    private final GroupSync groups;
    private final TopicSync topicSync;

    public CutoverChecks(
            MetadataLog log,
            Sources sources,
            SourceFence fence,
            GroupSync groups,
            TopicSync topicSync) {
        this.log = log;
        this.sources = sources;
        this.fence = fence;
        this.groups = groups;
        this.topicSync = topicSync;
    }

    /** What prevents a cutover of the link's following topics now, as sentences. Blocks. */
    public List<String> blockers(Link link, Map<TopicPartition, Partition> progress) {
        List<MovingTopic> topics = following(link);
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
            fence.plan(link, topics);
        } catch (MlogException failure) {
            blockers.add(failure.reason());
        }
        return blockers;
    }

    Response plan(Link link, List<MovingTopic> topics, boolean noFence) {
        List<String> blockers = inMetadata(link, topics);
        List<Change> changes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        try {
            if (blockers.isEmpty()) {
                requireOnSource(link, topics);
                blockers.addAll(groups.blockers(link));
                Map<String, Fence> fences = noFence ? Map.of() : fence.plan(link, topics);
                fences.forEach((topic, planned) ->
                        SourceFence.change(link, topic, planned).ifPresent(changes::add));
                warnings.addAll(groups.warnings(link, names(topics)));
                warnings.addAll(aboutFences(fences.values()));
                if (!link.sourceIsMlog()) {
                    warnings.addAll(aboutRollback(link, topics));
                }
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
                                    "move or stop the producers first: on the source they fail with TOPIC_AUTHORIZATION_FAILED, and super users can still write";
                            case MESSAGE_SIZE ->
                                    "move or stop the producers first: on the source they fail with MESSAGE_TOO_LARGE, and records of up to 10 bytes still pass";
                            case MLOG ->
                                    "producers that still use the source retry until their delivery timeout";
                        })
                .toList();
    }

    private List<String> aboutRollback(Link link, List<MovingTopic> topics) {
        // A fence's ACL hides the permission that the user has without it.
        List<String> unfenced =
                names(
                        topics.stream()
                                .filter(topic -> topic.linked().sourceFence().isEmpty())
                                .toList());
        SourceAccess access = SourceAccess.read(sources.of(link), unfenced);
        List<String> needed = new ArrayList<>();
        if (!access.allowsOnCluster(AclOperation.CLUSTER_ACTION)) {
            needed.add("CLUSTER_ACTION on the cluster");
        }
        List<String> readOnly = access.lacking(AclOperation.WRITE, unfenced);
        if (!readOnly.isEmpty()) {
            needed.add("WRITE on " + listed(readOnly));
        }
        List<String> warnings = new ArrayList<>();
        warnings.add(
                needed.isEmpty()
                        ? "a rollback is possible only while nothing else writes to these topics on the source"
                        : "a rollback will not be possible until the source grants the link's user "
                                + String.join(" and ", needed));
        List<String> restamped =
                names(
                        topics.stream()
                                .filter(topic ->
                                        "LogAppendTime"
                                                .equals(
                                                        topic.image()
                                                                .configs()
                                                                .get(
                                                                        TopicConfig
                                                                                .MESSAGE_TIMESTAMP_TYPE_CONFIG)))
                                .toList());
        if (!restamped.isEmpty()) {
            warnings.add(
                    "a rollback will change the LogAppendTime timestamps of new records in "
                            + listed(restamped));
        }
        return warnings;
    }

    private List<MovingTopic> following(Link link) {
        return MovingTopic.in(LinkState.FOLLOWING, MovingTopic.all(log.image(), link));
    }
}
