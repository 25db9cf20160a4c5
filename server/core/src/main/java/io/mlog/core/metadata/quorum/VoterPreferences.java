package io.mlog.core.metadata.quorum;

import io.mlog.model.PeerId;
import java.util.Collection;
import java.util.Map;

/**
 * What {@link VoterPlan} needs to choose between nodes.
 *
 * @param racks the rack of each node ID that has one
 * @param swaps whether a voter may be exchanged with a listener to improve the quorum
 * @param offlineMs how long a voter must have been offline to be replaced
 */
public record VoterPreferences(Map<String, String> racks, boolean swaps, long offlineMs) {
    /** No racks, and every voter keeps its role. */
    public static final VoterPreferences NONE =
            new VoterPreferences(Map.of(), false, Long.MAX_VALUE);

    public VoterPreferences {
        racks = Map.copyOf(racks);
    }

    /** How many of {@code others} are in the rack of {@code peer}, not counting the peer itself. */
    int neighbors(PeerId peer, Collection<PeerId> others) {
        String rack = racks.get(peer.nodeId());
        return rack == null
                ? 0
                : (int)
                        others.stream()
                                .filter(other ->
                                        !other.equals(peer)
                                                && rack.equals(racks.get(other.nodeId())))
                                .count();
    }
}
