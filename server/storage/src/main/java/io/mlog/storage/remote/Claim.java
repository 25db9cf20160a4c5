package io.mlog.storage.remote;

import io.mlog.model.TopicIdPartition;
import java.util.List;

/**
 * The remote logs of another cluster that a restore uses.
 *
 * @param name of this object
 * @param source ID of the cluster that wrote the restored backup
 * @param bytes size of the restored records
 */
public record Claim(String name, String source, long backupIndex, long bytes, List<Log> logs) {
    public Claim {
        logs = List.copyOf(logs);
    }

    /**
     * The manifest of one partition in that backup.
     *
     * @param leaderEpoch -1 if the partition has no manifest
     * @param leftOut whether the partition is restored without its records
     */
    public record Log(
            TopicIdPartition partition,
            int sequence,
            int leaderEpoch,
            long nonce,
            boolean leftOut) {}
}
