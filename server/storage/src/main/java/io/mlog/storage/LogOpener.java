package io.mlog.storage;

import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.WholeDisk;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerReplay;
import io.mlog.storage.log.ProducerSnapshots;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.recovery.LogRecovery;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens logs of a data directory, whose recovery is durable before anybody gets them. Any thread
 * that may block.
 *
 * <p>Forcing a file flushes the disk's cache even when nothing was written to it, which takes most
 * of the time of a start with thousands of idle logs. So one sync of the whole disk serves all that
 * are opened together, where there is such a sync.
 */
final class LogOpener {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogOpener.class);

    /** With more than this in memory a sync may take longer than the files by themselves. */
    private static final long MOST_UNWRITTEN_BYTES = 256 << 20;

    private final FileStore store;
    private final Path root;
    private final Checkpoints checkpoints;
    private final boolean stoppedCleanly;

    private record Opened(OpenedLog log, LogRecovery.@Nullable Recovered recovered) {}

    /**
     * Opens nothing yet.
     *
     * @param stoppedCleanly whether the life before did
     */
    LogOpener(FileStore store, Path root, Checkpoints checkpoints, boolean stoppedCleanly) {
        this.store = store;
        this.root = root;
        this.checkpoints = checkpoints;
        this.stoppedCleanly = stoppedCleanly;
    }

    /** A log that is wanted, and where it lives. */
    record Found(LogToOpen wanted, LogContext context) {}

    /** Opens all, in parallel, and waits; results are in the order wanted. */
    List<OpenedLog> open(
            List<Found> wanted,
            Executor executor,
            OpenProgress progress,
            @Nullable WholeDisk disk) {
        WholeDisk together = disk != null && isQuick(disk) ? disk : null;
        Predicate<Path> synced = together == null ? _ -> false : store.onDiskOf(root);
        AtomicInteger done = new AtomicInteger();
        List<Opened> opened =
                InParallel.map(
                        wanted,
                        next -> {
                            boolean byItself = !synced.test(next.context.directory());
                            Opened one = open(next, byItself);
                            progress.opened(done.incrementAndGet(), wanted.size(), one.log);
                            return one;
                        },
                        executor);
        boolean durable = together == null || isSynced(together);
        return opened.stream().map(each -> madeDurable(each, durable)).toList();
    }

    private static boolean isQuick(WholeDisk disk) {
        try {
            return disk.unwrittenBytes() <= MOST_UNWRITTEN_BYTES;
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isSynced(WholeDisk disk) {
        try {
            disk.sync();
            return true;
        } catch (IOException e) {
            LOGGER.warn(
                    "syncing the file system failed; syncing each file to find the affected partitions: {}",
                    e.toString());
            return false;
        }
    }

    private Opened open(Found found, boolean force) {
        try {
            return DescriptorWait.call(() -> opened(found, force));
        } catch (IOException e) {
            return new Opened(failed(found.wanted.partition(), e), null);
        }
    }

    /** Opens one by itself; a failure is not logged. */
    OpenedLog openAgain(Found found) {
        try {
            return DescriptorWait.call(() -> opened(found, true)).log;
        } catch (IOException e) {
            return notOpened(found.wanted.partition(), e);
        }
    }

    private Opened opened(Found found, boolean force) throws IOException {
        FoundPartition partition = found.wanted.partition();
        if (!partition.isInPlace()) {
            throw new IOException(
                    "it contains partition %s: stop the broker and rename the directory to match"
                            .formatted(partition.topicPartition()));
        }
        PartitionName name = new PartitionName(partition.topicPartition(), partition.topicId());
        RecoveryPoint point = checkpoints.recoveryPoint(name);
        LogConfig config = found.wanted.config();
        LogRecovery.Recovered recovered =
                new LogRecovery(found.context, config, point, stoppedCleanly).run();
        PartitionLog log = log(found.context, config, found.wanted.producers(), recovered, force);
        return new Opened(new OpenedLog.Ready(partition, log, recovered.report()), recovered);
    }

    /**
     * Ends the opening of a log.
     *
     * @param synced whether the log was forced, or the disk synced, after its recovery
     */
    private OpenedLog madeDurable(Opened opened, boolean synced) {
        if (opened.recovered == null || !(opened.log instanceof OpenedLog.Ready ready)) {
            return opened.log;
        }
        try {
            if (synced) {
                opened.recovered.synced();
            } else {
                DescriptorWait.run(opened.recovered::force);
            }
            return ready;
        } catch (IOException e) {
            checkpoints.leaveAsRead(ready.log());
            ready.log().close();
            return failed(ready.partition(), e);
        }
    }

    private OpenedLog.Failed failed(FoundPartition partition, IOException why) {
        LOGGER.error("cannot open the log in {}", partition.directory(), why);
        return notOpened(partition, why);
    }

    private OpenedLog.Failed notOpened(FoundPartition partition, IOException why) {
        checkpoints.notOpened(new PartitionName(partition.topicPartition(), partition.topicId()));
        return new OpenedLog.Failed(
                partition, "cannot open " + partition.directory() + ": " + FileFailure.reason(why));
    }

    /** Makes an empty log in a new directory, durably. */
    PartitionLog create(LogContext context, LogConfig config, ProducerState producers)
            throws IOException {
        LogRecovery.Recovered empty = new LogRecovery(context, config, null, false).run();
        return log(context, config, producers, empty, true);
    }

    private PartitionLog log(
            LogContext context,
            LogConfig config,
            ProducerState producers,
            LogRecovery.Recovered recovered,
            boolean force)
            throws IOException {
        try {
            if (force) {
                recovered.force();
            }
            return log(context, config, producers, recovered);
        } catch (IOException | RuntimeException e) {
            recovered.segments().forEach(Segment::release);
            throw e;
        }
    }

    private PartitionLog log(
            LogContext context,
            LogConfig config,
            ProducerState producers,
            LogRecovery.Recovered recovered)
            throws IOException {
        ProducerSnapshots snapshots =
                new ProducerSnapshots(store, context.directory(), recovered.files());
        Segment[] segments = recovered.segments().toArray(new Segment[0]);
        new ProducerReplay(snapshots, context.buffers())
                .run(segments, recovered.logStartOffset(), producers);
        CleanerOffset cleaned =
                checkpoints.cleanedTo(
                        new PartitionName(context.topicPartition(), context.topicId()));
        PartitionLog log =
                new PartitionLog(context, config, producers, snapshots, recovered, cleaned);
        checkpoints.add(log);
        return log;
    }
}
