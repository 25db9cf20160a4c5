package io.mlog.broker.undelete;

import io.mlog.broker.topics.MetadataFootprint;
import io.mlog.core.kept.KeptAges;
import io.mlog.core.kept.KeptExpiry;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.services.Feature;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.RegisteredBudgets;
import io.mlog.services.topics.KeptData;
import io.mlog.services.topics.KeptFiles;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link KeptExpiry} on the controller while the metadata keeps anything. The entries use a
 * part of the memory for partitions that live topics leave free, so they never cause a rejection.
 * One round runs at a time. It begins on the broker's timer, and does not block.
 */
public final class KeptUpkeep implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(KeptUpkeep.class);
    private static final long ROUND_MS = 1000;

    /** Retention gets this long to free a disk, before the graces of further topics end. */
    private static final long RELIEF_MS = 10_000;

    private static final int SHARE_DIVISOR = 10;
    private static final int MAX_NAMED = 10;

    private final FeatureContext broker;
    private final FromImage<MetadataFootprint> footprint = MetadataFootprint.tracked();
    private final KeptAges ages = new KeptAges();
    private final KeptContents contents;
    private final KeptFiles files;
    private long nextReliefMs;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean closed;

    public KeptUpkeep(FeatureContext broker, KeptData kept) {
        this.broker = broker;
        this.files = kept.local();
        this.contents = new KeptContents(kept::survey);
    }

    @Override
    public void published(MetadataImage image) {
        boolean keeps =
                !image.kept().topics().isEmpty()
                        || !image.kept().discarded().isEmpty()
                        || !image.kept().graces().isEmpty();
        if (keeps && !closed && scheduled.compareAndSet(false, true)) {
            broker.timer().after(ROUND_MS, this::round);
        }
    }

    private void round() {
        relieveDisk();
        if (closed || !broker.quorum().quorumLeadership().leading()) {
            next();
            return;
        }
        MetadataImage image = broker.log().image();
        long roomBytes = roomBytes(image);
        // The next round repeats what has failed. Without a survey, no entry is discarded early.
        var _ =
                contents.findEmpty(image.kept(), roomBytes, broker.timer().nowMs())
                        .thenCompose(
                                surveyed -> expire(image, surveyed ? roomBytes : Long.MAX_VALUE))
                        .whenComplete((_, _) -> next());
    }

    private CompletableFuture<Void> expire(MetadataImage image, long roomBytes) {
        long nowMs = broker.clock().millis();
        long uptimeMs = broker.timer().nowMs();
        ages.note(image.kept(), uptimeMs);
        KeptExpiry round =
                KeptExpiry.of(
                        image,
                        broker.clock().stampMs(nowMs),
                        broker.clock().limit(nowMs),
                        id -> ages.minAgeMs(id, uptimeMs),
                        roomBytes,
                        MetadataFootprint::keptBytes,
                        contents::of);
        if (!round.expired().isEmpty()) {
            LOG.info("undelete-window-ms has passed, so discarding {}", named(round.expired()));
        }
        if (!round.displaced().isEmpty()) {
            LOG.warn(
                    "the memory for deleted topics is full, so discarding early {}",
                    named(round.displaced()));
        }
        return CompletableFuture.allOf(
                round.steps().stream()
                        .map(MetadataCommand.ChangeKept::new)
                        .map(broker.log()::submit)
                        .toArray(CompletableFuture<?>[]::new));
    }

    /** Ends the graces that make this broker's disk reject writes. Runs on every broker. */
    private void relieveDisk() {
        MetadataImage image = broker.log().image();
        long uptimeMs = broker.timer().nowMs();
        if (closed
                || image.kept().graces().isEmpty()
                || !broker.directory().diskSpace().full()
                || uptimeMs < nextReliefMs) {
            return;
        }
        nextReliefMs = uptimeMs + RELIEF_MS;
        // A failure is repeated while the disk is full.
        var _ =
                files.wouldDrop(image.kept().graces().keySet())
                        .thenAccept(ids -> endGraces(image, ids));
    }

    private void endGraces(MetadataImage image, Set<TopicId> topics) {
        List<TopicId> ids = topics.stream().limit(MetadataLimits.CHANGES_AT_ONCE).toList();
        if (!ids.isEmpty()) {
            LOG.warn(
                    "the disk is full, so retention applies again to these undeleted or restored topics: {}",
                    ids.stream()
                            .limit(MAX_NAMED)
                            .flatMap(id -> image.topic(id).stream())
                            .map(TopicImage::name)
                            .toList());
            var _ =
                    broker.log()
                            .submit(
                                    new MetadataCommand.ChangeKept(
                                            new KeptStep.EndGrace(ids, image.appliedIndex())));
        }
    }

    private void next() {
        scheduled.set(false);
        published(broker.log().image());
    }

    private long roomBytes(MetadataImage image) {
        long room = Long.MAX_VALUE;
        for (BrokerImage each : image.brokers().values()) {
            long share = MemoryKind.PARTITIONS.shareOf(RegisteredBudgets.bytesOf(each));
            long free = share - footprint.of(image).bytesOn(each.id());
            // A full cluster is where an operator deletes topics in a hurry, so a little is kept.
            long reserve = share / SHARE_DIVISOR / SHARE_DIVISOR;
            room = Math.min(room, Math.clamp(free, reserve, share / SHARE_DIVISOR));
        }
        return room;
    }

    private static String named(List<KeptTopic> entries) {
        return "the kept records of %s: %s%s"
                .formatted(
                        Plural.of(entries.size(), "topic"),
                        String.join(
                                ", ",
                                entries.stream().limit(MAX_NAMED).map(KeptTopic::name).toList()),
                        entries.size() > MAX_NAMED ? ", ..." : "");
    }

    @Override
    public void close() {
        closed = true;
    }
}
