package io.mlog.shares.feature;

import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.groups.embed.DeferredShareStorage;
import io.mlog.groups.embed.ShareStorage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.security.DeadLetterAccess;
import io.mlog.services.shares.ShareService;
import io.mlog.shares.delivery.MissedRecords;
import org.jspecify.annotations.Nullable;

/**
 * Share groups on this broker, which are started by their first request. Until then none of their
 * classes is loaded, and no thread runs. Any thread.
 */
public final class ShareGroups implements Feature, ShareService.Source {
    private final FeatureContext broker;
    private volatile @Nullable RunningShares running;
    private boolean serving; // guarded by this

    public ShareGroups(FeatureContext broker) {
        this.broker = broker;
    }

    @Override
    public void entered(Phase phase) {
        if (phase == Phase.SERVING) {
            synchronized (this) {
                serving = true;
            }
        } else if (phase == Phase.BEFORE_PARTITIONS_STOP) {
            close();
        }
    }

    /** Starts share groups if necessary; throws {@link MlogException} if they are unavailable. */
    @Override
    public ShareService get() {
        return started().shares();
    }

    /** What the group coordinator needs. This starts nothing. */
    public ShareStorage storage() {
        return new DeferredShareStorage(
                () -> started().shares(),
                (caller, group, topic) ->
                        DeadLetterAccess.denialOfNewTopic(
                                caller, DeadLetterConfigs.of(broker.log().image(), group), topic));
    }

    private RunningShares started() {
        RunningShares current = running;
        return current == null ? start() : current;
    }

    private synchronized RunningShares start() {
        if (!serving) {
            throw new MlogException(ErrorCode.NOT_READY, "the broker is starting or stopping");
        }
        RunningShares current = running;
        if (current == null) {
            current = RunningShares.start(broker);
            running = current;
            current.shares().acted(broker.log().image());
        }
        return current;
    }

    @Override
    public void acted(MetadataImage image) {
        RunningShares current = running;
        if (current != null) {
            current.shares().acted(image);
        }
    }

    @Override
    public void collect(Samples samples) {
        RunningShares current = running;
        if (current != null) {
            current.shares().collect(samples);
        }
    }

    @Override
    public void report(FindingReport report) {
        RunningShares current = running;
        if (current != null) {
            current.shares().report(report);
        }
        // Second, because a loss moves from the memory to the metadata.
        broker.log()
                .image()
                .missedOffsets()
                .forEach((group, offsets) -> MissedRecords.report(group, offsets, report));
    }

    /** Idempotent. */
    @Override
    public void close() {
        RunningShares current;
        synchronized (this) {
            serving = false;
            current = running;
            running = null;
        }
        if (current != null) {
            current.close();
        }
    }
}
