package io.mlog.broker.life;

import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.features.client.BrokerClient;
import io.mlog.protocol.DescribeCluster;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a returning node was removed from its cluster while it was down: then no leader
 * will ever send it the metadata that it waits for. Used by the thread that starts the broker.
 */
public final class RemovalCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalCheck.class);
    private static final int ASK_MS = 1000;

    private final String nodeId;
    private final String clusterId;
    private final ClusterMembers clusterMembers;
    private final BrokerClient client;

    /** For the node {@code nodeId}, whose directory belongs to the cluster. */
    public RemovalCheck(
            String nodeId, String clusterId, ClusterMembers clusterMembers, BrokerClient client) {
        this.client = client;
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.clusterMembers = clusterMembers;
    }

    /**
     * A node that serves in the cluster and does not have this one in its metadata; blocks for a
     * moment.
     */
    public Optional<String> toldBy() throws InterruptedException {
        for (Member member : clusterMembers.members()) {
            if (!member.nodeId().equals(nodeId)
                    && member.clusterId().equals(clusterId)
                    && member.state().equals(MemberState.SERVING)) {
                return isUnknownTo(member) ? Optional.of(member.nodeId()) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private boolean isUnknownTo(Member member) throws InterruptedException {
        try {
            DescribeCluster.Response cluster =
                    client.call(member.rpcAddress(), new DescribeCluster.Request(), ASK_MS)
                            .get(2 * ASK_MS, TimeUnit.MILLISECONDS);
            return cluster.clusterId().equals(clusterId)
                    && cluster.nodes().stream().noneMatch(node -> node.id().equals(nodeId));
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("could not get the list of cluster members from {}", member.nodeId(), e);
            return false;
        }
    }
}
