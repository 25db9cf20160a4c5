package io.mlog.shares.delivery;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MissedOffsets;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.services.cluster.FindingReport;
import io.mlog.shares.cluster.ShareContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports records that were deleted before a share group had finished them. A group's first loss
 * stays in memory until the metadata has it, which needs a controller and metadata version 11.
 * Thread-safe.
 */
public final class MissedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(MissedRecords.class);

    private final ShareContext broker;
    private final Map<String, MissedOffsets> unstored = new ConcurrentHashMap<>();

    /** The latest write. It completes normally even if the write fails. */
    private final AtomicReference<CompletableFuture<?>> storing =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    MissedRecords(ShareContext broker) {
        this.broker = broker;
    }

    void add(Lead lead, long firstOffset, long lastOffset) {
        String group = lead.key().group();
        MissedOffsets offsets = new MissedOffsets(lead.partition(), firstOffset, lastOffset);
        LOG.warn("{} were deleted before share group '{}' finished them", offsets, group);
        if (MissedOffsets.hasRoom(unstored)) {
            unstored.putIfAbsent(group, offsets);
        }
        store();
    }

    /** Stores one loss at a time. After a failure, the next image or report tries again. */
    void store() {
        MetadataImage image = broker.image();
        unstored.keySet().removeIf(image.missedOffsets()::containsKey);
        CompletableFuture<?> last = storing.get();
        CompletableFuture<?> write = new CompletableFuture<>();
        var next = unstored.entrySet().stream().findAny().orElse(null);
        if (next != null
                && MissedOffsets.hasRoom(image.missedOffsets())
                && last.isDone()
                && storing.compareAndSet(last, write)) {
            var _ =
                    broker.storeMissed()
                            .apply(next.getKey(), next.getValue())
                            .whenComplete((_, _) -> write.complete(null))
                            .thenRun(this::store);
        }
    }

    /** Forgets the group's loss, and completes with whether it had one. */
    CompletableFuture<Boolean> accept(String group) {
        boolean found = unstored.remove(group) != null;
        // A write in flight would report the loss again after it was accepted.
        return storing.get()
                .thenCompose(_ -> broker.currentImage().get())
                .thenCompose(image ->
                        image.missedOffsets().containsKey(group)
                                ? broker.storeMissed().apply(group, null).thenApply(_ -> true)
                                : CompletableFuture.completedFuture(found));
    }

    /** Reports the losses that the metadata does not have. */
    void report(FindingReport report) {
        unstored.forEach((group, offsets) -> report(group, offsets, report));
        store();
    }

    public static void report(String group, MissedOffsets offsets, FindingReport report) {
        Remedy accept = Remedy.of("group accept-loss").with("--group=" + group);
        report.group(
                FindingReport.Level.WARNING,
                FindingCause.DELETED_BEFORE_DELIVERY,
                group,
                "%s: records were deleted before they reached a worker or the dead-letter topic, beginning with %s. Raise the topic's retention, or add workers. To acknowledge the loss, run %s."
                        .formatted(group, offsets, accept),
                accept);
    }
}
