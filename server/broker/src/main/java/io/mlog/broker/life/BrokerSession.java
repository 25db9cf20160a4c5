package io.mlog.broker.life;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.replication.IsrMember;
import io.mlog.features.FencingRecordService;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.runtime.Timer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this boot of the broker in service: it requests the unfencing once the broker is ready, and
 * again whenever the controller has fenced the running broker. It also cuts the broker off when no
 * metadata has arrived for the length of a session, since other brokers may lead its partitions by
 * then.
 *
 * <p>Guarded by its monitor, under which nothing blocks; checks every half second.
 */
public final class BrokerSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSession.class);
    private static final long LOOK_MS = 500;

    /** A quorum member should not end before the others have removed it from the quorum. */
    private static final long RELEASE_MS = 10_000;

    private final Identity identity;
    private final MetadataLog log;
    private final MetadataQuorum quorum;
    private final FencingRecordService records;
    private final Timer timer;
    private final long sessionMs;
    private final Consumer<Throwable> fatal;
    private final Runnable forgotten;
    private final CompletableFuture<Long> unfenced = new CompletableFuture<>();
    private List<TopicIdPartition> suspects;
    private boolean asking;
    private boolean cutOff;
    private boolean ended;

    /** Whether the image of the last check had this broker; one check at a time. */
    private volatile boolean known;

    private Timer.@Nullable Cancellable next;

    /** A boot of a broker. */
    public record Identity(int brokerId, long bootEpoch) {
        /** The boot as a member of in-sync sets. */
        public IsrMember asIsrMember() {
            return new IsrMember(brokerId, bootEpoch);
        }
    }

    /**
     * A session that begins with {@link #begin}.
     *
     * @param suspects replicas with fewer records than they once had, see {@link
     *     MetadataCommand.UnfenceBroker}
     * @param sessionMs silence of the metadata after which this broker cuts itself off
     * @param fatal called when another process has replaced this broker
     * @param forgotten called when the metadata does not have this broker any more, and it was not
     *     removed from the quorum within {@value #RELEASE_MS} ms
     */
    public BrokerSession(
            Identity identity,
            List<TopicIdPartition> suspects,
            MetadataLog log,
            MetadataQuorum quorum,
            FencingRecordService records,
            Timer timer,
            long sessionMs,
            Consumer<Throwable> fatal,
            Runnable forgotten) {
        this.identity = identity;
        this.suspects = List.copyOf(suspects);
        this.log = log;
        this.quorum = quorum;
        this.records = records;
        this.timer = timer;
        this.sessionMs = sessionMs;
        this.fatal = fatal;
        this.forgotten = forgotten;
    }

    /**
     * Requests the unfencing; completes with the command's index once the command is applied here.
     */
    public CompletableFuture<Long> begin() {
        look();
        return unfenced.copy();
    }

    private void look() {
        synchronized (this) {
            if (ended) {
                return;
            }
            next = timer.after(LOOK_MS, this::look);
        }
        judgeSilence(quorum.silentMs());
        MetadataImage image = log.image();
        BrokerImage self = image.brokers().get(identity.brokerId());
        if (self == null) {
            unknown();
            return;
        }
        known = true;
        if (self.bootEpoch() > identity.bootEpoch()) {
            fatal.accept(
                    new IllegalStateException(
                            "another process has registered as node %s (its boot epoch is %d, this process has %d): each broker needs a unique node-id"
                                    .formatted(
                                            self.nodeId(),
                                            self.bootEpoch(),
                                            identity.bootEpoch())));
        } else if (self.fenced()) {
            askForService();
        } else if (self.bootEpoch() == identity.bootEpoch()) {
            inService(image.appliedIndex());
        }
    }

    /**
     * Before the first image with this broker, this node has not caught up with its own
     * registration.
     */
    private void unknown() {
        if (known) {
            known = false;
            LOG.info(
                    "broker {} was decommissioned; waiting to be removed from the metadata quorum",
                    identity.brokerId());
            timer.after(RELEASE_MS, forgotten);
        }
    }

    /** The image shows it too: the answer to an applied command may be lost. */
    private void inService(long index) {
        synchronized (this) {
            suspects = List.of();
        }
        unfenced.complete(index);
    }

    private void judgeSilence(long silentMs) {
        if (silentMs >= 2 * LOOK_MS) {
            // Voters would call an election. Observers send nothing else.
            quorum.callController();
        }
        boolean lost;
        synchronized (this) {
            lost = !cutOff && silentMs >= sessionMs;
            cutOff |= lost;
        }
        if (lost) {
            LOG.warn(
                    "this broker has had no contact with the controller for {} ms: writes are rejected until contact is restored",
                    silentMs);
            records.fence(
                    Cause.METADATA,
                    _ -> true,
                    "this broker has lost contact with the controller, so the leader may have changed: refresh the metadata from another broker");
        } else if (silentMs < sessionMs / 2) {
            rejoin();
        }
    }

    /** Writes again only after this node knows everything that was decided meanwhile. */
    private void rejoin() {
        synchronized (this) {
            if (!cutOff || asking) {
                return;
            }
            asking = true;
        }
        log.barrier()
                .whenComplete((index, failure) -> {
                    synchronized (this) {
                        asking = false;
                        if (failure != null) {
                            return; // the next check tries again
                        }
                        cutOff = false;
                    }
                    LOG.info(
                            "this broker is in contact with the controller again; metadata applied up to index {}",
                            index);
                    records.unfence(Cause.METADATA);
                });
    }

    private void askForService() {
        List<TopicIdPartition> toTell;
        synchronized (this) {
            if (asking || ended) {
                return;
            }
            asking = true;
            toTell = suspects;
        }
        log.submit(
                        new MetadataCommand.UnfenceBroker(
                                identity.brokerId(), identity.bootEpoch(), toTell))
                .whenComplete(this::answered);
    }

    private void answered(@Nullable CommandResult result, @Nullable Throwable failure) {
        synchronized (this) {
            asking = false;
        }
        switch (result) {
            case CommandResult.Done done -> {
                LOG.info("broker {} is in service", identity.brokerId());
                inService(done.index());
            }
            case CommandResult.Refused refused ->
                    LOG.warn(
                            "broker {} cannot be unfenced: {}",
                            identity.brokerId(),
                            refused.message());
            case null -> LOG.debug("broker {} is not in service yet", identity.brokerId(), failure);
        }
    }

    /** Ends the session: a fence from now on is final. */
    @Override
    public void close() {
        synchronized (this) {
            ended = true;
            if (next != null) {
                next.cancel();
            }
        }
        unfenced.cancel(false);
    }
}
