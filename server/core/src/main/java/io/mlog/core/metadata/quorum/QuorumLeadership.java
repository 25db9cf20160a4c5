package io.mlog.core.metadata.quorum;

import io.mlog.model.PeerId;
import java.util.Optional;

/**
 * The leader of the metadata, as far as one node knows.
 *
 * @param term number of the present Raft leadership, rising
 * @param leader empty while none is known
 * @param leading whether this node leads and has applied everything committed before its term; only
 *     then may it decide as the controller
 */
public record QuorumLeadership(long term, Optional<PeerId> leader, boolean leading) {}
