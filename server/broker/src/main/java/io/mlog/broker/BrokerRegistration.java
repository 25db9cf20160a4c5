package io.mlog.broker;

import io.mlog.broker.disk.MetadataFindings;
import io.mlog.broker.http.Readiness;
import io.mlog.broker.life.BrokerSession;
import io.mlog.broker.life.ClusterDiscovery;
import io.mlog.broker.life.ClusterIds;
import io.mlog.broker.life.ClusterMembers;
import io.mlog.broker.life.ClusterServices;
import io.mlog.broker.life.ClusterServices.OpenMetadata;
import io.mlog.broker.life.ClusterServices.QuorumNode;
import io.mlog.broker.life.MinimumVersion;
import io.mlog.broker.life.OldCopyCheck;
import io.mlog.broker.life.RemovalCheck;
import io.mlog.broker.life.UpgradeHold;
import io.mlog.cluster.raft.files.BootstrapMark;
import io.mlog.config.BrokerConfig;
import io.mlog.config.Exposure;
import io.mlog.config.NodeConfig;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.VoterPlan;
import io.mlog.features.client.BrokerClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import io.mlog.services.runtime.Retry;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.DirectoryIdentity;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits a node to its cluster: gossip, identity of the directory, metadata log, registration.
 *
 * @param identity this boot of the broker, as the cluster knows it
 * @param index of the registration: the broker acts on images from there on
 * @param founded whether this start founded the cluster
 * @param expectedNodes see {@link #awaitExpectedNodes}
 */
record BrokerRegistration(
        MetadataLog log,
        MetadataQuorum quorum,
        ClusterMembers clusterMembers,
        ImageRelay images,
        BrokerSession.Identity identity,
        long index,
        boolean founded,
        int expectedNodes) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistration.class);
    private static final long SAY_EVERY_MS = 10_000;
    private static final Retry RETRY = Retry.every(100);
    private static final long LOOK_AROUND_MS = 1000;

    /**
     * The resources that a start needs.
     *
     * @param node the configured values, or those with which the broker rejoins its cluster
     * @param outdated whether the stored metadata is below the minimum version
     */
    record Start(
            BrokerConfig config,
            NodeConfig node,
            DataDirectory directory,
            MinimumVersion minimum,
            boolean outdated,
            ClusterServices services,
            BrokerClient client,
            BrokerPorts ports,
            long memoryBudgetBytes,
            RandomGenerator random,
            Readiness readiness,
            Consumer<Throwable> fatal) {
        private HostPort advertised(HostPort bound) {
            return new HostPort(node.advertisedHost().orElse(bound.host()), bound.port());
        }

        HostPort rpcAddress() {
            return advertised(
                    new HostPort(config.network().clientAddress().host(), ports.clientPort()));
        }

        HostPort raftAddress() {
            return advertised(services.raftAddress());
        }

        private Member self() {
            return new Member(
                    node.nodeId(),
                    directory.brokerEpoch(),
                    directory.identity().map(identity -> identity.clusterId()).orElse(""),
                    directory.directoryId(),
                    advertised(services.gossipAddress()),
                    raftAddress(),
                    rpcAddress(),
                    Version.VERSION,
                    MemberState.JOINING);
        }

        PeerId peer() {
            return new PeerId(node.nodeId(), directory.directoryId());
        }
    }

    /**
     * Blocks until this boot is registered. A node that joins or returns waits as long as the
     * cluster has no majority; {@code /ready} says what it waits for.
     */
    static BrokerRegistration of(Start start, CloseStack closing)
            throws IOException, InterruptedException {
        refuseAnotherNodesDirectory(start);
        start.directory().identity().ifPresent(known -> applyDefaultsOf(start, known.clusterId()));
        ClusterMembers clusterMembers = closing.begun(new ClusterMembers());
        ClusterMembers.Start gossip =
                listener ->
                        start.services().startGossip(start.self(), start.node().peers(), listener);
        boolean alone = start.node().peers().isEmpty();
        boolean returns = start.directory().identity().isPresent();
        if (!alone) {
            clusterMembers.begin(gossip);
        } else if (returns) {
            // The cluster may have other nodes, which look for this one: gossip tells their present
            // addresses.
            clusterMembers.beginLater(gossip);
        }
        ClusterDiscovery.Cluster cluster =
                new ClusterDiscovery(
                                start.node(),
                                start.directory(),
                                clusterMembers,
                                start.readiness(),
                                start.random())
                        .find();
        if (!returns || start.outdated()) {
            start.minimum().checkPeers(MetadataImage.EMPTY, clusterMembers.members());
        }
        if (!returns) {
            applyDefaultsOf(start, cluster.id());
        }
        Optional<BootstrapMark> mark =
                start.services()
                        .bootstrapMark(start.directory().root().resolve("raft"), cluster.id());
        if (mark.isPresent() && mark.get().isSet()) {
            LOG.info("continuing the interrupted bootstrap of cluster {}", cluster.id());
            cluster =
                    new ClusterDiscovery.Cluster(
                            cluster.id(), true, start.node().bootstrapExpect());
        }
        QuorumNode quorumNode = quorumNode(start, cluster, returns, clusterMembers);
        if (quorumNode.founds()) {
            if (mark.isPresent() && !alone) {
                mark.get().set();
            }
            // Before the log is opened: its Raft group is named after the cluster.
            start.directory().claim(cluster.id(), start.node().nodeId());
        }
        ImageRelay images = new ImageRelay();
        OpenMetadata metadata = start.services().openMetadata(quorumNode, images, start.fatal());
        closing.begun(metadata.log());
        if (cluster.expectedNodes() == 0 || !cluster.founds()) {
            clusterMembers.belongTo(cluster.id());
        }
        BrokerRegistration registration =
                register(
                        start,
                        quorumNode,
                        returns,
                        metadata,
                        clusterMembers,
                        images,
                        cluster.expectedNodes());
        if (cluster.expectedNodes() > 0 && cluster.founds()) {
            // No other node can bootstrap meanwhile, and none joins before the cluster exists.
            clusterMembers.belongTo(cluster.id());
        }
        if (mark.isPresent()) {
            mark.get().clear();
        }
        start.directory().claim(cluster.id(), start.node().nodeId());
        if (alone && !returns) {
            clusterMembers.beginLater(gossip);
        }
        return registration;
    }

    /**
     * After a bootstrap by {@code bootstrap-expect}, blocks until the expected nodes are registered
     * and the voters are promoted: until then the only copy of the metadata that counts is on the
     * first node's disk. Returns at once after any other start.
     */
    void awaitExpectedNodes(Readiness readiness) throws InterruptedException {
        int voters = Math.min(VoterPlan.MOST_VOTERS, expectedNodes - 1 + expectedNodes % 2);
        while (expectedNodes > 1
                && (log.image().brokers().size() < expectedNodes
                        || !quorum.view().stable()
                        || quorum.view().voters().size() < voters)) {
            readiness.become(
                    Readiness.Phase.STARTING,
                    "waiting for the %d nodes of bootstrap-expect to join the metadata quorum"
                            .formatted(expectedNodes));
            TimeUnit.MILLISECONDS.sleep(RETRY.delayMs(1));
        }
    }

    /** A cluster keeps the defaults of the release that bootstrapped it. */
    private static void applyDefaultsOf(Start start, String clusterId) {
        Exposure exposure = Exposure.of(start.config());
        if (ClusterIds.isSecureByDefault(clusterId)) {
            exposure.requireSecureOrMeant();
        }
        exposure.warning().ifPresent(LOG::warn);
        start.ports().belongTo(clusterId);
    }

    /** Called before other nodes see this process under the wrong name. */
    private static void refuseAnotherNodesDirectory(Start start) throws IOException {
        String configured = start.node().nodeId();
        String owner =
                start.directory().identity().map(DirectoryIdentity::nodeId).orElse(configured);
        if (!owner.equals(configured)) {
            throw new IOException(
                    "%s belongs to node %s, and this broker is configured as %s: start it with the --data-dir of %s, or with --node-id %s"
                            .formatted(
                                    start.directory().root(),
                                    owner,
                                    configured,
                                    configured,
                                    owner));
        }
    }

    private static QuorumNode quorumNode(
            Start start,
            ClusterDiscovery.Cluster cluster,
            boolean returns,
            ClusterMembers clusterMembers)
            throws IOException {
        // It crashed after claiming the directory and before creating the log. With peers, only the
        // bootstrap mark shows that.
        boolean foundsAgain = returns && (cluster.founds() || start.node().peers().isEmpty());
        QuorumNode quorumNode =
                new QuorumNode(
                        start.directory().root().resolve("raft"),
                        start.peer(),
                        cluster.id(),
                        start.raftAddress(),
                        cluster.founds() || foundsAgain,
                        clusterMembers::raftPeers);
        if (!start.services().hasMetadata(quorumNode)
                && ((returns && !foundsAgain) || start.directory().holdsPartitions())) {
            throw new IOException(
                    "%s belongs to cluster %s, but the metadata log in its raft directory is missing: restore that directory, or use an empty --data-dir to rejoin as a broker that lost its disk; nothing was changed"
                            .formatted(start.directory().root(), cluster.id()));
        }
        return quorumNode;
    }

    private static BrokerRegistration register(
            Start start,
            QuorumNode quorumNode,
            boolean returns,
            OpenMetadata metadata,
            ClusterMembers clusterMembers,
            ImageRelay images,
            int expectedNodes)
            throws IOException, InterruptedException {
        MetadataLog log = metadata.log();
        // A joining node has no log to catch up with before it is registered.
        if ((quorumNode.founds() || returns)
                && untilDone(start, metadata, catchUp(metadata), clusterMembers)) {
            if (!log.image().clusterId().isEmpty()) {
                start.minimum().check(log.image(), clusterMembers.members());
            }
            OldCopyCheck.run(log.image(), start.node().nodeId(), start.directory());
            // The registration of the last upgraded broker would otherwise raise the version.
            Optional<MetadataCommand> hold = UpgradeHold.toStore(log.image(), start.config());
            if (hold.isPresent()) {
                done(untilDone(start, metadata, () -> log.submit(hold.get()), clusterMembers));
            }
        }
        boolean founded = quorumNode.founds() && log.image().clusterId().isEmpty();
        if (founded) {
            MetadataCommand founding = new MetadataCommand.CreateCluster(quorumNode.clusterId());
            done(untilDone(start, metadata, () -> log.submit(founding), clusterMembers));
        }
        CommandResult registered =
                untilDone(start, metadata, () -> log.submit(registration(start)), clusterMembers);
        while (registered instanceof CommandResult.Refused refused
                && refused.code() == ErrorCode.NOT_READY) {
            // The first node has announced the cluster and has not yet created it.
            TimeUnit.MILLISECONDS.sleep(RETRY.delayMs(1));
            registered =
                    untilDone(
                            start, metadata, () -> log.submit(registration(start)), clusterMembers);
        }
        Optional<BrokerImage> self = registeredSelf(start, log);
        if (self.isEmpty()) {
            done(registered); // Throws the reason of the failure.
            throw new IllegalStateException(
                    "registration gave " + registered + " instead of a broker");
        }
        long index =
                registered instanceof CommandResult.Done done ? done.index() : log.appliedIndex();
        return new BrokerRegistration(
                log,
                metadata.quorum(),
                clusterMembers,
                images,
                new BrokerSession.Identity(self.get().id(), self.get().bootEpoch()),
                index,
                founded,
                expectedNodes);
    }

    /**
     * Catches up with the metadata log. When a node's log ends before entries that it had
     * confirmed, as on an older copy of its disk, the leader sends it nothing until there is a new
     * entry. So after a wait without success, or at once if it knows of the loss, the node itself
     * submits a command, one at a time.
     *
     * <p>The result is false for a replaced directory that the cluster still needs. Like a new
     * directory, it receives the log only after its registration.
     */
    private static Ask<Boolean> catchUp(OpenMetadata metadata) {
        MetadataLog log = metadata.log();
        AtomicBoolean asked = new AtomicBoolean(!metadata.quorum().abstaining().isEmpty());
        AtomicReference<CompletableFuture<?>> written =
                new AtomicReference<>(CompletableFuture.completedFuture(null));
        return () -> {
            if (asked.getAndSet(true) && written.get().isDone()) {
                // No broker has boot epoch 0, so the entry changes nothing.
                written.set(log.submit(new MetadataCommand.FenceBroker(0, 0)));
            }
            return log.barrier()
                    .thenApply(_ -> true)
                    .exceptionallyCompose(failure ->
                            MlogException.causeOf(failure) instanceof MlogException error
                                            && error.code() == ErrorCode.BROKER_ID_NOT_REGISTERED
                                    ? CompletableFuture.completedFuture(false)
                                    : CompletableFuture.failedFuture(failure));
        };
    }

    /** A registration with an unknown outcome may have been applied all the same. */
    private static Optional<BrokerImage> registeredSelf(Start start, MetadataLog log) {
        return log.image()
                .broker(start.node().nodeId())
                .filter(broker -> broker.bootEpoch() == start.directory().brokerEpoch())
                .filter(broker -> broker.directoryId().equals(start.directory().directoryId()));
    }

    private interface Ask<T> {
        CompletableFuture<T> again();
    }

    /**
     * Repeats the request until it is answered: a cluster without a majority may recover at any
     * time.
     */
    private static <T> T untilDone(
            Start start, OpenMetadata metadata, Ask<T> ask, ClusterMembers clusterMembers)
            throws IOException, InterruptedException {
        long toldNanos = System.nanoTime();
        CompletableFuture<T> answer = ask.again();
        while (true) {
            start.minimum().checkPeers(metadata.log().image(), clusterMembers.members());
            try {
                return answer.get(LOOK_AROUND_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                refuseWhenTakenOut(start, clusterMembers);
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof MlogException refusal) || !mayPass(refusal)) {
                    throw new IOException(
                            e.getCause() instanceof MlogException refusal
                                    ? refusal.code() + ": " + refusal.reason()
                                    : "startup failed: " + e.getCause(),
                            e);
                }
                String waiting =
                        "waiting for the cluster metadata: %s; known nodes: %s%s"
                                .formatted(
                                        refusal.reason(),
                                        clusterMembers.members().stream()
                                                .map(Member::nodeId)
                                                .toList(),
                                        MetadataFindings.abstentions(metadata.quorum())
                                                .map(why -> ". " + why)
                                                .orElse(""));
                start.readiness().become(Readiness.Phase.STARTING, waiting);
                refuseWhenTakenOut(start, clusterMembers);
                if (System.nanoTime() - toldNanos > TimeUnit.MILLISECONDS.toNanos(SAY_EVERY_MS)) {
                    toldNanos = System.nanoTime();
                    LOG.info("{}", waiting);
                }
                TimeUnit.MILLISECONDS.sleep(RETRY.delayMs(1));
                answer = ask.again();
            }
        }
    }

    /** Refuses to start a node that was removed: no leader would ever contact it. */
    private static void refuseWhenTakenOut(Start start, ClusterMembers clusterMembers)
            throws IOException, InterruptedException {
        Optional<DirectoryIdentity> returning = start.directory().identity();
        if (returning.isEmpty()) {
            return;
        }
        String nodeId = start.node().nodeId();
        String clusterId = returning.get().clusterId();
        Optional<String> told =
                new RemovalCheck(nodeId, clusterId, clusterMembers, start.client()).toldBy();
        if (told.isPresent()) {
            throw new IOException(
                    "node %s was decommissioned from cluster %s (reported by %s), so %s cannot be used again; use an empty --data-dir to join as a new node"
                            .formatted(nodeId, clusterId, told.get(), start.directory().root()));
        }
    }

    private static boolean mayPass(MlogException refusal) {
        return refusal.code() == ErrorCode.NOT_CONTROLLER
                || refusal.code() == ErrorCode.REQUEST_TIMED_OUT;
    }

    private static MetadataCommand registration(Start start) {
        return new MetadataCommand.RegisterBroker(
                start.node().nodeId(),
                start.directory().directoryId(),
                start.directory().brokerEpoch(),
                start.config().network().advertisedClientAddress().orElse(null),
                start.rpcAddress(),
                start.raftAddress(),
                start.node().rack().orElse(null),
                Version.VERSION,
                start.ports().registeredGossipPort(),
                start.memoryBudgetBytes());
    }

    private static CommandResult.Done done(CommandResult result) throws IOException {
        return switch (result) {
            case CommandResult.Done done -> done;
            case CommandResult.Refused refused ->
                    throw new IOException(refused.code() + ": " + refused.message());
        };
    }
}
