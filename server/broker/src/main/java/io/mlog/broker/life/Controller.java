package io.mlog.broker.life;

import io.mlog.core.controller.BrokerWatch;
import io.mlog.core.controller.FenceHistory;
import io.mlog.core.controller.PingWait;
import io.mlog.core.controller.SilenceWatch;
import io.mlog.core.controller.WatchStep;
import io.mlog.core.controller.WatchTimes;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.Pings;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.model.PeerId;
import io.mlog.services.runtime.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of the node that leads the metadata: it watches the other brokers, fences dead ones, and
 * runs {@link Upkeep}. Does nothing on other nodes.
 *
 * <p>All mutable state belongs to the timer's thread, to which events are passed. {@link
 * BrokerWatch} and {@link SilenceWatch} decide which brokers to fence, and the metadata machine
 * decides the consequences.
 */
public final class Controller implements QuorumListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

    private static final long LOOK_MS = 100;
    private static final long IDLE_LOOK_MS = 1000;

    private final MetadataLog log;
    private final Function<MetadataImage, Optional<MetadataCommand>> upgradeStep;
    private final MetadataQuorum quorum;
    private final Probe probe;
    private final WatchTimes times;
    private final int ownTopicReplicas;
    private final String schemasTopic;
    private final LongSupplier monotonicMs;
    private final Timer timer;
    private final FenceHistory history = new FenceHistory();
    private final SilenceWatch silence;

    /** Set while this node leads. */
    private @Nullable BrokerWatch watch;

    private @Nullable Upkeep upkeep;
    private long term;
    private long lastRunMs;
    private boolean looking;
    private volatile Map<Integer, BrokerImage> publishedBrokers = Map.of();
    private volatile boolean closed;

    /**
     * A controller that waits for leadership; register it with {@link MetadataQuorum#listen}.
     *
     * @param ownTopicReplicas wanted replicas of partitions of the brokers' internal topics
     * @param upgradeStep see {@link UpgradeHold#nextStep}
     * @param monotonicMs a clock in ms that only rises
     * @param timer runs the controller's tasks, one at a time: its thread
     */
    public Controller(
            MetadataLog log,
            MetadataQuorum quorum,
            Probe probe,
            WatchTimes times,
            int ownTopicReplicas,
            String schemasTopic,
            Function<MetadataImage, Optional<MetadataCommand>> upgradeStep,
            LongSupplier monotonicMs,
            Timer timer) {
        this.log = log;
        this.upgradeStep = upgradeStep;
        this.quorum = quorum;
        this.probe = probe;
        this.times = times;
        this.ownTopicReplicas = ownTopicReplicas;
        this.schemasTopic = schemasTopic;
        this.monotonicMs = monotonicMs;
        this.timer = timer;
        this.silence = new SilenceWatch(times, quorum.self().nodeId(), history);
    }

    /** Takes each metadata image, whether or not this node leads. */
    public void published(MetadataImage image) {
        Map<Integer, BrokerImage> brokers = image.brokers();
        if (!brokers.equals(publishedBrokers)) {
            publishedBrokers = brokers;
            execute(() -> history.update(image.appliedIndex(), brokers, nowMs()));
        }
    }

    @Override
    public void leadershipChanged(QuorumLeadership leadership) {
        execute(() -> lead(leadership));
    }

    @Override
    public void connectionLost(PeerId peer) {
        execute(() -> brokerOf(peer).ifPresent(broker -> hintNow(broker.id())));
    }

    /** A hint that the broker is gone. Any thread. */
    public void hint(int brokerId) {
        execute(() -> hintNow(brokerId));
    }

    /** Gossip suspects that the node is gone. Any thread. */
    public void nodeSuspected(String nodeId) {
        execute(() -> log.image().broker(nodeId).ifPresent(broker -> hintNow(broker.id())));
    }

    private void lead(QuorumLeadership leadership) {
        if (!leadership.leading()) {
            watch = null;
            upkeep = null;
            return;
        }
        if (watch != null && term == leadership.term()) {
            return;
        }
        term = leadership.term();
        watch = new BrokerWatch(times);
        silence.interrupt();
        upkeep =
                new Upkeep(
                        log,
                        times.electionWaitMs(),
                        ownTopicReplicas,
                        schemasTopic,
                        upgradeStep,
                        this::execute,
                        nowMs());
        LOG.info("this broker is the controller in term {}", term);
        if (!looking) {
            looking = true;
            look();
        }
    }

    /**
     * One round: takes the unfenced brokers and their last contacts, and runs due steps. Repeats
     * itself while this node leads.
     */
    private void look() {
        BrokerWatch current = watch;
        Upkeep present = upkeep;
        if (current == null || present == null) {
            looking = false;
            return;
        }
        long now = nowMs();
        MetadataImage image = log.image();
        Map<Integer, Long> unfenced = unfencedOthers(image);
        carryOut(current.unfenced(unfenced, now));
        if (!unfenced.isEmpty()) {
            List<SilenceWatch.Contact> contacts = contacts(image);
            contacts.forEach(each -> current.contact(each.broker().id(), now - each.silentMs()));
            carryOut(silence.look(image, contacts, nowMs()));
        }
        carryOut(current.tick(now));
        present.look(image, now);
        long waitMs = Math.clamp(current.nextDeadlineMs() - now, 1, LOOK_MS);
        schedule(this::look, unfenced.isEmpty() ? IDLE_LOOK_MS : waitMs);
    }

    /** The time. A gap in the rounds of {@link #look} shows that this process was paused. */
    private long nowMs() {
        long now = monotonicMs.getAsLong();
        long lateMs = now - lastRunMs - LOOK_MS;
        lastRunMs = now;
        if (watch != null && lateMs >= PingWait.PAUSE_MS) {
            watch.paused(lateMs, now);
            silence.interrupt();
        }
        return now;
    }

    private List<SilenceWatch.Contact> contacts(MetadataImage image) {
        Map<PeerId, Long> silentMs = new HashMap<>();
        for (QuorumMember member : quorum.view().members()) {
            member.silentMs().ifPresent(silent -> silentMs.put(member.id(), silent));
        }
        List<SilenceWatch.Contact> contacts = new ArrayList<>();
        for (BrokerImage broker : image.brokers().values()) {
            PeerId peer = peerOf(broker);
            Long silent = silentMs.get(peer);
            if (silent != null && !broker.fenced() && !peer.equals(quorum.self())) {
                contacts.add(
                        new SilenceWatch.Contact(
                                broker, silent, quorum.pings().announcedPauseMs(peer)));
            }
        }
        return contacts;
    }

    private static PeerId peerOf(BrokerImage broker) {
        return new PeerId(broker.nodeId(), broker.directoryId());
    }

    private Map<Integer, Long> unfencedOthers(MetadataImage image) {
        Map<Integer, Long> unfenced = new HashMap<>();
        for (BrokerImage broker : image.brokers().values()) {
            if (!broker.fenced() && !broker.nodeId().equals(quorum.self().nodeId())) {
                unfenced.put(broker.id(), broker.bootEpoch());
            }
        }
        return unfenced;
    }

    private Optional<BrokerImage> brokerOf(PeerId peer) {
        return log.image()
                .broker(peer.nodeId())
                .filter(broker -> broker.directoryId().equals(peer.directoryId()));
    }

    private void hintNow(int brokerId) {
        BrokerWatch current = watch;
        if (current != null) {
            carryOut(current.hint(brokerId, nowMs()));
        }
    }

    private void carryOut(List<WatchStep> steps) {
        for (WatchStep step : steps) {
            switch (step) {
                case WatchStep.Probe wanted -> probe(wanted);
                case WatchStep.Ping wanted -> ping(wanted);
                case WatchStep.Spare spared ->
                        LOG.warn(
                                "broker {} is not responding, but no other replica can lead {}: waiting for its session of {} ms to expire",
                                spared.brokerId(),
                                spared.partition(),
                                times.sessionMs());
                case WatchStep.Fence wanted -> fence(wanted);
            }
        }
    }

    private void ping(WatchStep.Ping wanted) {
        quorum.pings()
                .ping(
                        peerOf(wanted.witness()),
                        peerOf(wanted.suspect()),
                        wanted.timeoutMs(),
                        result -> execute(() -> pinged(wanted, result)));
    }

    private void pinged(WatchStep.Ping wanted, Pings.Result result) {
        LOG.debug(
                "ping of broker {} by broker {}: {}",
                wanted.suspect().id(),
                wanted.witness().id(),
                result);
        silence.reported(wanted.witness(), result);
        if (watch != null) {
            MetadataImage image = log.image();
            carryOut(silence.look(image, contacts(image), nowMs()));
        }
    }

    private void probe(WatchStep.Probe wanted) {
        BrokerImage broker = log.image().brokers().get(wanted.brokerId());
        if (broker == null) {
            return; // the next round removes it from the watch
        }
        probe.connect(broker.rpcAddress(), refused -> execute(() -> probed(wanted, refused)));
    }

    private void probed(WatchStep.Probe wanted, boolean refused) {
        BrokerWatch current = watch;
        if (current == null) {
            return;
        }
        long now = nowMs();
        carryOut(current.probed(wanted.brokerId(), wanted.bootEpoch(), refused, now));
        long next = current.nextDeadlineMs();
        if (next - now < LOOK_MS) {
            schedule(this::tick, Math.max(1, next - now));
        }
    }

    private void tick() {
        BrokerWatch current = watch;
        if (current != null) {
            carryOut(current.tick(nowMs()));
        }
    }

    private void fence(WatchStep.Fence wanted) {
        LOG.warn(
                "broker {} is fenced: {}; electing new leaders for its partitions",
                wanted.brokerId(),
                wanted.reason());
        log.submit(new MetadataCommand.FenceBroker(wanted.brokerId(), wanted.bootEpoch()))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "broker {} is not fenced yet: {}",
                                wanted.brokerId(),
                                failure.toString());
                    } else if (result instanceof CommandResult.Refused refused) {
                        LOG.info(
                                "broker {} was not fenced: {}",
                                wanted.brokerId(),
                                refused.message());
                    } else {
                        execute(this::acquaint);
                    }
                });
    }

    /** Takes the unfenced brokers at once, so that a fenced broker is not watched any longer. */
    private void acquaint() {
        BrokerWatch current = watch;
        if (current != null) {
            carryOut(current.unfenced(unfencedOthers(log.image()), nowMs()));
        }
    }

    private void execute(Runnable task) {
        schedule(task, 0);
    }

    private void schedule(Runnable task, long delayMs) {
        timer.after(
                delayMs,
                () -> {
                    if (!closed) {
                        task.run();
                    }
                });
    }

    /** Ends all work. */
    @Override
    public void close() {
        closed = true;
    }
}
