package io.mlog.core.metadata;

import static io.mlog.core.metadata.LinkDecider.rejection;
import static io.mlog.core.metadata.image.LinkState.FENCED;
import static io.mlog.core.metadata.image.LinkState.FOLLOWING;
import static io.mlog.core.metadata.image.LinkState.PROMOTED;
import static io.mlog.core.metadata.image.LinkState.PROMOTING;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.LinkedTopicChanged;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Decides one step of a topic's cutover, failover, rollback or recopy; see {@link LinkState}. */
final class LinkTransitions {
    private final MetadataImage image;
    private final TopicImage topic;
    private final LinkedTopic linked;
    private final Optional<String> fencedBy;
    private final RemoteImage remote;
    private final boolean isProtected;

    LinkTransitions(MetadataImage image, TopicId id) {
        TopicImage found = LinkedTopicDecider.existing(image, id);
        this.image = image;
        topic = found;
        linked =
                image.links()
                        .topic(id)
                        .orElseThrow(() ->
                                rejection(
                                        "topic '%s' does not belong to a link"
                                                .formatted(found.name())));
        fencedBy = image.links().fencedBy(id);
        remote = image.remote();
        isProtected = DeletionProtection.covers(image, found);
    }

    List<MetadataRecord> decide(LinkStep.Transition step) {
        LinkedTopic next = after(step);
        if (next.equals(linked)) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>();
        if (next.state() != linked.state()) {
            records.addAll(LinkedTopicDecider.nextEpochs(topic, next.promotionEpoch()));
        } else if (step instanceof LinkStep.Recopy recopy) {
            records.addAll(LinkedTopicDecider.nextEpochs(topic, recopy.partitions().keySet()));
        }
        records.add(new LinkedTopicChanged(next));
        return List.copyOf(records);
    }

    private LinkedTopic after(LinkStep.Transition step) {
        LinkState state = linked.state();
        return switch (step) {
            case LinkStep.Recopy recopy -> recopy(recopy);
            case LinkStep.RecordFence record -> {
                if (record.fence().method() == LinkedTopic.FenceMethod.ACL_AND_SIZE) {
                    LevelDecider.require(image, MetadataLevel.DOUBLE_FENCES);
                }
                yield linked.withSourceFence(
                        Optional.of(linked.sourceFence().orElse(record.fence())));
            }
            case LinkStep.ClearFence _ -> linked.withSourceFence(Optional.empty());
            case LinkStep.CutOver cutOver ->
                    state == PROMOTED && !linked.failedOver() ? linked : cutOver(cutOver);
            case LinkStep.BeginFailover _ ->
                    linked.failedOver() && state != FENCED ? linked : endCopying(true, "fail over");
            case LinkStep.FinishFailover finish -> {
                require(linked.failedOver() && state != FENCED, "finish the failover of");
                yield state == PROMOTING ? linked.promotedAt(checked(finish.offsets())) : linked;
            }
            case LinkStep.BeginRollback _ -> state == FENCED ? linked : beginRollback();
            case LinkStep.AbortRollback _ -> {
                require(
                        state == PROMOTED || (state == FENCED && !linked.rolledBack()),
                        "abort the rollback of");
                yield linked.promotedAt(linked.cutoverOffsets());
            }
            case LinkStep.RecordReturned returned -> {
                LevelDecider.require(image, MetadataLevel.RETURNED_OFFSETS);
                require(state == PROMOTED, "record the returned offsets of");
                yield linked.withReturnedOffsets(returned.offsets());
            }
            case LinkStep.FinishRollback _ -> {
                require(state == FENCED, "finish the rollback of");
                yield linked.fenced(true);
            }
        };
    }

    private LinkedTopic recopy(LinkStep.Recopy step) {
        require(linked.state() == FOLLOWING, "recopy");
        if (isProtected && !step.partitions().isEmpty()) {
            throw DeletionProtection.rejection(topic.name(), "a link cannot truncate its logs");
        }
        if (step.partitions().values().stream()
                .anyMatch(it -> it.offset() < 0 || it.saveFrom() < 0)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "topic '%s' cannot be truncated at a negative offset".formatted(topic.name()));
        }
        Map<Integer, LinkedTopic.Stop> stopped = new HashMap<>(linked.stopped());
        stopped.keySet().removeAll(step.partitions().keySet());
        // Some replicas may have applied a pending truncation, so a second one can only extend it.
        Map<Integer, LinkedTopic.Truncation> truncations = new HashMap<>(linked.truncations());
        step.partitions()
                .forEach((index, truncation) ->
                        truncations.merge(
                                index,
                                RemoteDecider.widen(
                                        truncation, topic, remote.of(topic.id(), index)),
                                (a, b) ->
                                        new LinkedTopic.Truncation(
                                                Math.min(a.offset(), b.offset()),
                                                Math.min(a.saveFrom(), b.saveFrom()))));
        return linked.withStopped(stopped).withTruncations(truncations);
    }

    private LinkedTopic cutOver(LinkStep.CutOver step) {
        LinkedTopic promoting = endCopying(false, "cut over");
        if (!linked.stopped().isEmpty()) {
            var first = new TreeMap<>(linked.stopped()).firstEntry();
            throw rejection(
                    "cannot cut over topic '%s', because partition %d is stopped: %s"
                            .formatted(topic.name(), first.getKey(), first.getValue().message()));
        }
        if (step.fenced() && linked.sourceFence().isEmpty()) {
            throw rejection(
                    "the fence of topic '%s' on the source was lifted: repeat the cutover"
                            .formatted(topic.name()));
        }
        return promoting.promotedAt(checked(step.offsets()));
    }

    private LinkedTopic endCopying(boolean failover, String action) {
        require(linked.state() == FOLLOWING, action);
        if (!linked.truncations().isEmpty()) {
            throw rejection(
                    "cannot %s topic '%s' until all replicas of partition %d have truncated their logs: retry later"
                            .formatted(
                                    action,
                                    topic.name(),
                                    Collections.min(linked.truncations().keySet())));
        }
        int highest =
                topic.partitions().stream()
                        .mapToInt(PartitionImage::leaderEpoch)
                        .max()
                        .orElseThrow();
        return linked.promoting(failover, highest + 1);
    }

    private LinkedTopic beginRollback() {
        require(linked.state() == PROMOTED, "roll back");
        if (fencedBy.isPresent()) {
            throw rejection(
                    "topic '%s' was cut over to cluster %s: first run the rollback in that cluster"
                            .formatted(topic.name(), fencedBy.get()));
        }
        return linked.fenced(false);
    }

    private List<Long> checked(List<Long> offsets) {
        if (offsets.size() != topic.partitions().size()
                || offsets.stream().anyMatch(offset -> offset < 0)) {
            throw rejection(
                    "the promotion of topic '%s' needs the end offsets of exactly %s: repeat the command"
                            .formatted(
                                    topic.name(),
                                    Plural.of(topic.partitions().size(), "partition")));
        }
        return offsets;
    }

    private void require(boolean allowed, String action) {
        if (!allowed) {
            throw rejection(
                    "cannot %s topic '%s', because it is %s in link '%s'"
                            .formatted(
                                    action,
                                    topic.name(),
                                    linked.rolledBack() ? "rolled back" : linked.state(),
                                    linked.link()));
        }
    }
}
