package io.mlog.broker.life;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.model.PeerId;
import java.util.Comparator;
import java.util.Optional;

/** Chooses a new leader of the metadata when this node cannot lead any more. */
public final class MetadataHeir {
    private MetadataHeir() {}

    /** The voter with the longest log among the others whose brokers are in service. */
    public static Optional<PeerId> find(MetadataLog log, MetadataQuorum quorum) {
        return quorum.view().voters().stream()
                .filter(voter -> !voter.id().equals(quorum.self()) && serves(log, voter.id()))
                .max(Comparator.comparingLong(voter -> voter.matchIndex().orElse(-1)))
                .map(QuorumMember::id);
    }

    private static boolean serves(MetadataLog log, PeerId peer) {
        return log.image()
                .broker(peer.nodeId())
                .filter(broker -> broker.directoryId().equals(peer.directoryId()))
                .filter(BrokerImage::active)
                .isPresent();
    }
}
