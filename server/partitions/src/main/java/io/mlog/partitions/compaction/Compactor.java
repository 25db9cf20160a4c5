package io.mlog.partitions.compaction;

import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.compaction.CompactionBacklog;
import io.mlog.storage.compaction.CompactionMemory;
import io.mlog.storage.compaction.CompactionReport;
import io.mlog.storage.compaction.CompactionRun;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the partitions of compacted topics, the dirtiest first, one at a time. Its thread and
 * memory exist only while a partition is due. A partition that cannot be compacted is logged,
 * marked and skipped; a compaction that a full disk or a change of the log stopped is tried again
 * at the next {@link #look}.
 */
public final class Compactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

    private final HostedPartitions hosted;
    private final DataDirectory directory;
    private final CompactionLimits limits;
    private final MemoryBudget budget;

    private final CompactionThrottle throttle;
    private final CompactionStats stats = new CompactionStats();

    /**
     * Number of checks that found work and were not handled yet: the thread works until it is 0.
     */
    private final AtomicInteger looks = new AtomicInteger();

    private final ExecutorService thread;

    /** Does nothing before the first {@link #look}. */
    public Compactor(
            HostedPartitions hosted,
            DataDirectory directory,
            CompactionLimits limits,
            MemoryBudget budget,
            Workers workers) {
        this.budget = budget;
        this.hosted = hosted;
        this.directory = directory;
        this.limits = limits;

        this.throttle = new CompactionThrottle(limits.bytesPerSecond());
        this.thread = workers.bounded("mlog-compactor", 1, 1, OnFailure.STOP_BROKER);
    }

    /** Limits the bytes that are read and written; 0: as fast as it can. Any thread. */
    public void limit(long bytesPerSecond) {
        throttle.limit(bytesPerSecond);
    }

    /**
     * Starts the work when a partition is due. When called during the work, the check is repeated
     * after it. Any thread.
     */
    public void look() {
        if (dirtiest(Set.of()) != null && looks.getAndIncrement() == 0) {
            try {
                thread.execute(this::work);
            } catch (RejectedExecutionException closed) {
                looks.set(0);
            }
        }
    }

    private void work() {
        long keyBytes = Math.min(limits.keyBytes(), budget.shareBytes(MemoryKind.COMPACTION));
        budget.add(MemoryKind.COMPACTION, keyBytes);
        try (WorkMemory room = new WorkMemory(budget, Long.MAX_VALUE)) {
            CompactionMemory memory = new CompactionMemory(keyBytes, room);
            for (int followed = looks.get(); followed > 0; followed = looks.addAndGet(-followed)) {
                compactAll(memory);
            }

        } finally {
            budget.add(MemoryKind.COMPACTION, -keyBytes);
        }
    }

    private void compactAll(CompactionMemory memory) {
        Set<TopicPartition> passedOver = new HashSet<>();
        for (Partition next = dirtiest(passedOver);
                next != null && !throttle.isClosed();
                next = dirtiest(passedOver)) {
            if (!compact(next, memory)) {
                passedOver.add(next.name());
            }
        }
    }

    /** The partition with the highest share to compact, overdue ones first. */
    private @Nullable Partition dirtiest(Set<TopicPartition> passedOver) {
        Partition most = null;
        double mostRatio = -1;
        for (Partition each : hosted.all()) {
            if (each.maintenance().wantsCompaction() && !passedOver.contains(each.name())) {
                CompactionBacklog dirt = each.maintenance().dirtiness();
                double ratio = dirt.ratio() + (dirt.overdue() ? 1 : 0);
                if (ratio > mostRatio) {
                    most = each;
                    mostRatio = ratio;
                }
            }
        }
        return most;
    }

    /** Compacts the partition; returns whether it may be chosen again now. */
    private boolean compact(Partition partition, CompactionMemory memory) {
        try {
            Optional<CompactionRun> planned = partition.maintenance().compaction();
            return planned.isPresent() && run(partition, planned.get(), memory);
        } catch (MlogException offline) {
            LOG.error("{} cannot be compacted: {}", partition.name(), offline.reason());
            partition.maintenance().flush(); // fails the same way, and ends the service
            return false;
        }
    }

    private boolean run(Partition partition, CompactionRun planned, CompactionMemory memory) {
        long cleanedBefore = partition.log().cleanedOffset();
        long bytesBefore = partition.log().sizeBytes();
        long begun = System.nanoTime();
        CompactionReport report = planned.run(memory, throttle);
        long now = System.nanoTime();
        stats.ran(report, now - begun, now);
        boolean done = report.end() == CompactionReport.End.DONE;
        if (done) {
            LOG.info(
                    "compacted {} up to offset {}: {} of {} bytes remain, {}, in {} ms",
                    partition.name(),
                    partition.log().cleanedOffset(),
                    partition.log().sizeBytes(),
                    bytesBefore,
                    Plural.of(report.keys(), "key"),
                    (now - begun) / 1_000_000);
            rememberOffsets();
        } else {
            LOG.warn(
                    "the compaction of {} did not complete: {} ({})",
                    partition.name(),
                    report.reason(),
                    report.end());
        }
        return done && partition.log().cleanedOffset() > cleanedBefore;
    }

    /** Without these offsets the next start would compact clean logs again. */
    private void rememberOffsets() {
        try {
            directory.writeCleanerOffsets();
        } catch (IOException failure) {
            LOG.warn("the cleaner's offsets cannot be written: {}", failure.getMessage());
        }
    }

    CompactionStats.Figures figures() {
        return stats.figures();
    }

    /** Stops the compaction in progress; finished segments stay. */
    @Override
    public void close() {
        throttle.close();
        thread.shutdown();
        try {
            while (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
                LOG.info("waiting for a compaction to stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
