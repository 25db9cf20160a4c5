package io.mlog.tiering.restore;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.remote.SchemaIdScan;
import io.mlog.tiering.TieringSettings;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.objects.RemoteObjects;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a restore needs.
 *
 * @param storeUrl this broker's {@code remote-store}
 * @param objects of this cluster
 * @param workers has {@link #THREADS} threads, and room for as many waiting tasks
 */
public record RestoreContext(
        String storeUrl,
        TieringSettings settings,
        RemoteObjects objects,
        MetadataLog log,
        BackupCipher cipher,
        Leaders leaders,
        Supplier<SchemaIdScan> schemaIds,
        MemoryBudget memory,
        Executor workers,
        InstantSource clock,
        RandomGenerator random) {

    /** One for the restore itself, and the others for its partitions. */
    public static final int THREADS = 17;

    /** Queries of the brokers that lead this cluster's partitions. They block. */
    public interface Leaders {
        /** The sum over all brokers. */
        RestoreService.Served served();

        /** Whether nothing was ever written to the topic. */
        boolean isUnused(TopicImage topic);
    }
}
