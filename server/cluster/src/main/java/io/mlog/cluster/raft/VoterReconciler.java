package io.mlog.cluster.raft;

import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.core.metadata.quorum.VoterPlan;
import io.mlog.core.metadata.quorum.VoterPreferences;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@link VoterPlan} while this node leads: one step at a time, each decided anew on
 * what the last one left. Looks when it is woken, when this node begins to lead, and every second
 * while it does. Owned by its one thread.
 */
public final class VoterReconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);

    private static final int LOOK_MS = 1000;
    private static final int STEP_MS = 40_000;
    private static final long LEFT_ALONE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MetadataQuorum quorum;
    private final Supplier<Set<PeerId>> belonging;
    private final Supplier<Map<PeerId, HostPort>> present;
    private final Supplier<VoterPreferences> preferences;
    private final Semaphore due = new Semaphore(0);

    /** When each peer that could not be added may be tried again. */
    private final Map<PeerId, Long> retryNanos = new HashMap<>();

    private final Thread thread;

    private VoterReconciler(
            MetadataQuorum quorum,
            Supplier<Set<PeerId>> belonging,
            Supplier<Map<PeerId, HostPort>> present,
            Supplier<VoterPreferences> preferences) {
        this.quorum = quorum;
        this.belonging = belonging;
        this.present = present;
        this.preferences = preferences;
        thread = Thread.ofPlatform().daemon().name("voter-keeper").unstarted(this::keep);
    }

    /**
     * Starts.
     *
     * @param belonging the peers that the metadata knows as the cluster's, one for each node
     * @param present the peers whose processes are there, with their Raft addresses
     */
    public static VoterReconciler start(
            MetadataQuorum quorum,
            Supplier<Set<PeerId>> belonging,
            Supplier<Map<PeerId, HostPort>> present,
            Supplier<VoterPreferences> preferences) {
        VoterReconciler keeper = new VoterReconciler(quorum, belonging, present, preferences);
        keeper.thread.start();
        quorum.listen(keeper::leadershipChanged);
        return keeper;
    }

    /** Something changed that may call for a step: a broker, a member, the metadata. */
    public void wake() {
        if (due.availablePermits() == 0) {
            due.release();
        }
    }

    /** Stops; a change that is under way may still happen. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void leadershipChanged(QuorumLeadership leadership) {
        if (leadership.leading()) {
            wake();
        }
    }

    private void keep() {
        try {
            while (true) {
                due.tryAcquire(LOOK_MS, TimeUnit.MILLISECONDS);
                due.drainPermits();
                stepAll();
            }
        } catch (InterruptedException e) {
            LOG.debug("closed");
        }
    }

    /** A failure of ours, or of who is asked, must not end the keeping. */
    private void stepAll() throws InterruptedException {
        try {
            while (quorum.quorumLeadership().leading() && step()) {
                LOG.debug("looking for the next step");
            }
        } catch (RuntimeException e) {
            LOG.error("metadata quorum: the next step could not be decided", e);
        }
    }

    /** Whether a step was made, so that there may be another one. */
    private boolean step() throws InterruptedException {
        QuorumView view = quorum.view();
        Set<PeerId> registered = belonging.get();
        Optional<VoterPlan.Step> next =
                VoterPlan.next(view, registered, addable(view, registered), preferences.get());
        if (next.isEmpty()) {
            return false;
        }
        VoterPlan.Step step = next.get();
        LOG.info("metadata quorum: {}, because {}", step.action(), step.why());
        try {
            switch (step) {
                case VoterPlan.Step.Change(QuorumChange change, String why) ->
                        quorum.change(view, change).get(STEP_MS, TimeUnit.MILLISECONDS);
                case VoterPlan.Step.HandOver(PeerId to, String why) ->
                        quorum.transferLeadership(to).get(STEP_MS, TimeUnit.MILLISECONDS);
            }
            return true;
        } catch (ExecutionException | TimeoutException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            LOG.warn(
                    "metadata quorum: {} failed and will be retried: {}",
                    step.action(),
                    cause.getMessage());
            leaveAlone(step);
            return false;
        }
    }

    /** A failed addition of several peers does not show which one is at fault. */
    private void leaveAlone(VoterPlan.Step step) {
        if (step instanceof VoterPlan.Step.Change(QuorumChange.AddListeners(var peers), _)) {
            long dueNanos = System.nanoTime() + (peers.size() == 1 ? LEFT_ALONE_NANOS : 0);
            peers.keySet().forEach(peer -> retryNanos.put(peer, dueNanos));
        }
    }

    /** After a failure, peers are added last and one at a time, so that none blocks the others. */
    private Map<PeerId, HostPort> addable(QuorumView view, Set<PeerId> registered) {
        Map<PeerId, HostPort> waiting = new HashMap<>(present.get());
        waiting.keySet().retainAll(registered);
        view.members().forEach(member -> waiting.remove(member.id()));
        retryNanos.keySet().retainAll(waiting.keySet());
        if (waiting.size() > retryNanos.size()) {
            waiting.keySet().removeAll(retryNanos.keySet());
        } else {
            long now = System.nanoTime();
            waiting.keySet()
                    .retainAll(
                            retryNanos.entrySet().stream()
                                    .filter(peer -> now - peer.getValue() >= 0)
                                    .sorted(Map.Entry.comparingByValue())
                                    .limit(1)
                                    .map(Map.Entry::getKey)
                                    .toList());
        }
        return waiting;
    }
}
