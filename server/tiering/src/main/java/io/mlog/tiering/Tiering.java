package io.mlog.tiering;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.Partition;
import io.mlog.partitions.RemoteTier;
import io.mlog.partitions.TieredLog;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.remote.RemoteStoreStatus;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.tiering.backup.Collector;
import io.mlog.tiering.identity.StoreGuard;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.RemotePointers;
import io.mlog.tiering.read.WholeLog;
import io.mlog.tiering.write.ObjectRepair;
import io.mlog.tiering.write.ReplicaFindings;
import io.mlog.tiering.write.UploadSchedule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tiered storage on one broker. It starts its parts when the broker has a remote store or the
 * metadata has a remote log; until then it only follows the metadata. Any thread.
 */
public final class Tiering implements Feature, RemoteTier {
    private final TieringSettings settings;
    private final MetadataLog log;
    private final RemotePointers pointers;
    private final Supplier<TieringContext> context;
    private volatile @Nullable RunningTier running;
    private volatile UploadSchedule schedule = UploadSchedule.BY_POLICY;
    private boolean closed; // guarded by this

    /**
     * Starts nothing yet.
     *
     * @param timer the broker's shared timer
     * @param context called at most once
     */
    public Tiering(
            TieringSettings settings,
            MetadataLog log,
            Timer timer,
            Supplier<TieringContext> context) {
        this.settings = settings;
        this.log = log;
        this.pointers = new RemotePointers(log, timer);
        this.context = context;
    }

    @Override
    public void published(MetadataImage image) {
        pointers.follow(image);
        RunningTier present = running;
        if (present != null) {
            present.cache.discardTruncated(partition -> pointers.of(partition).end());
        } else if (!image.clusterId().isEmpty()
                && (settings.hasStore() || image.remote().isUsed())) {
            var _ = running();
        }
    }

    /** This cluster's objects, for a restore. */
    public RemoteObjects objects() {
        return running().objects;
    }

    /** Empty while this broker uses no remote store. */
    public Optional<Collector> collector() {
        return Optional.ofNullable(running).map(tier -> tier.collector);
    }

    /** Sets the schedule of uploads. Call it before the first image is published. */
    public void scheduleBy(UploadSchedule uploads) {
        schedule = uploads;
    }

    /** Starts the uploads that the schedule has made due, without waiting for the next tick. */
    public void uploadNow() {
        RunningTier present = running;
        if (present != null) {
            present.hurry(false);
        }
    }

    /**
     * Returns the index of this broker's last backup of the metadata, or -1. If it is below {@code
     * index}, the controller starts another one.
     */
    public long backUpTo(long index) {
        RunningTier present = running;
        if (present == null) {
            return -1;
        }
        if (!present.guard.isConfirmed()) {
            present.hurry(true);
            return -1;
        }
        long saved = present.backups.savedIndex();
        if (index > Math.max(0, saved)) {
            present.hurry(true);
        }
        return saved;
    }

    RunningTier running() {
        RunningTier present = running;
        return present != null ? present : start();
    }

    /** After the close the parts still exist, for late calls, but nothing runs. */
    private synchronized RunningTier start() {
        if (running == null) {
            running = new RunningTier(settings, context.get(), log, pointers);
            if (closed) {
                running.close();
            } else {
                running.scheduleBy(schedule);
                running.start();
            }
        }
        return running;
    }

    @Override
    public RemoteLog log(TopicId topic, int partition) {
        return pointers.image().remote().of(topic, partition);
    }

    @Override
    public TierPolicy policy(String topic, TopicSettings topicSettings) {
        return TierPolicy.of(
                        topic,
                        topicSettings,
                        settings.hasStore(),
                        settings.schemasTopic(),
                        settings.uploadMs())
                .withObjectBytes(settings.objectBytes());
    }

    @Override
    public boolean keepsExpired(TopicId topic) {
        return pointers.keeperOf(topic) != null;
    }

    @Override
    public boolean keepsBelow(TopicIdPartition partition, long offset) {
        KeptTopic entry = pointers.keeperOf(partition.topicId());
        RemoteLog kept = entry == null ? null : entry.remote().get(partition.partition());
        return kept != null && !kept.isEmpty() && kept.start() < offset;
    }

    @Override
    public CompletableFuture<Void> commit(RemoteChange change) {
        return pointers.commit(change);
    }

    @Override
    public Read read(Range range, Runnable wake) {
        return running().reader.read(range, wake);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return log.barrier().thenRun(() -> pointers.follow(log.image()));
    }

    /** Empty while this broker uses no remote store. */
    public Optional<StoreGuard> guard() {
        return Optional.ofNullable(running).map(tier -> tier.guard);
    }

    @Override
    public Executor lookups() {
        return running().context.threads().lookups();
    }

    @Override
    public Executor background() {
        return running().context.threads().rebuilds();
    }

    @Override
    public Optional<Footer.Chunk> findChunk(
            TopicIdPartition partition, RemoteLog remote, long offset, long timestampMs)
            throws IOException {
        return running().index.findChunk(partition, remote, offset, timestampMs);
    }

    @Override
    public Optional<Extent> findObject(
            TopicIdPartition partition, RemoteLog remote, long offset, long timestampMs)
            throws IOException {
        return running().index.findObject(partition, remote, offset, timestampMs);
    }

    @Override
    public long maxTimestamp(TopicIdPartition partition, RemoteLog remote, long offset)
            throws IOException {
        return running().index.maxTimestamp(partition, remote, offset);
    }

    @Override
    public long storedEnd(TieredLog replica, RemoteLog remote, long from, long to)
            throws IOException {
        RunningTier tier = running();
        return tier.restarts.call(() -> tier.stored.storedEnd(replica, remote, from, to));
    }

    @Override
    public long verifiedEnd(TieredLog replica, RemoteLog remote, long from, long to)
            throws IOException {
        RunningTier tier = running();
        return tier.restarts.call(() -> tier.stored.verifiedEnd(replica, remote, from, to));
    }

    @Override
    public Repaired repair(TieredLog replica, long offset, Repair request) throws IOException {
        RunningTier tier = running();
        Extent object =
                tier.index
                        .findObject(replica.id(), replica.remote(), offset, Long.MIN_VALUE)
                        .orElseThrow(() ->
                                new IOException("the remote log no longer has offset " + offset));
        return new ObjectRepair(tier.uploads, replica, object, request)
                .run(
                        tier.context.cache().files(),
                        tier.cache.scratchFile("scratch", 2 * object.bytes()));
    }

    @Override
    public int epochAt(TopicIdPartition partition, RemoteLog remote, long offset)
            throws IOException {
        RunningTier tier = running();
        WholeLog stored = new WholeLog(tier.objects, tier.index, tier.context.memory(), partition);
        return tier.restarts.call(() -> stored.epochAt(remote, offset));
    }

    @Override
    public ByteBuffer producers(TopicIdPartition partition, RemoteLog remote) throws IOException {
        RunningTier tier = running();
        return tier.restarts.call(
                () -> tier.objects.manifest(partition, remote.version()).producers());
    }

    @Override
    public void download(TopicIdPartition partition, RemoteLog remote, Consumer<ByteBuffer> sink)
            throws IOException {
        RunningTier tier = running();
        new WholeLog(tier.objects, tier.index, tier.context.memory(), partition)
                .download(remote, sink);
    }

    /** The state of the store and of the metadata backup, for findings. */
    public RemoteStoreStatus status() {
        RunningTier present = running;
        return present == null
                ? new RemoteStoreStatus(settings.hasStore(), 0, "")
                : new RemoteStoreStatus(
                        settings.hasStore(), present.backups.lagMs(), present.backups.problem());
    }

    /** Whether a backup must wait for a check or a repair of this partition's objects. */
    public boolean mayLackObjects(Partition partition) {
        RunningTier present = running;
        return present != null && present.audit.mayLackObjects(partition);
    }

    @Override
    public void collect(Samples samples) {
        RunningTier present = running;
        if (present != null) {
            present.collect(samples);
        }
    }

    @Override
    public void report(FindingReport report) {
        RunningTier present = running;
        if (present != null) {
            new ReplicaFindings(pointers.image(), present.indexRepairs, report)
                    .add(present.context.hosted());
            present.audit.report(report);
            String failure = present.guard.failure();
            if (settings.hasStore() && !failure.isEmpty()) {
                report.notChecked(
                        "The identity of the remote store was not checked: %s.".formatted(failure));
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (running != null) {
            running.close();
        }
    }
}
