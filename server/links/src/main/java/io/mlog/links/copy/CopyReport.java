package io.mlog.links.copy;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.StopCause;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The metrics and findings of the copies on this broker. Any thread; does not block. */
final class CopyReport {
    private CopyReport() {}

    static void collect(LinkCopy copy, Samples samples) {
        LinksImage links = copy.links();
        long nowMs = copy.nowMs();
        long lag = 0;
        long lagMs = 0;
        Map<String, Integer> states =
                new TreeMap<>(Map.of("copying", 0, "failing", 0, "paused", 0, "stopped", 0));
        for (CopiedPartition partition : copy.partitions()) {
            lag += partition.lag();
            lagMs = Math.max(lagMs, partition.lagMs(nowMs));
            states.merge(state(partition, links, nowMs), 1, Integer::sum);
        }
        samples.counter(
                "mlog_link_fetched_bytes_total",
                "Bytes of records that this broker has fetched from the source of a link.",
                (double) copy.fetchedBytes(),
                "link",
                copy.name());
        samples.gauge(
                "mlog_link_lag_offsets",
                "Offsets of the source that are not yet copied, in the partitions that this broker leads.",
                (double) lag,
                "link",
                copy.name());
        samples.gauge(
                "mlog_link_lag_seconds",
                "Time since the slowest of these partitions was known to have all records of the source.",
                lagMs / 1000.0,
                "link",
                copy.name());
        states.forEach((state, count) ->
                samples.gauge(
                        "mlog_link_partitions",
                        "Following partitions that this broker leads: copying, failing, paused or stopped.",
                        count,
                        "link",
                        copy.name(),
                        "state",
                        state));
    }

    private static String state(CopiedPartition partition, LinksImage links, long nowMs) {
        if (partition.lastingError(links, nowMs).isPresent()) {
            return "failing";
        }
        if (partition.isWanted(links)) {
            return "copying";
        }
        Partition local = partition.local();
        return links.topic(local.topicId())
                        .filter(topic -> topic.stopped().containsKey(local.name().partition()))
                        .isPresent()
                ? "stopped"
                : "paused";
    }

    static void reportFailures(LinkCopy copy, FindingReport report) {
        LinksImage links = copy.links();
        Map<String, List<String>> byTopic = new TreeMap<>();
        for (CopiedPartition partition : copy.partitions()) {
            TopicPartition name = partition.local().name();
            partition
                    .lastingError(links, copy.nowMs())
                    .filter(_ -> report.covers(name))
                    .ifPresent(error ->
                            byTopic.computeIfAbsent(name.topic(), _ -> new ArrayList<>())
                                    .add(
                                            "link %s cannot copy %s, and keeps retrying: %s"
                                                    .formatted(copy.name(), name, error)));
        }
        byTopic.forEach((topic, errors) ->
                report.topic(
                        FindingReport.Level.WARNING,
                        FindingCause.LINK_NOT_COPYING,
                        topic,
                        errors.size(),
                        Collections.min(errors)));
    }

    static void reportSkips(LinkCopy copy, FindingReport report) {
        Map<String, List<String>> byTopic = new TreeMap<>();
        for (CopiedPartition partition : copy.partitions()) {
            TopicPartition name = partition.local().name();
            partition
                    .recentSkip(copy.nowMs())
                    .filter(_ -> report.covers(name))
                    .ifPresent(skip ->
                            byTopic.computeIfAbsent(name.topic(), _ -> new ArrayList<>())
                                    .add(skip));
        }
        byTopic.forEach((topic, skips) ->
                report.topic(
                        FindingReport.Level.ADVICE,
                        FindingCause.LINK_OFFSETS_SKIPPED,
                        topic,
                        skips.size(),
                        "link %s has %s".formatted(copy.name(), Collections.min(skips))));
    }

    static void reportPauses(LinksImage links, FindingReport report) {
        List<String> sentences =
                links.all().stream()
                        .filter(Link::paused)
                        .map(link ->
                                "Link %1$s is paused: run 'mlog link resume %1$s' before the source's retention deletes uncopied records."
                                        .formatted(link.name()))
                        .toList();
        if (!sentences.isEmpty()) {
            report.cluster(
                    FindingReport.Level.ADVICE,
                    FindingCause.LINK_NOT_COPYING,
                    String.join(" ", sentences),
                    links.all().stream()
                            .filter(Link::paused)
                            .map(link -> resume(link.name()))
                            .toArray(Remedy[]::new));
        }
    }

    static void reportStops(MetadataImage image, FindingReport report) {
        for (LinkedTopic linked : image.links().topics().values()) {
            String topic = image.topicNames().get(linked.id());
            if (topic == null || linked.stopped().isEmpty()) {
                continue;
            }
            List<LinkedTopic.Stop> stops =
                    new TreeMap<>(linked.stopped())
                            .entrySet().stream()
                                    .filter(stop ->
                                            report.covers(new TopicPartition(topic, stop.getKey())))
                                    .map(Map.Entry::getValue)
                                    .toList();
            if (!stops.isEmpty()) {
                report.topic(
                        FindingReport.Level.PROBLEM,
                        FindingCause.LINK_STOPPED,
                        topic,
                        stops.size(),
                        "link %s has stopped copying: %s. %s"
                                .formatted(
                                        linked.link(),
                                        stops.get(0).message(),
                                        remedy(stops.get(0).cause(), linked.link(), topic)),
                        // The other causes need a choice between two copies.
                        Stream.of(StopCause.OTHER_CLUSTER, StopCause.INVALID_RECORDS)
                                .filter(stops.get(0).cause()::equals)
                                .map(_ -> resume(linked.link()))
                                .toArray(Remedy[]::new));
            }
        }
    }

    private static Remedy resume(String link) {
        return Remedy.of("link resume").with(link);
    }

    private static String remedy(StopCause cause, String link, String topic) {
        String failover = "'mlog link failover %s --topics %s'".formatted(link, topic);
        String recopy = "'mlog link recopy %s --topics %s'".formatted(link, topic);
        return switch (cause) {
            case DIVERGED ->
                    "Keep this copy with %s, or follow the source with %s"
                            .formatted(failover, recopy);
            case TOPIC_RECREATED ->
                    "Keep this copy with %s, or replace it by the new topic with 'mlog topic delete %s'"
                            .formatted(failover, topic);
            case OTHER_CLUSTER -> "Then run 'mlog link resume %s'".formatted(link);
            case OVERTAKEN -> "Copy the partition again with " + recopy;
            case TOMBSTONES_MISSED ->
                    "Set delete.retention.ms on the source above the duration of a copy, and run "
                            + recopy;
            case INVALID_RECORDS ->
                    "Elect an intact replica on the source, and run 'mlog link resume %s'"
                            .formatted(link);
        };
    }
}
