package io.mlog.core.membership;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The nodes of the cluster as gossip sees them, found from a few addresses, and what each node
 * reports about itself.
 *
 * <p><b>Gossip only proposes.</b> Its news are hints, seconds old, and may differ from node to
 * node. Commands in the metadata log decide which nodes are members, voters or fenced; an event
 * from here never does.
 *
 * <p>Events go to the listener that was given to the adapter: one at a time, in order, on a thread
 * of the adapter that also runs the protocol, so the listener must not block; its exceptions are
 * logged. {@link #members} shows an event's change before the listener is told of it. For one node
 * events alternate: joined, any number of updates and suspicions, left or failed, joined again.
 * There are no events about this node itself, and none after {@link #close} has returned.
 *
 * <p>Methods may be called from any thread, also by the listener, and do not block, except {@link
 * #close}, which the listener must not call.
 */
public interface Membership extends AutoCloseable {
    /** This node as it describes itself now. */
    Member self();

    /**
     * Every known node, this one included, in the order of their ids; one boot of each node, see
     * {@link MemberTable}. Members of other clusters are left out once this node knows its own. An
     * immutable snapshot.
     */
    List<Member> members();

    /**
     * Other processes with this node's id and another data directory. Two such processes cannot
     * both serve: the newer one should end with a clear message. A process that was killed a moment
     * ago is still listed until it is found to have failed, so a rival is alive only if it is
     * listed for longer than {@link #FAILURE_DETECTION_MS}.
     */
    List<Member> rivals();

    /**
     * Completes when this node has received the member list of a peer; at once when its only
     * configured peer is itself. Unreachable peers are tried again for ever, before and after.
     * Cancelled when the membership is closed first.
     */
    CompletableFuture<Void> joined();

    /** The configured peers, except this node itself. An immutable snapshot. */
    List<PeerContact> peers();

    /**
     * The other cluster that was last heard of, within the last minute. A node with a cluster key
     * counts only gossip that was encrypted with its key.
     */
    Optional<OtherCluster> otherCluster();

    /** Tells all other nodes the state of this one; see {@link MemberState}. */
    void updateState(String state);

    /**
     * Tells all other nodes which cluster this node belongs to, once it is known. From then on
     * nodes of other clusters are refused.
     *
     * @throws IllegalStateException when another cluster id was told before
     */
    void updateClusterId(String clusterId);

    /**
     * Says goodbye, so that the others see this node as left and not as failed, with the state told
     * last. Completes when the others were told, or after a few seconds if that fails. Afterwards
     * only {@link #close} may be called.
     */
    CompletableFuture<Void> leave();

    /**
     * Stops at once. Without an earlier {@link #leave} the others will see this node fail. Frees
     * port and threads. Idempotent; blocks for a few seconds at most.
     */
    @Override
    void close();

    /** Longest time until a killed process is found to have failed, on a healthy network. */
    long FAILURE_DETECTION_MS = 5000;
}
