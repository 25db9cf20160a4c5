package io.mlog.core.metadata.quorum;

import io.mlog.model.PeerId;

/** Receives changes of the quorum; see {@link MetadataQuorum#listen}. May block for a moment. */
public interface QuorumListener {
    /** The leader or the term changed, or this node began or ceased to lead. */
    void leadershipChanged(QuorumLeadership leadership);

    /**
     * A connection to or from a peer broke, or could not be made. Only a hint: the peer may be
     * dead, stopping or moving. Told at most a few times a second for each peer.
     */
    default void connectionLost(PeerId peer) {}

    /**
     * The leader has removed this node from the quorum. Its log is closed for good: its directory
     * cannot join again.
     */
    default void removed() {}
}
