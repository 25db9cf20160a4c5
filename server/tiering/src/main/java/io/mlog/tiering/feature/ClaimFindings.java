package io.mlog.tiering.feature;

import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.services.cluster.FindingReport;
import io.mlog.tiering.backup.ClaimReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Describes the objects that the controller keeps for other clusters. */
final class ClaimFindings {

    private ClaimFindings() {}

    /** Only one finding is shown for each cause, so it names all clusters. */
    static void report(List<ClaimReport> claims, long nowMs, FindingReport report) {
        Map<FindingCause, String> byCause = new TreeMap<>();
        for (ClaimReport claim : claims) {
            String command = "mlog remote release --cluster=%s --yes".formatted(claim.cluster());
            String sentence = "%s, run %s.".formatted(describe(claim, nowMs), command);
            byCause.merge(causeOf(claim), sentence, (earlier, next) -> earlier + " " + next);
        }
        // Releasing a claim deletes records, so that command is not offered for copying.

        byCause.forEach(
                (cause, sentence) -> report.cluster(FindingReport.Level.WARNING, cause, sentence));
    }

    private static FindingCause causeOf(ClaimReport claim) {
        return switch (claim) {
            case ClaimReport.Used _, ClaimReport.Unreadable _, ClaimReport.Recovered _ ->
                    FindingCause.OBJECTS_CLAIMED;
            case ClaimReport.Returned _, ClaimReport.Unrestored _ -> FindingCause.TAKE_OVER_HELD;
        };
    }

    private static String describe(ClaimReport claim, long nowMs) {
        return switch (claim) {
            case ClaimReport.Used used ->
                    "Cluster %s claims %s in the remote store for %s restore that began %s, so those objects are not deleted. If that cluster may lose their records"
                            .formatted(
                                    used.cluster(),
                                    ByteSize.of(used.bytes()),
                                    used.restoring() ? "an unfinished" : "a",
                                    used.claimedMs().isPresent()
                                            ? Elapsed.of(nowMs - used.claimedMs().getAsLong())
                                                    + " ago"
                                            : "at an unknown time");
            case ClaimReport.Unreadable unreadable ->
                    "Unused objects stay in the remote store, because the claim of cluster %s cannot be read (%s). If that cluster needs none of them"
                            .formatted(unreadable.cluster(), unreadable.problem());
            case ClaimReport.Returned returned ->
                    "Cluster %s was taken over, but has run since the restored backup, so none of its objects are deleted. If it is permanently stopped and its newer records may be deleted"
                            .formatted(returned.cluster());

            case ClaimReport.Unrestored unrestored ->
                    "The take-over keeps %s of cluster %s with records that were left out, or uploaded after the restored backup. To permanently delete those records"
                            .formatted(
                                    Plural.of(unrestored.partitions(), "partition"),
                                    unrestored.cluster());
            case ClaimReport.Recovered recovered ->
                    "Nothing is deleted from the remote store, because it has uploads from before the quorum recovery whose records this cluster may lack, in %s: %s%s. Save what you need. To permanently delete those uploads"
                            .formatted(
                                    Plural.of(recovered.partitions(), "partition"),
                                    String.join(", ", recovered.examples()),
                                    recovered.partitions() > recovered.examples().size()
                                            ? " and others"
                                            : "");
        };
    }
}
