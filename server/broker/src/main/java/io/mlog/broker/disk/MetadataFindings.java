package io.mlog.broker.disk;

import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.model.FindingCause;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.storage.DataDirectory;
import java.util.List;
import java.util.Optional;

/** Reports lost entries of the metadata log. Any thread. */
public final class MetadataFindings implements Feature {
    private final MetadataQuorum quorum;

    /** Notes the entries that this start has found lost for good. The node must have caught up. */
    public MetadataFindings(MetadataQuorum quorum, DataDirectory directory, long nowMs) {
        this.quorum = quorum;
        LossNotes.append(directory, nowMs, quorum.lostEntries().stream().toList());
    }

    /** Explains a missing controller if voters abstain, also to a broker that is still starting. */
    public static Optional<String> abstentions(MetadataQuorum quorum) {
        List<String> nodeIds = quorum.abstaining();
        return nodeIds.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "A voter that has lost metadata entries does not vote until it has caught up, which applies to %s. Start all other voters. If no controller is elected then, or a voter is lost for good, stop the brokers, and in the data directory of one of them run mlog cluster recover $PWD, with --keep NODE for each other surviving voter."
                                .formatted(String.join(", ", nodeIds)));
    }

    @Override
    public void report(FindingReport report) {
        abstentions(quorum)
                .filter(_ -> quorum.quorumLeadership().leader().isEmpty())
                .ifPresent(sentence ->
                        report.broker(
                                FindingReport.Level.PROBLEM, FindingCause.NO_CONTROLLER, sentence));
    }
}
