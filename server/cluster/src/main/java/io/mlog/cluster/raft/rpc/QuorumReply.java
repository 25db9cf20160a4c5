package io.mlog.cluster.raft.rpc;

import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.util.List;
import java.util.Optional;

/** The answers to calls that are not Raft's own. */
public sealed interface QuorumReply {
    /** The outcome of each forwarded command, in their order. */
    record Outcomes(List<CommandOutcome> outcomes) implements QuorumReply {
        public Outcomes {
            outcomes = List.copyOf(outcomes);
        }
    }

    /**
     * Everything that was committed when the leader was asked is in the log up to {@code index}.
     */
    record Committed(long index) implements QuorumReply {}

    /**
     * The leader, as far as the answering node knows; the answer to the question for the leader,
     * and to calls that only the leader can serve.
     */
    record Leads(long term, Optional<Leader> leader) implements QuorumReply {}

    /** The peer that the cluster knows under the requested node id, if there is one. */
    record Known(Optional<PeerId> peer) implements QuorumReply {}

    /** Nothing was done; a retry may succeed in a moment. */
    record TryLater(String reason) implements QuorumReply {}

    /** A leader and its address. */
    record Leader(PeerId peer, HostPort address) {}
}
