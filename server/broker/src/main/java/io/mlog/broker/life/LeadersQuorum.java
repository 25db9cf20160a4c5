package io.mlog.broker.life;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.features.client.BrokerClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import io.mlog.protocol.DescribeQuorum;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The metadata quorum as its leader knows it: only the leader knows how far the members are. Any
 * thread; does not block.
 */
public final class LeadersQuorum {
    private static final int TIMEOUT_MS = 5_000;

    private final MetadataQuorum quorum;
    private final MetadataLog log;
    private final BrokerClient client;

    /** The quorum that keeps {@code log}. */
    public LeadersQuorum(MetadataQuorum quorum, MetadataLog log, BrokerClient client) {
        this.quorum = quorum;
        this.log = log;
        this.client = client;
    }

    /**
     * The quorum, from this node or, when {@code mayAsk}, from the leader.
     *
     * @return fails with {@link MlogException}: NOT_CONTROLLER when this node does not lead and may
     *     not ask, or when nobody leads; as {@link BrokerClient#call} when the leader does not
     *     answer
     */
    public CompletableFuture<QuorumView> view(boolean mayAsk) {
        QuorumView own = quorum.view();
        if (own.leadership().leading()) {
            return CompletableFuture.completedFuture(own);
        }
        Optional<PeerId> leader =
                own.leadership().leader().filter(peer -> mayAsk && !peer.equals(quorum.self()));
        return leader.flatMap(peer -> addressOf(peer.nodeId()))
                .map(address ->
                        client.call(address, new DescribeQuorum.Request(true), TIMEOUT_MS)
                                .thenApply(LeadersQuorum::view))
                .orElseGet(() -> CompletableFuture.failedFuture(notLeading(own)));
    }

    private Optional<HostPort> addressOf(String nodeId) {
        return log.image().brokers().values().stream()
                .filter(broker -> broker.nodeId().equals(nodeId))
                .map(broker -> broker.rpcAddress())
                .findAny();
    }

    private static QuorumView view(DescribeQuorum.Response told) {
        List<QuorumMember> members =
                told.members().stream()
                        .map(member ->
                                new QuorumMember(
                                        new PeerId(member.node(), member.directory()),
                                        member.addr(),
                                        member.voter(),
                                        member.index(),
                                        member.silentMs()))
                        .toList();
        Optional<PeerId> leader =
                members.stream()
                        .map(QuorumMember::id)
                        .filter(peer -> peer.nodeId().equals(told.leader()))
                        .findFirst();
        return new QuorumView(
                new QuorumLeadership(told.term(), leader, false), told.committed(), true, members);
    }

    private MlogException notLeading(QuorumView own) {
        return new MlogException(
                ErrorCode.NOT_CONTROLLER,
                "%s is not the controller; %s"
                        .formatted(
                                quorum.self().nodeId(),
                                own.leadership()
                                        .leader()
                                        .map(peer -> peer.nodeId() + " is the controller")
                                        .orElse("there is currently no controller, try again")));
    }
}
