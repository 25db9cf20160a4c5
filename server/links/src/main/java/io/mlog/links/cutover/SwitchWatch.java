package io.mlog.links.cutover;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.FenceMethod;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.links.LinkTask;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Reports writes to the source after a cutover or failover, fences that have vanished, and switches
 * that were left unfinished. It never changes the source. Thread-safe.
 */
public final class SwitchWatch implements LinkTask {
    private final MetadataLog log;
    private final Sources sources;
    private final SourceFence fence;
    private final Switches switches;

    /** The offsets that only the source has. They stay while the source does not respond. */
    private final Map<TopicId, List<String>> lateWrites = new ConcurrentHashMap<>();

    /** The commands that would restore each topic's fence. */
    private final Map<TopicId, List<String>> removedFences = new ConcurrentHashMap<>();

    public SwitchWatch(MetadataLog log, Sources sources, SourceFence fence, Switches switches) {
        this.fence = fence;
        this.log = log;
        this.sources = sources;
        this.switches = switches;
    }

    @Override
    public void run(Link link) {
        MetadataImage image = log.image();
        lateWrites
                .keySet()
                .removeIf(id -> image.links().topic(id).filter(SwitchWatch::isWatched).isEmpty());
        removedFences.keySet().retainAll(lateWrites.keySet());
        List<MovingTopic> watched =
                MovingTopic.all(image, link).stream()
                        .filter(topic -> isWatched(topic.linked()))
                        .toList();
        if (watched.isEmpty()) {
            return;
        }
        try {
            Source source = sources.of(link);
            var ends = SourceEnds.read(source, MovingTopic.images(watched)).partitions();
            MetadataResponse metadata =
                    source.metadata(link.sourceIsMlog() ? MovingTopic.names(watched) : List.of());
            for (MovingTopic topic : watched) {
                lateWrites.put(
                        topic.id(),
                        followsThisCluster(metadata, topic)
                                ? List.of()
                                : afterCutover(topic, ends));
            }
            List<MovingTopic> existing =
                    watched.stream()
                            .filter(topic -> ends.containsKey(topic.partitions().getFirst()))
                            .toList();
            Map<String, List<String>> removed = fence.removedParts(link, existing);
            watched.forEach(topic ->
                    removedFences.put(topic.id(), removed.getOrDefault(topic.name(), List.of())));
        } catch (MlogException failure) {
            if (watched.stream().allMatch(topic -> topic.linked().failedOver())) {
                return; // The source is expected to be offline.
            }
            throw new MlogException(
                    failure.code(),
                    "cannot check for writes after the cutover (%s); if the source is retired, run 'mlog link delete %s'"
                            .formatted(failure.reason(), link.name()));
        }
    }

    /** Only a reverse link raises the source's leader epochs above those of this cluster. */
    private static boolean followsThisCluster(MetadataResponse source, MovingTopic topic) {
        var found = source.data().topics().find(topic.name());
        return found != null
                && found.partitions().stream()
                        .anyMatch(partition ->
                                partition.leaderEpoch() > topic.linked().promotionEpoch());
    }

    /** The fence of an mlog source is complete. */
    private static boolean isWatched(LinkedTopic topic) {
        return topic.state() == LinkState.PROMOTED
                && (topic.failedOver()
                        || topic.sourceFence()
                                .filter(fence -> fence.method() == FenceMethod.MLOG)
                                .isEmpty());
    }

    /** The source may have more partitions than this cluster. */
    private static List<String> afterCutover(
            MovingTopic topic, Map<TopicPartition, SourceEnds.End> ends) {
        List<String> late = new ArrayList<>();
        for (int index = 0; ; index++) {
            TopicPartition name = new TopicPartition(topic.name(), index);
            SourceEnds.End end = ends.get(name);
            if (end == null) {
                return late;
            }
            long cutover = topic.linked().cutoverOffset(index);
            long returned = topic.linked().returnedOffset(index);
            if (topic.linked().failedOver()) {
                // Only the failover's abort markers lie between the copied records and the gap.
                if (end.logEnd() > Math.max(0, cutover - RemoteLog.GAP_OFFSETS)) {
                    late.add("%s up to offset %s".formatted(name, end.logEnd() - 1));
                }
            } else if (end.logEnd() > returned) {
                late.add("%s offsets %s to %s".formatted(name, returned, end.logEnd() - 1));
            }
        }
    }

    @Override
    public void report(FindingReport findings) {
        MetadataImage image = log.image();
        for (Link link : image.links().all()) {
            Set<String> moving =
                    Set.copyOf(
                            switches.running(link.name()).map(SwitchJob::topics).orElse(List.of()));
            for (MovingTopic topic : MovingTopic.all(image, link)) {
                List<String> late = lateWrites.getOrDefault(topic.id(), List.of());
                if (!late.isEmpty() && isWatched(topic.linked())) {
                    findings.topic(
                            Level.PROBLEM,
                            FindingCause.LINK_LATE_WRITES,
                            topic.name(),
                            late.size(),
                            lateSentence(link, topic, MovingTopic.listed(late)));
                }
                List<String> restoring = removedFences.getOrDefault(topic.id(), List.of());
                if (!restoring.isEmpty() && isWatched(topic.linked())) {
                    findings.topic(
                            Level.WARNING,
                            FindingCause.LINK_FENCE_REMOVED,
                            topic.name(),
                            0,
                            "the fence of link %s was removed from the source, so producers may write there again. Pause the tool that manages the topic, and run: %s"
                                    .formatted(link.name(), String.join("; ", restoring)));
                }
                if (!moving.contains(topic.name())) {
                    unfinished(link, topic)
                            .ifPresent(sentence ->
                                    findings.topic(
                                            Level.PROBLEM,
                                            FindingCause.LINK_SWITCH_UNFINISHED,
                                            topic.name(),
                                            0,
                                            sentence));
                }
            }
        }
    }

    private static String lateSentence(Link link, MovingTopic topic, String offsets) {
        if (topic.linked().failedOver()) {
            return ("the source of link %s is running after the failover, and has records that this cluster lacks: %s."
                            + " Keep the clients away from the source, and produce the records that you need here")
                    .formatted(link.name(), offsets);
        }
        return ("the source of link %s has records or transaction markers from after the cutover: %s."
                        + " Move their producers to this cluster, and produce the missing records here."
                        + " Compare first, because the link may have copied the earliest ones")
                .formatted(link.name(), offsets);
    }

    private static String onSource(Link link, LinkedTopic topic) {
        if (topic.state() == LinkState.FENCED
                && topic.sourceFence().isEmpty()
                && !link.sourceIsMlog()) {
            return "the source accepts them, although any write there prevents the rollback";
        }
        return topic.sourceFence().isPresent()
                ? "the source may be fenced"
                : "the source may accept them";
    }

    private static Optional<String> unfinished(Link link, MovingTopic topic) {
        Optional<Kind> interrupted =
                switch (topic.linked().state()) {
                    case FOLLOWING -> topic.linked().sourceFence().map(_ -> Kind.CUTOVER);
                    case PROMOTING -> Optional.of(Kind.FAILOVER);
                    case FENCED ->
                            topic.linked().rolledBack()
                                    ? Optional.empty()
                                    : Optional.of(Kind.ROLLBACK);
                    case PROMOTED -> Optional.empty();
                };
        return interrupted.map(kind ->
                "the %s of %s was interrupted, so this cluster rejects writes, and %s: repeat 'mlog link %s %s' with the same --topics%s"
                        .formatted(
                                kind,
                                topic.name(),
                                onSource(link, topic.linked()),
                                kind,
                                link.name(),
                                kind == Kind.FAILOVER ? "" : ", or add --abort to undo it"));
    }
}
