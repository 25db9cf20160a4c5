package io.mlog.tiering.feature;

import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.FindingReport.Entry;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.remote.RemoteStoreStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The findings about tiered storage on one broker. A failing store affects all topics at once, so
 * each cause is reported once, with the partition that it affects most. One use.
 */
final class RemoteFindings {
    /** A backup that neither ends nor fails within this time is reported. */
    private static final long SLOW_BACKUP_MS = 60_000;

    private static final String CHECK_STORE =
            "Check that the remote store is reachable from this broker, with mlog remote check";

    private final String node;
    private final RemoteStoreStatus store;
    private final List<String> enabled = new ArrayList<>();
    private final List<Replica> troubled = new ArrayList<>();
    private final List<Entry> findings = new ArrayList<>();

    private record Replica(TopicPartition name, boolean leads, PartitionStatus.Remote remote) {}

    /** The findings of the broker {@code node}. */
    RemoteFindings(String node, RemoteStoreStatus store) {
        this.node = node;
        this.store = store;
    }

    /** Notes a topic that has {@code remote.storage.enable=true}. */
    void enabled(String topic) {
        enabled.add(topic);
    }

    /** Notes one of the broker's replicas. */
    void replica(TopicPartition name, boolean leads, PartitionStatus.Remote remote) {
        if (remote.needsAttention()) {
            troubled.add(new Replica(name, leads, remote));
        }
    }

    /**
     * The findings for what was noted.
     *
     * @param withBackup whether to include the backup of the metadata, which concerns no topic
     */
    List<Entry> all(boolean withBackup) {
        if (withBackup || !enabled.isEmpty()) {
            notice();
        }
        rebuilding(those(each -> each.remote.rebuilding()));
        reads(those(each -> !each.remote.readProblem().isEmpty()));
        uploads(those(each -> each.leads && isLate(each.remote)));
        followers(those(each -> !each.leads && !each.remote.problem().isEmpty()));
        inactive();
        if (withBackup) {
            backup();
        }
        return findings;
    }

    private void notice() {
        switch (store.notice()) {
            case NONE -> {}
            case WRONG_STORE ->
                    add(
                            Level.WARNING,
                            FindingCause.WRONG_STORE,
                            0,
                            "%s uploads nothing and applies no local retention, because %s. Mount the store, finish copying it, or correct remote-store; every broker must see the same store. Only if the cluster's store is lost for good, and the controller sees its replacement, run mlog remote adopt."
                                    .formatted(node, store.detail()));
            case FOREIGN_HISTORY ->
                    findings.add(
                            new Entry(
                                    Level.WARNING,
                                    FindingCause.FOREIGN_HISTORY,
                                    "cluster",
                                    "",
                                    0,
                                    "Another copy of this cluster has written to the remote store, so uploads, backups, deletions and local retention have stopped. Either a clone was started, or this cluster runs on old metadata. To keep the other copy's records, stop this cluster, and use that copy or restore its backup into a new cluster. To keep this cluster and permanently delete what only the other copy has stored, stop that copy and run mlog remote adopt."));
            case BACKUP_AVAILABLE ->
                    findings.add(
                            new Entry(
                                    Level.ADVICE,
                                    FindingCause.BACKUP_AVAILABLE,
                                    "cluster",
                                    "",
                                    0,
                                    "This cluster is empty, and its remote store has a backup of another cluster. To restore it, create no topics and run %s."
                                            .formatted(restore()),
                                    restore()));
        }
    }

    private Remedy restore() {
        return Remedy.of("cluster restore").option("--from", store.detail());
    }

    private static boolean isLate(PartitionStatus.Remote remote) {
        return !remote.rebuilding() && (remote.overdue() || !remote.problem().isEmpty());
    }

    /** The longest wait first. */
    private List<Replica> those(Predicate<Replica> affected) {
        return troubled.stream()
                .filter(affected)
                .sorted(
                        Comparator.comparingLong((Replica each) -> -each.remote.waitingMs())
                                .thenComparing(Replica::name))
                .toList();
    }

    private void rebuilding(List<Replica> replicas) {
        if (replicas.isEmpty()) {
            return;
        }
        String problem = firstProblem(replicas);
        add(
                Level.PROBLEM,
                FindingCause.LEADER_REBUILDING,
                replicas.size(),
                "%s was elected for %s with a log that is behind the remote store, and rejects reads and writes until the log is rebuilt. %s"
                        .formatted(
                                node,
                                names(replicas),
                                problem.isEmpty()
                                        ? "The rebuild is in progress and needs no action."
                                        : failure(problem)));
    }

    private void reads(List<Replica> replicas) {
        if (!replicas.isEmpty()) {
            add(
                    Level.PROBLEM,
                    FindingCause.REMOTE_READ_FAILED,
                    replicas.size(),
                    "%s cannot read older records of %s from the remote store, so consumers of those records are retrying. %s"
                            .formatted(
                                    node,
                                    names(replicas),
                                    failure(replicas.getFirst().remote.readProblem())));
        }
    }

    private void uploads(List<Replica> replicas) {
        if (replicas.isEmpty()) {
            return;
        }
        String problem = firstProblem(replicas);
        long bytes = replicas.stream().mapToLong(each -> each.remote.waitingBytes()).sum();
        add(
                Level.WARNING,
                FindingCause.UPLOADS_BEHIND,
                replicas.size(),
                "Uploads from %s to the remote store are %s behind: %s of %s are waiting on the local disk. %s"
                        .formatted(
                                node,
                                Elapsed.of(replicas.getFirst().remote.waitingMs()),
                                ByteSize.of(bytes),
                                names(replicas),
                                problem.isEmpty()
                                        ? "No upload has failed. Check the speed of the store and the setting remote-upload-bytes-per-second."
                                        : failure(problem)));
    }

    private void followers(List<Replica> replicas) {
        if (!replicas.isEmpty()) {
            add(
                    Level.WARNING,
                    FindingCause.FOLLOWER_NEEDS_STORE,
                    replicas.size(),
                    "%s cannot begin to replicate %s without the remote store. %s"
                            .formatted(node, names(replicas), failure(firstProblem(replicas))));
        }
    }

    private void inactive() {
        if (enabled.isEmpty()) {
            return;
        }
        String first = Collections.min(enabled);
        RemoteStoreStatus.whyInactive(store.configured(), node)
                .ifPresent(why ->
                        findings.add(
                                new Entry(
                                        Level.WARNING,
                                        FindingCause.TIERING_INACTIVE,
                                        "topic",
                                        first,
                                        0,
                                        "remote.storage.enable=true has no effect on %s, because %s."
                                                .formatted(
                                                        andOthers(first, enabled.size(), "topic"),
                                                        why))));
    }

    private void backup() {
        if (!store.backupProblem().isEmpty() || store.backupLagMs() > SLOW_BACKUP_MS) {
            add(
                    Level.WARNING,
                    FindingCause.BACKUP_OVERDUE,
                    0,
                    "The backup of the metadata by the controller %s is %s overdue, so a restore would lack the latest changes and uploads. %s"
                            .formatted(
                                    node,
                                    Elapsed.of(store.backupLagMs()),
                                    store.backupProblem().isEmpty()
                                            ? CHECK_STORE + "."
                                            : failure(store.backupProblem())));
        }
    }

    private static String firstProblem(List<Replica> replicas) {
        return replicas.stream()
                .map(each -> each.remote.problem())
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String failure(String problem) {
        return "Last error: %s. %s; the broker retries automatically."
                .formatted(problem, CHECK_STORE);
    }

    private static String names(List<Replica> replicas) {
        return andOthers(replicas.getFirst().name.toString(), replicas.size(), "partition");
    }

    private static String andOthers(String first, int all, String noun) {
        return all == 1 ? first : first + " and " + Plural.of(all - 1, "other " + noun);
    }

    private void add(Level level, FindingCause cause, int partitions, String sentence) {
        findings.add(new Entry(level, cause, "broker", node, partitions, sentence));
    }
}
