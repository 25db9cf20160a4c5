package io.mlog.broker;

import io.mlog.broker.life.BrokerSession;
import io.mlog.broker.life.ControlledShutdown;
import io.mlog.broker.life.Controller;
import io.mlog.broker.life.SocketProbe;
import io.mlog.broker.life.UpgradeHold;
import io.mlog.cluster.raft.VoterReconciler;
import io.mlog.core.controller.WatchTimes;
import io.mlog.core.membership.MemberState;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.metadata.balance.BalanceMode;
import io.mlog.core.metadata.balance.BalancePolicy;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.VoterPreferences;
import io.mlog.features.FencingRecordService;
import io.mlog.model.PeerId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Timer;
import io.mlog.services.runtime.Workers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of an admitted broker in its cluster: its session keeps it in service, its controller
 * watches the other brokers while it leads the metadata, and it leaves cleanly. Started and ended
 * by {@link BrokerStart}.
 */
final class ClusterParticipation implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterParticipation.class);
    private static final long HAND_OVER_MS = 5000;

    private final BrokerRegistration registration;
    private final Controller controller;
    private final VoterReconciler voters;
    private final Runnable whenLeft;
    private final AtomicBoolean left = new AtomicBoolean();

    private ClusterParticipation(
            BrokerRegistration registration,
            Controller controller,
            VoterReconciler voters,
            Runnable whenLeft) {
        this.registration = registration;
        this.controller = controller;
        this.voters = voters;
        this.whenLeft = whenLeft;
    }

    /**
     * Starts the controller, which watches the cluster whenever this node leads the metadata.
     *
     * @param electionWaitMs see {@link WatchTimes#electionWaitMs}
     * @param ownTopicReplicas wanted replicas of partitions of the brokers' internal topics
     * @param whenLeft called once when this node was removed from the cluster: the process is to
     *     end
     */
    static ClusterParticipation begin(
            BrokerRegistration registration,
            long electionWaitMs,
            int ownTopicReplicas,
            String schemasTopic,
            UpgradeHold hold,
            Supplier<BalancePolicy> balance,
            Workers workers,
            Runnable whenLeft,
            CloseStack closing) {
        Controller controller =
                closing.begun(
                        new Controller(
                                registration.log(),
                                registration.quorum(),
                                new SocketProbe(),
                                WatchTimes.DEFAULTS.withElectionWait(electionWaitMs),
                                ownTopicReplicas,
                                schemasTopic,
                                hold::nextStep,
                                ClusterParticipation::monotonicMs,
                                closing.begun(workers.timer("mlog-controller"))));
        VoterReconciler voters =
                closing.begun(
                        VoterReconciler.start(
                                registration.quorum(),
                                () -> belonging(registration.log().image()),
                                registration.clusterMembers()::raftPeers,
                                () -> preferences(registration.log().image(), balance.get())));
        ClusterParticipation life =
                new ClusterParticipation(registration, controller, voters, whenLeft);
        registration.quorum().listen(controller);
        registration.quorum().listen(new Removal(life::left));
        registration.clusterMembers().follow(life::heard);
        // Until the features follow the images: a bootstrap waits for the quorum before that.
        registration.images().follow(life::published);
        return life;
    }

    /** Called when this node was removed from the quorum. */
    private record Removal(Runnable left) implements QuorumListener {
        @Override
        public void leadershipChanged(QuorumLeadership leadership) {}

        @Override
        public void removed() {
            left.run();
        }
    }

    private void left() {
        if (left.compareAndSet(false, true)) {
            LOG.info(
                    "node {} was decommissioned from cluster {}: the process is exiting, and its data directory cannot be used again",
                    registration.quorum().self().nodeId(),
                    registration.log().image().clusterId());
            whenLeft.run();
        }
    }

    private void heard(MembershipEvent event) {
        if (event instanceof MembershipEvent.Failed || event instanceof MembershipEvent.Suspected) {
            controller.nodeSuspected(event.member().nodeId());
        }
        voters.wake();
    }

    /** The metadata has changed, and maybe the nodes that belong to the cluster. */
    @Override
    public void published(MetadataImage image) {
        controller.published(image);
        voters.wake();
    }

    /** A connection to the broker was refused or broke. Any thread. */
    void hint(int brokerId) {
        controller.hint(brokerId);
    }

    /**
     * Brings this broker into service; completes with the metadata index from which on it is in
     * service.
     */
    CompletableFuture<Long> enterService(
            List<TopicIdPartition> suspects,
            FencingRecordService records,
            Timer timer,
            Consumer<Throwable> fatal,
            CloseStack closing) {
        BrokerSession session =
                closing.begun(
                        new BrokerSession(
                                registration.identity(),
                                suspects,
                                registration.log(),
                                registration.quorum(),
                                records,
                                timer,
                                WatchTimes.DEFAULTS.sessionMs(),
                                fatal,
                                this::left));
        registration.clusterMembers().say(MemberState.SERVING);
        return session.begin();
    }

    /**
     * Hands leaderships over to other brokers, as far as they can take them; blocks for seconds at
     * most.
     */
    void depart() {
        if (left.get()) {
            registration.clusterMembers().sayGoodbye(MemberState.LEAVING);
            return;
        }
        new ControlledShutdown(
                        registration.identity(),
                        registration.log(),
                        registration.quorum(),
                        ClusterParticipation::monotonicMs)
                .handOver(HAND_OVER_MS);
        registration.clusterMembers().sayGoodbye(MemberState.RESTARTING);
    }

    private static Set<PeerId> belonging(MetadataImage image) {
        Set<PeerId> peers = new HashSet<>();
        for (BrokerImage broker : image.brokers().values()) {
            if (!broker.lost()) {
                peers.add(new PeerId(broker.nodeId(), broker.directoryId()));
            }
        }
        return peers;
    }

    private static VoterPreferences preferences(MetadataImage image, BalancePolicy policy) {
        Map<String, String> racks = new HashMap<>();
        for (BrokerImage broker : image.brokers().values()) {
            if (broker.rack() != null) {
                racks.put(broker.nodeId(), broker.rack());
            }
        }
        boolean swaps = policy.mode().in(image) == BalanceMode.ON;
        return new VoterPreferences(racks, swaps, policy.offlineMs());
    }

    private static long monotonicMs() {
        return System.nanoTime() / 1_000_000;
    }
}
