package io.mlog.links.feature;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.DescribeLinks;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Summarizes the metadata of a link and the reports of its leaders. */
record LinkDescription(MetadataImage image, Link link, Map<TopicPartition, Partition> reports) {
    private static final long MAX_AGE_MS = 10_000;

    /** Without the topics. */
    DescribeLinks.Link summary() {
        return describe(List.of(), List.of());
    }

    DescribeLinks.Link details(List<String> blockers) {
        return describe(
                blockers,
                topics().stream()
                        .map(topic ->
                                new DescribeLinks.Topic(
                                        imageOf(topic).name(),
                                        state(topic),
                                        imageOf(topic).partitions().size(),
                                        progress(List.of(topic))))
                        .sorted(Comparator.comparing(DescribeLinks.Topic::name))
                        .toList());
    }

    private DescribeLinks.Link describe(List<String> blockers, List<DescribeLinks.Topic> shown) {
        List<LinkedTopic> topics = topics();
        return new DescribeLinks.Link(
                link.name(),
                link.sourceClusterId(),
                link.bootstrap().stream().map(HostPort::toString).toList(),
                link.paused()
                        ? "paused"
                        : topics.stream()
                                .map(LinkDescription::state)
                                .reduce((a, b) -> a.equals(b) ? a : "mixed")
                                .orElse("following"),
                topics.size(),
                progress(topics),
                link.bytesPerSecond() == Link.UNLIMITED
                        ? OptionalLong.empty()
                        : OptionalLong.of(link.bytesPerSecond()),
                blockers,
                shown);
    }

    private static String state(LinkedTopic topic) {
        return switch (topic.state()) {
            case FOLLOWING -> topic.stopped().isEmpty() ? "following" : "stopped";
            case PROMOTING -> "promoting";
            case PROMOTED -> "promoted";
            case FENCED -> topic.rolledBack() ? "rolled-back" : "fenced";
        };
    }

    private DescribeLinks.Progress progress(List<LinkedTopic> topics) {
        long copied = 0;
        long lag = 0;
        long bytesPerSecond = 0;
        long catchUpPerSecond = 0;
        boolean known = true;
        for (LinkedTopic topic : topics) {
            if (topic.state() != LinkState.FOLLOWING) {
                continue;
            }
            TopicImage local = imageOf(topic);
            for (int index = 0; index < local.partitions().size(); index++) {
                Partition report = reports.get(new TopicPartition(local.name(), index));
                if (report == null) {
                    known = false;
                    continue;
                }
                // An outdated end of the source would hide lag. A paused link reports no errors.
                known &=
                        topic.copies(index)
                                && report.error().isEmpty()
                                && report.sourceEnd() >= 0
                                && (report.sourceEndAgeMs() <= MAX_AGE_MS
                                        || (!link.paused()
                                                && report.sourceEnd() > report.highWatermark()));
                copied += Math.max(0, report.highWatermark() - report.logStartOffset());
                lag += Math.max(0, report.sourceEnd() - report.highWatermark());
                bytesPerSecond += report.bytesPerSecond();
                catchUpPerSecond += report.catchUpPerSecond();
            }
        }
        return new DescribeLinks.Progress(
                copied,
                known ? OptionalLong.of(lag) : OptionalLong.empty(),
                bytesPerSecond,
                known && lag > 0 && catchUpPerSecond > 0
                        ? OptionalLong.of((long) (1000.0 * lag / catchUpPerSecond))
                        : OptionalLong.empty());
    }

    private List<LinkedTopic> topics() {
        return image.links().topicsOf(link.name());
    }

    private TopicImage imageOf(LinkedTopic topic) {
        return image.topic(topic.id()).orElseThrow();
    }
}
