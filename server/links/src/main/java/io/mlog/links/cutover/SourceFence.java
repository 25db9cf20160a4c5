package io.mlog.links.cutover;

import static java.util.Objects.requireNonNull;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.core.metadata.image.LinkedTopic.FenceMethod;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.source.Sources;
import io.mlog.protocol.SwitchLink.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Blocks writes to topics on the source, and keeps the record of that in the metadata. The record
 * exists from before the source is changed until after the change is undone.
 *
 * <p>Methods block, can be repeated, and fail with {@link MlogException}.
 */
public final class SourceFence {
    private final FeatureContext context;
    private final KafkaFence kafka;
    private final Fencing mlog;

    public SourceFence(FeatureContext context, Sources sources, Fencing mlog) {
        this.context = context;
        this.kafka = new KafkaFence(context.log(), sources);
        this.mlog = mlog;
    }

    /** The recorded fence of each topic, or else the fence that {@link #apply} would choose. */
    Map<String, Fence> plan(Link link, List<MovingTopic> topics) {
        Map<String, Fence> fences = new TreeMap<>();
        List<String> open = new ArrayList<>();
        for (MovingTopic topic : topics) {
            topic.linked()
                    .sourceFence()
                    .ifPresentOrElse(
                            fence -> fences.put(topic.name(), fence), () -> open.add(topic.name()));
        }
        if (link.sourceIsMlog()) {
            open.forEach(name -> fences.put(name, new Fence(FenceMethod.MLOG, Optional.empty())));
        } else if (!open.isEmpty()) {
            fences.putAll(kafka.choose(link, open));
        }
        return fences;
    }

    /** What the fence changes on the source, and how an operator undoes that. */
    public static List<Change> changes(Link link, String topic, Fence fence) {
        return fence.method() == FenceMethod.MLOG
                ? List.of(
                        new Change(
                                "make topic %s read-only".formatted(topic),
                                "mlog link rollback %s --topics %s".formatted(link.name(), topic)))
                : new FenceCommands(link, topic).changes(fence);
    }

    /** Those of the topics that something other than this link has fenced. */
    List<String> fencedByOthers(Link link, List<MovingTopic> topics) {
        List<String> unrecorded =
                MovingTopic.names(
                        topics.stream()
                                .filter(topic -> topic.linked().sourceFence().isEmpty())
                                .toList());
        return unrecorded.isEmpty() ? List.of() : fencing(link).fencedByOthers(link, unrecorded);
    }

    /** By topic, the commands that would restore a recorded fence that Kafka no longer has. */
    Map<String, List<String>> removedParts(Link link, List<MovingTopic> topics) {
        return link.sourceIsMlog() || recorded(topics).isEmpty()
                ? Map.of()
                : kafka.removedParts(link, topics);
    }

    /** The topics to which this link's fence denies WRITE. */
    public static Set<String> byAcl(List<MovingTopic> topics) {
        return topics.stream()
                .filter(topic -> topic.linked().sourceFence().filter(Fence::addsAcl).isPresent())
                .map(MovingTopic::name)
                .collect(Collectors.toSet());
    }

    /** Records the previous state of the topics, and then fences them. */
    public void apply(Link link, List<String> names) {
        List<MovingTopic> topics = MovingTopic.named(context.log().image(), link, names);
        Map<String, Fence> fences = plan(link, topics);
        LinkSteps.commit(
                context.log(),
                topics.stream()
                        .map(topic ->
                                new LinkStep.RecordFence(
                                        topic.id(), requireNonNull(fences.get(topic.name()))))
                        .toList());
        fencing(link).apply(link, names);
    }

    /** Restores the previous state of those topics that have a fence, and clears their records. */
    public void lift(Link link, List<String> names) {
        List<MovingTopic> fenced = recorded(MovingTopic.named(context.log().image(), link, names));
        if (!fenced.isEmpty()) {
            fencing(link).lift(link, MovingTopic.names(fenced));
            LinkSteps.commit(
                    context.log(),
                    fenced.stream().map(topic -> new LinkStep.ClearFence(topic.id())).toList());
        }
    }

    public static List<MovingTopic> recorded(List<MovingTopic> topics) {
        return topics.stream().filter(topic -> topic.linked().sourceFence().isPresent()).toList();
    }

    private Fencing fencing(Link link) {
        return link.sourceIsMlog() ? mlog : kafka;
    }
}
