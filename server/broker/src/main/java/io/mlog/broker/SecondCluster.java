package io.mlog.broker;

import io.mlog.broker.http.Readiness;
import io.mlog.cluster.raft.rpc.OtherQuorum;
import io.mlog.core.membership.OtherCluster;
import io.mlog.features.FeatureContext;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.Rejoin;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lone broker from serving as a second cluster after it has lost its disk. The evidence is
 * a request from the {@link OtherQuorum}. The controller of that cluster repeats its request many
 * times a second, so the request normally arrives while this broker is still starting.
 *
 * <p>The broker rejects writes while such requests arrive. If it has bootstrapped its cluster in
 * this run, or has no topics, it also stores a {@link Rejoin} and restarts, as soon as gossip has
 * an address of the other cluster. A broker with an older cluster waits for an operator, because
 * either cluster can be the one that users want.
 *
 * <p>Any thread. The monitor guards the state.
 */
final class SecondCluster implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(SecondCluster.class);
    private static final long CHECK_MS = 100;

    /** Writes resume when the other cluster has been silent for this long. */
    private static final long SILENCE_MS = 60_000;

    private final FeatureContext broker;
    private final Timer timer;
    private final boolean bootstrapped;
    private final Supplier<Optional<OtherCluster>> gossip;
    private @Nullable OtherQuorum other;
    private long calledMs;
    private boolean rejoining;
    private @Nullable Runnable restart;

    /**
     * @param bootstrapped whether this run of the broker has bootstrapped its cluster
     * @param gossip the other cluster that gossip has last reported
     */
    SecondCluster(
            FeatureContext broker, boolean bootstrapped, Supplier<Optional<OtherCluster>> gossip) {
        this.broker = broker;
        this.timer = broker.timer();
        this.bootstrapped = bootstrapped;
        this.gossip = gossip;
    }

    /** Takes a request of another cluster for this broker's node ID. */
    synchronized void called(OtherQuorum quorum) {
        if (!isAlone()) {
            return;
        }
        if (other == null) {
            LOG.warn(
                    "rejecting writes, because another cluster lists this broker's node ID and address");
            broker.records()
                    .fence(
                            Cause.SECOND_CLUSTER,
                            _ -> true,
                            "this broker has lost its disk, or has the node ID and address of another cluster's broker; use another broker");
            timer.after(0, this::check);
        }
        other = quorum;
        calledMs = timer.nowMs();
    }

    /**
     * Blocks the start of a broker that is about to rejoin, so that no client sees its empty
     * cluster.
     *
     * @param whenRejoining called if the broker must restart later; does not block
     * @throws RejoinException if the broker must restart now
     */
    synchronized void awaitOwnCluster(Readiness readiness, Runnable whenRejoining)
            throws RejoinException, InterruptedException {
        while (mayAbandon() && other != null && !rejoining) {
            readiness.become(
                    Readiness.Phase.STARTING,
                    "waiting for gossip from the cluster that lists this broker; if none arrives, restart this broker with an empty data directory and a broker of that cluster in peer");
            wait();
        }
        if (rejoining) {
            throw new RejoinException();
        }
        restart = whenRejoining;
    }

    private synchronized void check() {
        OtherQuorum quorum = other;
        if (quorum == null || !isAlone() || timer.nowMs() - calledMs >= SILENCE_MS) {
            LOG.info("accepting writes again: the other cluster no longer contacts this broker");
            broker.records().unfence(Cause.SECOND_CLUSTER);
            other = null;
            notifyAll();
            return;
        }
        if (mayAbandon()) {
            gossip.get().filter(each -> quorum.belongsTo(each.clusterId())).ifPresent(this::rejoin);
        }
        if (!rejoining) {
            timer.after(CHECK_MS, this::check);
        }
    }

    private void rejoin(OtherCluster real) {
        String own = broker.log().image().clusterId();
        try {
            new Rejoin(own, real.sender())
                    .save(broker.directory().files(), broker.directory().root());
        } catch (IOException e) {
            LOG.debug("storing the decision to rejoin will be retried", e);
            return;
        }
        LOG.warn(
                "this broker has lost its disk: it abandons cluster {}, and restarts to join cluster {} through {}",
                own,
                real.clusterId(),
                real.sender());
        rejoining = true;
        notifyAll();
        if (restart != null) {
            restart.run();
        }
    }

    private boolean mayAbandon() {
        return bootstrapped || broker.log().image().topicsByName().isEmpty();
    }

    private boolean isAlone() {
        return broker.log().image().brokers().size() == 1;
    }
}
