package io.mlog.tiering.write;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.partitions.ReplicaRepair;
import io.mlog.partitions.TieredLog;
import io.mlog.partitions.TieredLog.Missing;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.storage.log.RepairResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the records that the store lacks, and those that are kept for lack of evidence. */
public record ReplicaFindings(
        MetadataImage image, IndexRepairs indexRepairs, FindingReport report) {
    public void add(HostedPartitions hosted) {
        List<Partition> blocked = new ArrayList<>();
        for (Partition partition : hosted.all()) {
            if (partition.maintenance().localRetentionProblem().isPresent()) {
                blocked.add(partition);
            }
            if (partition.writer().leaderEpoch() != PartitionWriter.NOT_LEADING) {
                partition.tiered().missing().ifPresent(missing -> missing(partition, missing));
                if (!partition.tiered().remote().isEmpty()
                        && partition.tiered().policy().isDisabled()) {
                    kept(partition.tiered(), partition.maintenance().localStarts());
                }
            } else {
                indexRepairs
                        .failure(partition)
                        .ifPresent(failure -> unavailable(partition, failure));
            }
        }
        if (!blocked.isEmpty()) {
            blocked.getFirst()
                    .maintenance()
                    .localRetentionProblem()
                    .ifPresent(problem ->
                            report.broker(
                                    Level.WARNING,
                                    FindingCause.LOCAL_RETENTION_BLOCKED,
                                    "The broker keeps expired segments of %s, so its disk use grows. Last error, for %s: %s. Local retention resumes when the broker finds their records in the remote store. If the store has lost them, make this broker the leader, so that consumers can read them. To test the store from this broker, run mlog remote check."
                                            .formatted(
                                                    Plural.of(blocked.size(), "partition"),
                                                    blocked.getFirst().name(),
                                                    problem)));
        }
    }

    /** An elected replica that is behind the store needs the manifest before it can lead. */
    private void unavailable(Partition partition, IndexRepairs.Failure failure) {
        report.topic(
                Level.PROBLEM,
                FindingCause.REMOTE_OBJECT_MISSING,
                partition.name().topic(),
                1,
                "The leader of %s needs the missing or corrupt object %s. %sPut the objects back from a copy of the store."
                        .formatted(partition.name(), failure.key(), describe(failure)));
    }

    private static String describe(IndexRepairs.Failure failure) {
        return "The leader cannot rebuild that object from the data objects: %s. "
                .formatted(failure.problem());
    }

    private void kept(TieredLog log, Map<Integer, Long> starts) {
        String advice =
                "A replica is not in sync. For the cause, run mlog why topic %s."
                        .formatted(log.name().topic());
        if (!starts.isEmpty()) {
            long lowest = Collections.min(starts.values());
            long highest = Collections.max(starts.values());
            if (lowest == highest || highest <= log.remote().start()) {
                return; // The release is in progress.
            }
            advice =
                    "Some replicas lack the offsets below %s. Wait until retention deletes those records, or replace these replicas: run %s, and then raise the replication factor again."
                            .formatted(
                                    highest,
                                    reassignment(
                                            log.name(),
                                            starts,
                                            Math.max(lowest, log.remote().start())));
        }
        report.topic(
                Level.WARNING,
                FindingCause.REMOTE_LOG_KEPT,
                log.name().topic(),
                1,
                "Tiering is disabled, but %s still needs the remote store. %s"
                        .formatted(log.name(), advice));
    }

    private void missing(Partition partition, Missing missing) {
        TieredLog log = partition.tiered();
        long from = Math.max(missing.from(), log.startOffset());
        long unreadableEnd = Math.min(missing.to(), partition.log().logStartOffset());
        boolean unreadable = from < unreadableEnd;
        IndexRepairs.Failure failure = indexRepairs.failure(partition).orElse(null);
        String advice;
        if (!missing.rewritable()) {
            advice =
                    "The broker may be using the wrong store. Check its mount and its address with mlog remote check.";
        } else if (log.indexRebuildEpoch() >= 0 && failure == null) {
            advice = "The leader is rebuilding that object from the data objects.";
        } else if (unreadable) {
            advice =
                    "The leader cannot serve these records. "
                            + recovery(partition, missing, from, unreadableEnd, failure);
        } else if (log.needsRewrite()) {
            advice = "The leader has the records, and is uploading them again.";
        } else {
            advice =
                    "The leader keeps and serves the records, but a restore would fail. Put the objects back from a copy of the store.";
        }
        report.topic(
                unreadable ? Level.PROBLEM : Level.WARNING,
                unreadable
                        ? FindingCause.REMOTE_OBJECT_MISSING
                        : FindingCause.REMOTE_COPY_INCOMPLETE,
                log.name().topic(),
                1,
                (missing.corrupt()
                                ? "Offsets %s to %s of %s are in a corrupt object of the remote store, %s. %s"
                                : "The remote store lacks offsets %s to %s of %s, beginning with the object %s. Check that no lifecycle rule deletes objects. %s")
                        .formatted(
                                missing.from(),
                                missing.to() - 1,
                                log.name(),
                                missing.key(),
                                (failure == null ? "" : describe(failure)) + advice));
    }

    /** A deletion is offered only if no replica or data object has any of the missing records. */
    private String recovery(
            Partition partition,
            Missing missing,
            long from,
            long end,
            IndexRepairs.@Nullable Failure failure) {
        TieredLog log = partition.tiered();
        Map<Integer, Long> starts = partition.maintenance().localStarts();
        if (starts.isEmpty()) {
            return "A replica that is not in sync may still have them. For the cause, run mlog why topic %s."
                    .formatted(log.name().topic());
        }
        String target = arguments(log.name());
        long lowest = Collections.min(starts.values());
        // The repair of a data object copies what the other replicas have.
        boolean repairs = missing.corrupt() || partition.remoteRepair().result().isPresent();
        if (lowest < end && !repairs) {
            return "Another replica has them from offset %s on. To make it the leader, run %s, and then mlog topic elect %s."
                    .formatted(
                            Math.max(from, lowest),
                            reassignment(log.name(), starts, Long.MAX_VALUE),
                            target);
        }
        String advice = "Put the objects back from a copy of the store. ";
        long start = log.startOffset();
        if (missing.isData()) {
            advice +=
                    "%sTo keep all intact records and give up the others, run mlog topic accept-loss %s."
                            .formatted(lastRepair(partition), target);
            // A deletion needs no upload, which is faster for a long run of missing objects.
            return start < from || missing.corrupt()
                    ? advice
                    : advice
                            + " To permanently delete all records below offset %s instead, run mlog topic delete-records %s --before-offset %s."
                                    .formatted(end, target, end);
        }
        long lostEnd = failure == null ? from : Math.min(end, failure.lostEnd());
        if (lostEnd <= from) {
            return advice + "The leader keeps all data objects, and retries the rebuild.";
        }
        if (start < from) {
            advice +=
                    "Offsets %s to %s are intact, and the deletion below removes them too. To keep them, move stalled consumers to offset %s instead. To save them first, redirect the output of mlog consume %s --max %s --output json. "
                            .formatted(start, from - 1, lostEnd, target, from - start);
        }
        return advice
                + "If the objects are lost, permanently delete all records below offset %s with mlog topic delete-records %s --before-offset %s."
                        .formatted(lostEnd, target, lostEnd);
    }

    private static String lastRepair(Partition partition) {
        RepairResult result = partition.remoteRepair().result().orElse(null);
        if (result == null) {
            return "";
        }
        if (!result.obstacle().isEmpty()) {
            return "The repair has failed: %s. ".formatted(result.obstacle());
        }
        return "The repair has found no copy of %s. "
                .formatted(ReplicaRepair.describe(result.missing()));
    }

    /** The command that keeps the replicas that start at or below an offset, the longest first. */
    private String reassignment(TopicPartition name, Map<Integer, Long> starts, long offset) {
        return starts.entrySet().stream()
                .filter(each -> each.getValue() <= offset)
                .sorted(
                        Map.Entry.<Integer, Long>comparingByValue()
                                .thenComparing(Map.Entry::getKey))
                .flatMap(each -> Stream.ofNullable(image.brokers().get(each.getKey())))
                .map(BrokerImage::nodeId)
                .collect(
                        Collectors.joining(
                                ",", "mlog topic reassign " + arguments(name) + " --to ", ""));
    }

    private static String arguments(TopicPartition name) {
        return name.topic() + " --partition " + name.partition();
    }
}
