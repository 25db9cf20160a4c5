package io.mlog.tiering;

import io.mlog.core.clock.DeletionClock;
import io.mlog.partitions.HostedPartitions;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.Timer;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.TransferBuffers;
import io.mlog.tiering.read.ChunkCache;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * What tiered storage needs once it is in use. The simulation passes its own.
 *
 * @param isController whether this broker is the controller at present
 */
public record TieringContext(
        RemoteObjects.Opener store,
        HostedPartitions hosted,
        BooleanSupplier isController,
        Threads threads,
        ChunkCache.Disk cache,
        TransferBuffers buffers,
        MemoryBudget memory,
        InstantSource clock,
        DeletionClock deletionClock,
        RandomGenerator random,
        BackupCipher cipher) {

    /** Of a broker without a cluster key, whose clock needs no confirmation. */
    public TieringContext(
            RemoteObjects.Opener store,
            HostedPartitions hosted,
            BooleanSupplier isController,
            Threads threads,
            ChunkCache.Disk cache,
            TransferBuffers buffers,
            MemoryBudget memory,
            InstantSource clock,
            RandomGenerator random) {
        this(
                store,
                hosted,
                isController,
                threads,
                cache,
                buffers,
                memory,
                clock,
                DeletionClock.UNCHECKED,
                random,
                BackupCipher.NONE);
    }

    /**
     * The threads. Only {@code lookups} may reject a task. None may be interrupted, because an
     * interrupt closes the segment that a thread reads.
     *
     * @param timer has a thread of its own, which may wait for the local disk
     * @param rebuilds loads the logs and the producer state of replicas from the store
     * @param stop ends them all after their present tasks
     */
    public record Threads(
            Timer timer,
            Executor uploads,
            Executor rebuilds,
            Executor downloads,
            Executor lookups,
            Executor collection,
            Runnable stop) {}
}
