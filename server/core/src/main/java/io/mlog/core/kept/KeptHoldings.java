package io.mlog.core.kept;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.Plural;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * What the brokers and the remote store really have of a kept entry. The metadata does not know
 * that, because a broker can drop or lose its files.
 *
 * @param missingOn the node IDs of the brokers that lack files of a deleted topic
 * @param unreachable the node IDs of the brokers with a replica that did not report their files
 * @param incomplete the number of partitions of which no broker has a complete log
 * @param unknown the number of partitions whose complete log can only be on an unreachable broker
 */
public record KeptHoldings(
        long localBytes,
        long remoteBytes,
        List<String> missingOn,
        List<String> unreachable,
        int partitions,
        int incomplete,
        int unknown) {
    /**
     * One broker's files of an entry.
     *
     * @param incomplete the partitions of which the broker lacks the log, or a segment
     */
    public record Report(long bytes, Set<Integer> incomplete) {}

    /**
     * Joins the reports, which are by broker ID.
     *
     * @param silent the brokers that did not respond. Any other broker without a report has no
     *     file.
     */
    public static KeptHoldings of(
            MetadataImage image,
            KeptTopic kept,
            Map<Integer, Report> reports,
            Set<Integer> silent) {
        SortedSet<String> missingOn = new TreeSet<>();
        SortedSet<String> unreachable = new TreeSet<>();
        int incomplete = 0;
        int unknown = 0;
        for (PartitionImage partition : kept.partitions()) {
            partition.replicas().stream()
                    .filter(silent::contains)
                    .forEach(broker -> unreachable.add(name(image, broker)));
            if (kept.cause() instanceof KeptTopic.Retention) {
                continue; // Each replica keeps only the segments that it has removed so far.
            }
            boolean complete = false;
            boolean possible = false;
            for (int broker : partition.lastSet()) {
                Report report = reports.get(broker);
                if (silent.contains(broker)) {
                    possible = true;
                } else if (report == null || report.incomplete.contains(partition.partition())) {
                    missingOn.add(name(image, broker));
                } else {
                    complete = true;
                }
            }
            unknown += !complete && possible ? 1 : 0;
            incomplete += !complete && !possible ? 1 : 0;
        }
        return new KeptHoldings(
                reports.values().stream().mapToLong(Report::bytes).sum(),
                kept.remote().values().stream().mapToLong(RemoteLog::bytes).sum(),
                List.copyOf(missingOn),
                List.copyOf(unreachable),
                kept.partitions().size(),
                incomplete,
                unknown);
    }

    private static String name(MetadataImage image, int id) {
        BrokerImage broker = image.brokers().get(id);
        return broker == null ? "broker " + id : broker.nodeId();
    }

    /** Whether every partition has a complete log on a reachable broker. */
    public boolean isComplete() {
        return incomplete == 0 && unknown == 0;
    }

    /** Whether an undeletion would certainly bring back no record. */
    public boolean isEmpty() {
        return localBytes == 0 && remoteBytes == 0 && (isComplete() || unreachable.isEmpty());
    }

    /** Whether files are missing, and no record remains. */
    public boolean isLost() {
        return incomplete > 0 && isEmpty();
    }

    /** What is missing or unknown of a deleted topic, as sentences; empty if nothing is. */
    public String problem() {
        StringJoiner text = new StringJoiner(" ");
        if (!missingOn.isEmpty()) {
            text.add(
                    "Files were dropped for disk space, or lost, on %s."
                            .formatted(String.join(", ", missingOn)));
        }
        if (isLost()) {
            text.add("No record can be brought back.");
        } else if (incomplete > 0) {
            text.add(
                    "No broker has a complete log of %s%s."
                            .formatted(
                                    share(incomplete),
                                    remoteBytes > 0 ? ", but uploaded records remain" : ""));
        } else if (unknown == 0 && !missingOn.isEmpty()) {
            text.add("Other brokers have all records.");
        }
        if (unknown > 0) {
            text.add(
                    "Whether the records of %s remain is unknown, because %s did not respond."
                            .formatted(share(unknown), String.join(", ", unreachable)));
        }
        return text.toString();
    }

    private String share(int count) {
        return count + " of " + Plural.of(partitions, "partition");
    }
}
