package io.mlog.core.metadata.quorum;

import io.mlog.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The peers that keep a {@link io.mlog.core.metadata.command.MetadataLog}: its members, its leader,
 * and changes of both. Implemented by the log's adapter. Methods may be called from any thread and
 * do not block.
 *
 * <p>A <em>voter</em> counts towards the majority; a <em>listener</em> receives every command and
 * never votes. A node that is no member has an empty log until the leader adds it. Only {@link
 * #change} alters the membership: a peer that fails keeps its role.
 */
public interface MetadataQuorum {
    /** This node's name in the quorum. */
    PeerId self();

    /** The leader, as far as this node knows. */
    QuorumLeadership quorumLeadership();

    /**
     * The members: on the leader with the progress of each, elsewhere as last received from the
     * leader.
     */
    QuorumView view();

    /**
     * Makes one change of the membership. Completes when the changed membership is committed; a new
     * listener has caught up with most of the log by then.
     *
     * <p>Fails with {@link io.mlog.model.MlogException} and changes nothing: NOT_CONTROLLER when
     * this node does not lead, INVALID_REQUEST when the members have changed since {@code present},
     * when another change is under way or when {@code change} does not fit; REQUEST_TIMED_OUT when
     * a new peer does not answer or catch up. It is REQUEST_TIMED_OUT too when leadership is lost
     * or the time runs out during the change; then the change may still happen: read {@link #view}
     * again.
     *
     * @param present the view on which the caller based its decision, from {@link #view}
     */
    CompletableFuture<Void> change(QuorumView present, QuorumChange change);

    /**
     * Transfers the leadership to another voter, which takes a few ms when that voter is up to
     * date. Completes when the voter leads; otherwise fails like {@link #change}, and this node may
     * still lead.
     */
    CompletableFuture<Void> transferLeadership(PeerId to);

    /**
     * Tells {@code listener} the present leadership and every later change. One call at a time, in
     * order, on a thread that does nothing else; a change may be left out when a newer one follows.
     * A listener cannot be removed.
     */
    void listen(QuorumListener listener);

    /**
     * How long this node has been without the quorum: ms since it last heard from the leader; on
     * the leader itself, ms since a majority of the voters last answered. A node that is silent for
     * longer than its session may have been fenced, and must act as if it were.
     */
    long silentMs();

    /**
     * Sends a request to the last known controller, and ignores the result. If that broker has lost
     * its disk, the request shows it that it belongs to this cluster. Does not block.
     */
    default void callController() {}

    /**
     * The node IDs of the voters that are known to have lost acknowledged entries, and do not vote
     * until they have caught up. Other nodes are listed only while this node knows no leader.
     */
    default List<String> abstaining() {
        return List.of();
    }

    /**
     * Describes the committed entries that this start has found lost for good. Call it after this
     * node has caught up. Unlike the other methods, it may read files.
     */
    default Optional<String> lostEntries() {
        return Optional.empty();
    }

    /** The pings between the members. */
    default Pings pings() {
        return Pings.NONE;
    }
}
