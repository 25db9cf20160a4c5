package io.mlog.broker.life;

import io.mlog.broker.http.Readiness;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.NodeConfig;
import io.mlog.core.membership.BootstrapRule;
import io.mlog.core.membership.BootstrapRule.Step;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.PeerContact;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.DirectoryIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster that this node is to join: the one its directory belongs to, the one its peers
 * know, or a new one. Used once, by the thread that starts the broker; blocks until a peer answers.
 *
 * <table>
 * <caption>Cases</caption>
 * <tr><td>the directory belongs to a cluster</td><td>returns to it, no flag needed</td></tr>
 * <tr><td>empty directory, no peer</td><td>bootstraps a cluster</td></tr>
 * <tr><td>empty directory, peers, {@code bootstrap} or {@code bootstrap-expect}</td><td>joins the
 * cluster of its peers, or bootstraps one as {@link BootstrapRule} decides</td></tr>
 * <tr><td>empty directory, peers</td><td>waits until one of them knows a cluster, and joins
 * it</td></tr>
 * </table>
 */
public final class ClusterDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);

    /** How long the check for another process with this node id waits for a peer. */
    private static final long FIRST_RESPONSE_MS = 1000;

    private static final long SAY_EVERY_MS = 10_000;
    private static final long DECIDE_EVERY_MS = 20;

    private final NodeConfig config;
    private final DataDirectory directory;
    private final ClusterMembers clusterMembers;
    private final Readiness readiness;
    private final RandomGenerator random;

    /**
     * The id of a cluster, and whether this node founds it.
     *
     * @param expectedNodes the nodes with which this start bootstraps it by {@code
     *     bootstrap-expect}; otherwise 0
     */
    public record Cluster(String id, boolean founds, int expectedNodes) {}

    /** For the start of one broker; gossip is running if there are peers. */
    public ClusterDiscovery(
            NodeConfig config,
            DataDirectory directory,
            ClusterMembers clusterMembers,
            Readiness readiness,
            RandomGenerator random) {
        this.config = config;
        this.directory = directory;
        this.clusterMembers = clusterMembers;
        this.readiness = readiness;
        this.random = random;
    }

    /**
     * The cluster of this node.
     *
     * @throws IOException when the node may not join it; the message says what to do
     */
    public Cluster find() throws IOException, InterruptedException {
        Optional<DirectoryIdentity> identity = directory.identity();
        if (identity.isPresent()) {
            if (config.bootstrap()) {
                LOG.warn(
                        "--bootstrap is ignored: {} already belongs to cluster {}",
                        directory.root(),
                        identity.get().clusterId());
            }
            refuseRivals();
            return new Cluster(identity.get().clusterId(), false, 0);
        }
        if (config.peers().isEmpty()) {
            return new Cluster(ClusterIds.next(random), true, 0);
        }
        Cluster cluster =
                config.bootstrap() || config.bootstrapExpect() > 0
                        ? joinOrBootstrap()
                        : new Cluster(learn(), false, 0);
        if (!cluster.founds()) {
            refuseRivals();
        }
        return cluster;
    }

    private Cluster joinOrBootstrap() throws IOException, InterruptedException {
        if (config.bootstrap() && config.bootstrapExpect() > 0) {
            LOG.warn("bootstrap is ignored because bootstrap-expect is set");
        }
        String state = MemberState.JOINING;
        int confirmed = 0;
        long loggedNanos = System.nanoTime();
        while (true) {
            switch (nextStep()) {
                case Step.Join(String clusterId) -> {
                    return new Cluster(clusterId, false, confirmed);
                }
                case Step.Bootstrap() -> {
                    return new Cluster(ClusterIds.next(random), true, config.bootstrapExpect());
                }
                case Step.Reject(String reason) -> throw new ConfigRefusedException(reason);
                case Step.Wait(String next, String reason) -> {
                    if (!next.equals(state)) {
                        state = next;
                        clusterMembers.say(state);
                    }
                    if (BootstrapRule.isConfirmation(state)) {
                        confirmed = config.bootstrapExpect();
                    }
                    String waiting = "waiting to join a cluster: " + reason;
                    readiness.become(Readiness.Phase.STARTING, waiting);
                    if (System.nanoTime() - loggedNanos
                            > TimeUnit.MILLISECONDS.toNanos(SAY_EVERY_MS)) {
                        loggedNanos = System.nanoTime();
                        LOG.info("{}", waiting);
                    }
                }
            }
            if (!clusterMembers.rivals().isEmpty()) {
                refuseRivals();
            }
            TimeUnit.MILLISECONDS.sleep(DECIDE_EVERY_MS);
        }
    }

    private Step nextStep() {
        List<PeerContact> peers = clusterMembers.peers();
        List<Member> members = clusterMembers.members();
        if (config.bootstrapExpect() == 0) {
            return BootstrapRule.ofFirstNode(members, peers);
        }
        Member self =
                members.stream()
                        .filter(member -> member.nodeId().equals(config.nodeId()))
                        .findAny()
                        .orElseThrow();
        return BootstrapRule.ofExpected(config.bootstrapExpect(), self, members, peers);
    }

    private String learn() throws IOException, InterruptedException {
        String waiting = "waiting to join a cluster through the peers " + config.peers();
        readiness.become(Readiness.Phase.STARTING, waiting);
        while (knownCluster().isEmpty()) {
            // A peer with this node's ID is not listed as a member, so its cluster stays unknown.
            if (!clusterMembers.rivals().isEmpty()) {
                refuseRivals();
            }
            if (!clusterMembers.await(
                    () -> knownCluster().isPresent() || !clusterMembers.rivals().isEmpty(),
                    SAY_EVERY_MS)) {
                LOG.info("{}: no peer has responded, or none belongs to a cluster yet", waiting);
            }
        }
        return knownCluster().orElseThrow().clusterId();
    }

    private Optional<Member> knownCluster() {
        return clusterMembers.members().stream()
                .filter(member -> !member.clusterId().isEmpty())
                .findFirst();
    }

    /** A process killed a moment ago is still listed until it is found to have failed. */
    private void refuseRivals() throws IOException, InterruptedException {
        if (!config.peers().isEmpty()) {
            // Rivals are visible only after a peer has answered.
            clusterMembers.await(clusterMembers::joined, FIRST_RESPONSE_MS);
        }
        long patienceMs = Membership.FAILURE_DETECTION_MS + FIRST_RESPONSE_MS;
        if (!clusterMembers.await(() -> clusterMembers.rivals().isEmpty(), patienceMs)) {
            List<Member> rivals = clusterMembers.rivals();
            if (!rivals.isEmpty()) {
                throw new IOException(
                        "node id '%s' is already used by a running process with another data directory at %s: stop that process, or use another --node-id"
                                .formatted(config.nodeId(), rivals.getFirst().gossipAddress()));
            }
        }
    }
}
