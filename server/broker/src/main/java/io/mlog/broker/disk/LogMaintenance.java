package io.mlog.broker.disk;

import io.mlog.broker.life.MetadataPropagation;
import io.mlog.broker.undelete.BrokerKeptFiles;
import io.mlog.broker.undelete.KeptRetention;
import io.mlog.config.StorageConfig;
import io.mlog.features.FeatureContext;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.compaction.Compactor;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.storage.DataDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work on the disk: checkpoints, retention, checks of free space and old checksums,
 * and the start of compactions. Runs on its own thread; no acknowledgement waits for this work.
 */
public final class LogMaintenance implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);
    private static final long LOOK_MS = 1000;

    /** Most partitions named in a line of the log. */
    private static final int NAMED = 5;

    /** Bytes whose checksums are checked each second. */
    private static final int SCRUB_BYTES = 4 << 20;

    /**
     * An index can change although no offset moves, so some checkpoints visit all logs. With more
     * logs these are rarer, which keeps their average cost constant.
     */
    private static final int LOGS_PER_PARTIAL_CHECKPOINT = 100;

    private final DataDirectory directory;
    private final DiskWatch disk;
    private final HostedPartitions hosted;
    private final Compactor compactor;
    private final Recurring looks;
    private final Recurring retention;
    private final Recurring compaction;
    private final Thread thread;
    private final RestingLogs resting;
    private final SetAsideData setAside;
    private final KeptRetention keptRetention;
    private final RetentionGate gate;
    private final LossNotes losses;
    private int partialCheckpoints;
    private Iterator<Partition> scrubbed = List.<Partition>of().iterator();
    private boolean diskFull;
    private boolean closed; // guarded by this

    /** Starts the thread, and schedules the flushes of topics with {@code flush=os}. */
    public LogMaintenance(
            FeatureContext broker, LogCompaction compactions, BrokerKeptFiles keptFiles) {
        StorageConfig storage = broker.config().storage();
        this.directory = broker.directory();
        this.disk = new DiskWatch(directory, broker.flushes().writes(), broker.fatal());
        this.hosted = broker.hosted();
        this.resting = new RestingLogs(directory, hosted);
        this.setAside =
                new SetAsideData(
                        directory.files(),
                        directory.root(),
                        broker.config().node().nodeId(),
                        keptFiles.setAside(),
                        broker.log()::image);
        this.keptRetention = keptFiles.keptRetention();
        this.gate =
                new RetentionGate(
                        broker.log()::image,
                        new MetadataPropagation(
                                        broker.self().brokerId(), broker.log(), broker.client())
                                ::actedOn);
        this.losses = new LossNotes(directory, broker.config().node().nodeId());
        this.compactor = compactions.compactor();
        broker.timer()
                .every(
                        storage.flushIntervalMs(),
                        new UnpromisedFlushes(
                                new RestingLogs(directory, hosted), broker.flusher()));
        long now = System.nanoTime();
        this.looks = new Recurring(LOOK_MS, now);
        this.retention = new Recurring(storage.retentionCheckIntervalMs(), now);
        this.compaction = new Recurring(storage.compaction().checkIntervalMs(), now);
        this.thread = broker.workers().start("mlog-housekeeper", this::run);
    }

    private void run() {
        setAside.step();
        while (awaitSomethingDue()) {
            long now = System.nanoTime();
            boolean look = looks.take(now);
            if (look) {
                disk.look();
                lookAtSpace();
                checkpoint();
            }
            if (retention.take(now) || (look && (diskFull || gate.takeRetry()))) {
                clean();
                keptRetention.step(true);
            } else if (look) {
                keptRetention.step(false);
            }
            if (compaction.take(now)) {
                compactor.look();
            }
            if (look) {
                scrub();
                setAside.step();
                losses.step();
            }
        }
    }

    private synchronized boolean awaitSomethingDue() {
        try {
            for (long left = waitNanos(); !closed && left > 0; left = waitNanos()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
        return !closed;
    }

    private long waitNanos() {
        long now = System.nanoTime();
        return Math.min(
                looks.waitNanos(now),
                Math.min(retention.waitNanos(now), compaction.waitNanos(now)));
    }

    /** When the clock is days ahead retention deletes everything: so deletions are logged. */
    private void clean() {
        int segments = 0;
        List<TopicPartition> concerned = new ArrayList<>();
        for (Partition partition : hosted.all()) {
            int dropped = partition.maintenance().clean(() -> gate.permits(partition.topicId()));
            if (dropped > 0) {
                segments += dropped;
                concerned.add(partition.name());
            }
        }
        try {
            directory.reapDeleted();
        } catch (IOException failure) {
            LOG.error(
                    "the records of a deleted partition cannot be removed: {}", failure.toString());
        }
        if (segments > 0) {
            LOG.info(
                    "retention deleted {} from {}: {}",
                    Plural.of(segments, "segment"),
                    Plural.of(concerned.size(), "partition"),
                    concerned.stream().sorted().limit(NAMED).toList());
        }
    }

    private void lookAtSpace() {
        try {
            directory.diskSpace().measure();
        } catch (IOException failure) {
            LOG.error(
                    "cannot read the free disk space of {}: {}",
                    directory.root(),
                    failure.toString());
        }
        boolean full = directory.diskSpace().full();
        if (full != diskFull) {
            diskFull = full;
            if (full) {
                LOG.error(
                        "the disk of {} is full: produce requests are rejected; other requests are still served",
                        directory.root());
            } else {
                LOG.info(
                        "the disk of {} has free space again: produce requests are accepted",
                        directory.root());
            }
        }
    }

    private void checkpoint() {
        RestingLogs.Moved moved = resting.moved();
        if (diskFull) {
            resting.forget(); // What has moved is written once there is space.
            return;
        }
        if (!moved.any()) {
            return;
        }
        try {
            if (moved.all()
                    || ++partialCheckpoints > hosted.all().size() / LOGS_PER_PARTIAL_CHECKPOINT) {
                partialCheckpoints = 0;
                directory.writeCheckpoints(highWatermarks(hosted.all(), Partition::name));
            } else {
                directory.writeCheckpointsOf(highWatermarks(moved.partitions(), Partition::log));
            }
        } catch (IOException | MlogException failure) {
            resting.forget();

            LOG.error(
                    "checkpoints of {} cannot be written: {}",
                    directory.root(),
                    failure.getMessage());
            disk.suspect(failure);
        }
    }

    private static <K> Map<K, Long> highWatermarks(
            Collection<Partition> partitions, Function<Partition, K> key) {
        Map<K, Long> highWatermarks = new HashMap<>();
        partitions.forEach(each -> highWatermarks.put(key.apply(each), each.highWatermark()));
        return highWatermarks;
    }

    private void scrub() {
        if (!scrubbed.hasNext()) {
            scrubbed = List.copyOf(hosted.all()).iterator();
        }
        if (scrubbed.hasNext()) {
            try {
                scrubbed.next().log().scrub(SCRUB_BYTES);
            } catch (MlogException offline) {
                LOG.debug("scrubbing skipped: {}", offline.reason());
            }
        }
    }

    @Override
    public void report(FindingReport report) {
        losses.report(report);
        setAside.report(report);
    }

    /** Ends the thread after its present task. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
