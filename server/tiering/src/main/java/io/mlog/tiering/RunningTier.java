package io.mlog.tiering;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Collector;
import io.mlog.tiering.backup.DiscardWatch;
import io.mlog.tiering.backup.MetadataBackups;
import io.mlog.tiering.identity.StoreChecks;
import io.mlog.tiering.identity.StoreGuard;
import io.mlog.tiering.objects.IndexCopies;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.RemotePointers;
import io.mlog.tiering.read.ChunkCache;
import io.mlog.tiering.read.GapSearch;
import io.mlog.tiering.read.RemoteIndex;
import io.mlog.tiering.read.RemoteReader;
import io.mlog.tiering.read.WholeLog;
import io.mlog.tiering.write.IndexRepairs;
import io.mlog.tiering.write.ObjectAudit;
import io.mlog.tiering.write.StoredRecords;
import io.mlog.tiering.write.UploadSchedule;
import io.mlog.tiering.write.Uploader;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of tiered storage on a broker that uses it, and their periodic work. */
final class RunningTier {
    private static final Logger LOG = LoggerFactory.getLogger(RunningTier.class);
    private static final long LEAST_TICK_MS = 20;
    private static final long MOST_TICK_MS = 1000;

    /** Covers the duration of another cluster's check, if checks are very frequent. */
    private static final long LEAST_NOTICE_MS = 3000;

    final TieringContext context;
    final StoreGuard guard;
    final RemoteObjects objects;
    final RemoteIndex index;
    final StoredRecords stored;
    final ObjectAudit audit;
    final RemoteReader reader;
    final MetadataBackups backups;
    final StallGuard restarts;
    private final TieringSettings settings;
    private final StoreChecks checks;
    private final IndexCopies copies;
    private final RemotePointers pointers;
    final ChunkCache cache;
    final Uploader.Context uploads;
    private final Uploader uploader;
    final IndexRepairs indexRepairs;
    final Collector collector;
    private final AtomicBoolean hurried = new AtomicBoolean();
    private volatile boolean closed;

    RunningTier(
            TieringSettings settings,
            TieringContext context,
            MetadataLog log,
            RemotePointers pointers) {
        TieringContext.Threads threads = context.threads();
        LongSupplier heapBytes = () -> context.memory().limitBytes(MemoryKind.REMOTE_INDEXES) / 2;
        this.settings = settings;
        this.context = context;
        this.pointers = pointers;
        this.restarts = new StallGuard(threads.timer());
        this.guard =
                new StoreGuard(
                        new StoreGuard.Context(
                                this::ungatedStore,
                                log,
                                context.isController(),
                                threads.downloads(),
                                context.clock(),
                                context.random(),
                                context.cipher()));
        this.checks = new StoreChecks(guard, threads.timer(), checkPeriodMs());
        // The copies use only the memory that readers leave.
        this.copies = new IndexCopies(() -> heapBytes.getAsLong() - indexBytes());
        this.objects =
                new RemoteObjects(
                        context.store(),
                        guard,
                        pointers.image().clusterId(),
                        context.buffers(),
                        copies);
        this.index = new RemoteIndex(objects, heapBytes);
        this.stored =
                new StoredRecords(objects, () -> pointers.image().remote().identity().isRecorded());
        this.audit =
                new ObjectAudit(
                        context.hosted(),
                        stored,
                        () -> pointers.image().remote().identity().id(),
                        threads.timer(),
                        threads.rebuilds(),
                        settings.deleteDelayMs());
        this.cache = new ChunkCache(context.cache(), heapBytes, threads.timer());
        this.reader =
                new RemoteReader(
                        pointers,
                        objects,
                        index,
                        cache,
                        threads.downloads(),
                        threads.timer(),
                        audit::suspect);
        this.uploads =
                new Uploader.Context(
                        context.hosted(),
                        pointers,
                        objects,
                        threads.timer(),
                        threads.uploads(),
                        context.clock(),
                        context.deletionClock(),
                        context.random(),
                        settings.uploadBytesPerSecond(),
                        settings.producerExpirationMs());
        this.uploader = new Uploader(uploads);
        this.indexRepairs =
                new IndexRepairs(uploads, threads.rebuilds(), context.cache().files(), cache);
        // Backups must not wait behind stalled uploads.
        this.backups =
                new MetadataBackups(
                        objects, threads.downloads(), context.clock(), context.cipher());
        this.collector =
                new Collector(
                        objects,
                        log,
                        threads.collection(),
                        () ->
                                Instant.ofEpochMilli(
                                        context.deletionClock().limit(context.clock().millis())),
                        threads.timer()::nowMs,
                        (id, remote, offset, epoch) ->
                                new WholeLog(objects, index, context.memory(), id)
                                        .reaches(remote, offset, epoch),
                        settings.deleteDelayMs());
    }

    /** A cluster must notice its clone well before the clone may delete anything. */
    private long checkPeriodMs() {
        long periodMs = Math.min(settings.uploadMs(), settings.deleteDelayMs() / 4);
        return Math.min(periodMs, TierPolicy.STATE_UPLOAD_MS);
    }

    /** The time in which another running copy of this cluster reacts to a change in the store. */
    private long noticeMs() {
        return Math.max(
                checkPeriodMs() * 5 / 4, Math.min(LEAST_NOTICE_MS, settings.deleteDelayMs() / 4));
    }

    private long indexBytes() {
        return index.heapBytes();
    }

    void start() {
        context.memory()
                .measure(
                        MemoryKind.REMOTE_INDEXES,
                        () -> index.heapBytes() + copies.heapBytes() + cache.heapBytes());
        // The cache of chunks shrinks on its timer.
        context.memory().onShortage(MemoryKind.REMOTE_INDEXES, index::shrink);
        context.memory().onShortage(MemoryKind.REMOTE_INDEXES, copies::shrink);
        context.threads().downloads().execute(this::prepareCache);
        long stateMs = Math.min(settings.uploadMs(), TierPolicy.STATE_UPLOAD_MS);
        long tickMs = Math.clamp(stateMs / 10, LEAST_TICK_MS, MOST_TICK_MS);
        repeat(0, tickMs, () -> checks.tick(uploader::tick));
        repeat(MOST_TICK_MS, MOST_TICK_MS, cache::shrink);
        repeat(MOST_TICK_MS, MOST_TICK_MS, copies::shrink);

        repeat(ObjectAudit.TICK_MS, ObjectAudit.TICK_MS, audit::tick);
        repeat(ObjectAudit.TICK_MS, ObjectAudit.TICK_MS, indexRepairs::tick);
        GapSearch gaps =
                new GapSearch(
                        pointers,
                        id -> new WholeLog(objects, index, context.memory(), id),
                        context.threads().rebuilds());
        repeat(
                GapSearch.TICK_MS,
                GapSearch.TICK_MS,
                () -> {
                    if (leadsTheCluster()) {
                        gaps.tick();
                    }
                });
        repeat(tickMs, stateMs, () -> checks.thenRun(this::backUp));
        repeat(
                Math.min(stateMs, settings.deleteDelayMs()),
                settings.deleteDelayMs() / 2,
                () -> {
                    if (leadsTheCluster()) {
                        checks.ifConfirmed(collector::start);
                    }
                });
        DiscardWatch discards = new DiscardWatch();
        Timer timer = context.threads().timer();
        repeat(
                DiscardWatch.TICK_MS,
                DiscardWatch.TICK_MS,
                () -> {
                    if (discards.isDue(pointers.image(), timer.nowMs()) && leadsTheCluster()) {
                        checks.ifConfirmed(() -> {
                            backUp();
                            collector.eraseDiscarded(noticeMs());
                        });
                    }
                });
        repeat(
                MOST_TICK_MS,
                Math.max(MOST_TICK_MS, stateMs),
                () -> {
                    if (leadsTheCluster()) {
                        collector.survey();
                    }
                });
    }

    private void prepareCache() {
        try {
            cache.prepare();
        } catch (IOException failure) {
            LOG.warn("the cache of the remote store cannot be emptied: {}", failure.getMessage());
        }
    }

    private void backUp() {
        if (leadsTheCluster()) {
            backups.offer(pointers.image());
        } else {
            backups.resign();
        }
    }

    private ObjectStore ungatedStore() throws IOException {
        return objects.ungatedStore();
    }

    private boolean leadsTheCluster() {
        return settings.hasStore() && context.isController().getAsBoolean();
    }

    private void repeat(long firstMs, long periodMs, Runnable task) {
        context.threads()
                .timer()
                .after(
                        firstMs,
                        () -> {
                            if (!closed) {
                                task.run();
                                repeat(periodMs, periodMs, task);
                            }
                        });
    }

    void scheduleBy(UploadSchedule schedule) {
        uploader.scheduleBy(schedule);
    }

    /** Runs periodic work early. A call is dropped while an earlier one waits for the thread. */
    void hurry(boolean withMetadata) {
        if (!closed && hurried.compareAndSet(false, true)) {
            context.threads()
                    .timer()
                    .after(
                            0,
                            () -> {
                                hurried.set(false);
                                checks.tick(uploader::tick);
                                if (withMetadata) {
                                    checks.thenRun(this::backUp);
                                }
                            });
        }
    }

    void collect(Samples samples) {
        objects.collect(samples);
        reader.collect(samples);
        uploader.collect(samples);
        collector.collect(samples);
        samples.gauge(
                "mlog_remote_backup_lag_seconds",
                "How long the backup of the metadata has been overdue; 0 except on the controller.",
                backups.lagMs() / 1e3);
    }

    void close() {
        closed = true;
        context.threads().stop().run();
        objects.close();
        cache.clear();
    }
}
