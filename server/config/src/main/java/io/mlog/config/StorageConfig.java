package io.mlog.config;

import io.mlog.core.replication.HighWatermark.Durability;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The data directory and how its logs are kept.
 *
 * @param dataDir directory for all data
 * @param flush when records are forced to disk
 * @param flushMethod how {@code flush=group} does that
 * @param journalBytes largest size of the journal
 * @param flushIntervalMs longest time between fsyncs with {@code flush=os}
 * @param indexIntervalBytes bytes of log for each entry of an offset index
 * @param diskReserveBytes free space at which producing is refused
 * @param recoveryThreads partitions recovered at the same time; 0 takes one for each processor
 * @param retentionCheckIntervalMs time between two searches for segments to delete
 * @param compaction when partitions are compacted, and the limits of that
 * @param producerIdExpirationMs time after which an idle producer is forgotten
 */
public record StorageConfig(
        Path dataDir,
        Durability flush,
        FlushMethod flushMethod,
        long journalBytes,
        long flushIntervalMs,
        int indexIntervalBytes,
        long diskReserveBytes,
        int recoveryThreads,
        long retentionCheckIntervalMs,
        CompactionSettings compaction,
        long producerIdExpirationMs) {
    public StorageConfig {
        dataDir = Settings.DATA_DIR.check(dataDir);
        Settings.JOURNAL_BYTES.check(journalBytes);
        Settings.FLUSH_INTERVAL_MS.check(flushIntervalMs);
        Settings.INDEX_INTERVAL_BYTES.check((long) indexIntervalBytes);
        Settings.DISK_RESERVE_BYTES.check(diskReserveBytes);
        Settings.RECOVERY_THREADS.check((long) recoveryThreads);
        Settings.RETENTION_CHECK_INTERVAL_MS.check(retentionCheckIntervalMs);
        Settings.PRODUCER_ID_EXPIRATION_MS.check(producerIdExpirationMs);
    }

    /**
     * Rejects a list of directories, such as Kafka's {@code log.dirs}. Ratis would split the path
     * at a comma. With another separator, a directory that exists is taken to be meant.
     */
    public static void requireOneDirectory(Path dataDir) {
        String path = dataDir.toAbsolutePath().toString();
        if (path.contains(",") || (path.matches(".*[:; ]/.*") && !Files.isDirectory(dataDir))) {
            throw new ConfigRefusedException(
                    "data-dir '%s' looks like a list, but a broker has one data directory: give one path without a comma, and combine several disks with RAID or LVM"
                            .formatted(path));
        }
    }

    static StorageConfig from(SettingValues values) {
        return new StorageConfig(
                values.of(Settings.DATA_DIR),
                values.of(Settings.FLUSH),
                values.of(Settings.FLUSH_METHOD),
                values.of(Settings.JOURNAL_BYTES),
                values.of(Settings.FLUSH_INTERVAL_MS),
                values.intOf(Settings.INDEX_INTERVAL_BYTES),
                values.of(Settings.DISK_RESERVE_BYTES),
                values.intOf(Settings.RECOVERY_THREADS),
                values.of(Settings.RETENTION_CHECK_INTERVAL_MS),
                CompactionSettings.from(values),
                values.of(Settings.PRODUCER_ID_EXPIRATION_MS));
    }
}
