package io.mlog.links.setup;

import io.mlog.core.links.SourceTopic;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.source.Sources;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.RecopyLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lets stopped partitions follow the source again, by truncating what does not fit the source's
 * log. Records that the source may lack are always saved. Blocks; any thread.
 */
public record Recopy(FeatureContext context, Sources sources) {
    public RecopyLink.Response recopy(RecopyLink.Request request) {
        MetadataImage image = context.log().image();
        Link link = image.links().existing(request.name());
        List<String> all =
                image.links().topicsOf(link.name()).stream()
                        .map(topic -> image.topic(topic.id()).orElseThrow().name())
                        .toList();
        TopicFilter filter = TopicFilter.among(all, request.topics());
        Map<String, LinkedTopic> stopped = new TreeMap<>();
        image.links().topicsOf(link.name()).stream()
                .filter(topic -> !topic.stopped().isEmpty())
                .forEach(topic -> stopped.put(image.topic(topic.id()).orElseThrow().name(), topic));
        stopped.keySet().removeIf(filter.negate());
        Map<String, SourceTopic> onSource =
                SourceTopics.of(sources.of(link).metadata(stopped.keySet()));

        List<LinkStep> steps = new ArrayList<>();
        List<String> changes = new ArrayList<>();
        stopped.forEach((name, topic) -> {
            SourceTopic original = onSource.get(name);
            if (original == null || !original.id().equals(topic.id())) {
                throw new MlogException(
                        ErrorCode.POLICY_VIOLATION,
                        "topic '%1$s' was deleted or recreated on the source, so this cluster may have the only copy of its records: to discard them and copy the new topic, run 'mlog topic delete %1$s'; to recopy other topics, select them with --topics"
                                .formatted(name));
            }
            Map<Integer, Truncation> truncations = new HashMap<>();
            new TreeMap<>(topic.stopped())
                    .forEach((partition, stop) -> {
                        long offset = firstToRemove(link, name, stop);
                        truncations.put(partition, new Truncation(offset, offset));
                        changes.add(
                                "%s-%d: move %s into *-cut-*.log files on each replica, and copy from the source again"
                                        .formatted(
                                                name,
                                                partition,
                                                offset == 0
                                                        ? "all records"
                                                        : "the records from offset " + offset));
                    });
            steps.add(new LinkStep.Recopy(topic.id(), truncations));
        });
        if (request.dryRun()) {
            LinkSteps.check(context.log(), steps);
        } else {
            LinkSteps.commit(context.log(), steps);
        }
        return new RecopyLink.Response(Listing.sentences(changes));
    }

    private static long firstToRemove(Link link, String topic, LinkedTopic.Stop stop) {
        return switch (stop.cause()) {
            case DIVERGED -> stop.offset();
            case OVERTAKEN, TOMBSTONES_MISSED, INVALID_RECORDS -> 0;
            case OTHER_CLUSTER, TOPIC_RECREATED ->
                    throw new MlogException(
                            ErrorCode.POLICY_VIOLATION,
                            "the source has the original topic '%s' again, so it needs no new copy: run 'mlog link resume %s'"
                                    .formatted(topic, link.name()));
        };
    }
}
