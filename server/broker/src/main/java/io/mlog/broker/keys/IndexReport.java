package io.mlog.broker.keys;

import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.partitions.keys.IndexStatus;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.metrics.Samples;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The metrics and findings of one broker's key indexes. */
record IndexReport(String nodeId, List<IndexStatus> indexes) {
    /** An index that is built within this time needs no attention. */
    static final long INCOMPLETE_MS = 60_000;

    void collect(Samples samples) {
        samples.gauge(
                "mlog_key_index_bytes",
                "Size of the key indexes on this broker's disk.",
                indexes.stream().mapToDouble(IndexStatus::sizeBytes).sum());
        samples.gauge(
                "mlog_key_index_runs",
                "Files of the key indexes on this broker.",
                indexes.stream().mapToInt(IndexStatus::runs).sum());
        samples.gauge(
                "mlog_key_index_incomplete_replicas",
                "Replicas whose key index is being built.",
                (double) indexes.stream().filter(index -> !index.isComplete()).count());
        samples.gauge(
                "mlog_key_index_misplaced_records",
                "Records in the indexed partitions led here whose key belongs into another partition.",
                indexes.stream()
                        .filter(IndexStatus::leads)
                        .mapToDouble(IndexStatus::misplacedRecords)
                        .sum());
    }

    void report(FindingReport report) {
        indexes.stream()
                .filter(index -> report.covers(index.partition()))
                .sorted(Comparator.comparingInt(index -> index.partition().partition()))
                .collect(
                        Collectors.groupingBy(
                                index -> index.partition().topic(),
                                TreeMap::new,
                                Collectors.toList()))
                .forEach((topic, replicas) -> {
                    reportIncomplete(report, topic, replicas);
                    reportMisplaced(report, topic, replicas);
                });
    }

    private void reportIncomplete(FindingReport report, String topic, List<IndexStatus> replicas) {
        List<IndexStatus> late =
                replicas.stream()
                        .filter(it -> it.incompleteMs() >= INCOMPLETE_MS || !it.problem().isEmpty())
                        .toList();
        if (late.isEmpty()) {
            return;
        }
        boolean readsFail = late.stream().anyMatch(it -> it.leads() && !it.isComplete());
        String state =
                late.stream()
                        .map(IndexStatus::problem)
                        .filter(problem -> !problem.isEmpty())
                        .findFirst()
                        .map(problem -> "cannot be updated: " + problem)
                        .orElse("has been incomplete for over a minute, and is still being built");
        report.topic(
                readsFail ? Level.PROBLEM : Level.WARNING,
                FindingCause.KEY_INDEX_INCOMPLETE,
                topic,
                late.size(),
                "On %s, the key index of %s of topic '%s' %s.%s"
                        .formatted(
                                nodeId,
                                Plural.of(late.size(), "partition"),
                                topic,
                                state,
                                readsFail
                                        ? " Lookups and conditional appends fail until the index is complete."
                                        : ""));
    }

    private void reportMisplaced(FindingReport report, String topic, List<IndexStatus> replicas) {
        List<IndexStatus> affected =
                replicas.stream().filter(it -> it.leads() && it.misplacedRecords() > 0).toList();
        if (!affected.isEmpty()) {
            long records = affected.stream().mapToLong(IndexStatus::misplacedRecords).sum();
            report.topic(
                    Level.WARNING,
                    FindingCause.MISPLACED_RECORDS,
                    topic,
                    affected.size(),
                    "The partitions of topic '%s' that %s leads have %s whose key belongs into another partition, such as in partition %d. Lookups need a partition number until these records are deleted."
                            .formatted(
                                    topic,
                                    nodeId,
                                    Plural.of(records, "record"),
                                    affected.getFirst().partition().partition()));
        }
    }
}
