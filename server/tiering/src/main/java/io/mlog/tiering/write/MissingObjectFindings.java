package io.mlog.tiering.write;

import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.partitions.TieredLog;
import io.mlog.partitions.TieredLog.Missing;
import io.mlog.services.FindingReport;
import io.mlog.services.FindingReport.Level;

/** Reports the missing objects of the partitions that this broker leads. Any thread. */
public final class MissingObjectFindings {
    private MissingObjectFindings() {}

    public static void report(HostedPartitions hosted, FindingReport report) {
        for (Partition partition : hosted.all()) {
            if (partition.writer().leaderEpoch() != PartitionWriter.NOT_LEADING) {
                partition
                        .tiered()
                        .missing()
                        .ifPresent(missing -> report(partition, missing, report));
            }
        }
    }

    private static void report(Partition partition, Missing missing, FindingReport report) {
        long from = Math.max(missing.from(), partition.tiered().startOffset());
        long unreadableEnd = Math.min(missing.to(), partition.log().logStartOffset());
        boolean unreadable = from < unreadableEnd;
        report.topic(
                unreadable ? Level.PROBLEM : Level.WARNING,
                unreadable ? "REMOTE_OBJECT_MISSING" : "REMOTE_COPY_INCOMPLETE",
                partition.name().topic(),
                1,
                "The remote store lacks offsets %s to %s of %s, beginning with the object %s. Check that no lifecycle rule deletes objects. %s"
                        .formatted(
                                missing.from(),
                                missing.to() - 1,
                                partition.name(),
                                missing.key(),
                                advice(partition.tiered(), missing, unreadable, unreadableEnd)));
    }

    private static String advice(TieredLog log, Missing missing, boolean unreadable, long end) {
        if (!missing.rewritable()) {
            return "The broker may be using the wrong store. Check its mount and its address with mlog remote check.";
        }
        if (!unreadable) {
            return log.needsRewrite()
                    ? "The leader has the records, and is uploading them again."
                    : "The leader keeps and serves the records, but a restore would fail. Put the objects back from a copy of the store.";
        }
        return "The leader cannot serve these records. Put the objects back from a copy of the store, or elect a replica that still has the records. Otherwise, to permanently delete all records below offset %s, including intact ones, run mlog topic delete-records %s --partition %s --before-offset %s."
                .formatted(end, log.name().topic(), log.name().partition(), end);
    }
}
