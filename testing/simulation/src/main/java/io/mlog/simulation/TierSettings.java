package io.mlog.simulation;

import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.tiering.TieringSettings;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * How a simulated cluster uses the remote store. A retention limit of -1 means no limit.
 *
 * @param segmentMs also limits the time over which uploads are merged
 * @param cacheBytes size of each broker's cache of remote records
 * @param bufferBytes size of the buffers through which objects are streamed
 * @param idempotent whether producers use sequences. If they do not, a run may delete or lose
 *     batches that a producer still sends again.
 * @param compacted whether the topic is a compacted one, for which the store is only a backup. No
 *     compaction runs.
 */
record TierSettings(
        long uploadMs,
        long deleteDelayMs,
        long localRetentionMs,
        long localRetentionBytes,
        long retentionMs,
        long retentionBytes,
        long segmentMs,
        long cacheBytes,
        int bufferBytes,
        boolean idempotent,
        boolean compacted) {
    private static final long DAY_MS = 86_400_000;
    private static final long MONTH_MS = 30 * DAY_MS;

    /** Records leave the local disk as soon as they are uploaded, and stay in the store. */
    static final TierSettings PLAIN =
            new TierSettings(100, 300, 1, -1, -1, -1, DAY_MS, 1 << 20, 512, true, false);

    /** The settings that a seed chooses. */
    static TierSettings chosenBy(RandomGenerator random, boolean transactions, boolean compacted) {
        boolean idempotent = transactions || random.nextBoolean();
        boolean localBySize = random.nextInt(3) == 0;
        return new TierSettings(
                100 + random.nextInt(400),
                100 + random.nextInt(500),
                localBySize ? -2 : 1 + random.nextInt(600),
                localBySize ? 1 + random.nextInt(3000) : -2,
                !idempotent && random.nextInt(3) == 0 ? 700 + random.nextInt(4000) : -1,
                !idempotent && random.nextInt(3) == 0 ? 3000 + random.nextInt(20_000) : -1,
                random.nextInt(4) == 0 ? 1 + random.nextInt(1000) : DAY_MS,
                random.nextInt(4) == 0 ? 8000 + random.nextInt(30_000) : 1 << 20,
                random.nextBoolean() ? 7 + random.nextInt(200) : 8192,
                idempotent,
                compacted);
    }

    TierSettings withRetentionBytes(long other) {
        return new TierSettings(
                uploadMs,
                deleteDelayMs,
                localRetentionMs,
                localRetentionBytes,
                retentionMs,
                other,
                segmentMs,
                cacheBytes,
                bufferBytes,
                false,
                compacted);
    }

    TierSettings withRetentionMs(long other) {
        return new TierSettings(
                uploadMs,
                deleteDelayMs,
                localRetentionMs,
                localRetentionBytes,
                other,
                retentionBytes,
                segmentMs,
                cacheBytes,
                bufferBytes,
                false,
                compacted);
    }

    /** Each upload stays an object of its own. */
    TierSettings withoutMerges() {
        return new TierSettings(
                uploadMs,
                deleteDelayMs,
                localRetentionMs,
                localRetentionBytes,
                retentionMs,
                retentionBytes,
                1,
                cacheBytes,
                bufferBytes,
                idempotent,
                compacted);
    }

    /** The retention is much longer than a run, and the brokers compare their clocks. */
    TierSettings withClockSteps() {
        return withRetentionMs(MONTH_MS);
    }

    boolean hasClockSteps() {
        return retentionMs == MONTH_MS;
    }

    /** The invariants can tell the age of a record only if no clock jumps. */
    boolean needsSteadyClocks() {
        return retentionMs >= 0;
    }

    TieringSettings ofBroker() {
        return new TieringSettings(true, uploadMs, 1 << 30, deleteDelayMs, DAY_MS, "_schemas");
    }

    /** Simulated producers use one fixed timestamp, so the broker stamps the batches. */
    Map<String, String> topicConfigs() {
        return Map.of(
                TopicConfigs.REMOTE_STORAGE_ENABLE,
                "true",
                TopicConfigs.MESSAGE_TIMESTAMP_TYPE,
                "LogAppendTime",
                TopicConfigs.LOCAL_RETENTION_MS,
                Long.toString(localRetentionMs),
                TopicConfigs.LOCAL_RETENTION_BYTES,
                Long.toString(localRetentionBytes),
                TopicConfigs.CLEANUP_POLICY,
                compacted ? "compact,delete" : "delete",
                TopicConfigs.SEGMENT_MS,
                Long.toString(segmentMs),
                TopicConfigs.RETENTION_MS,
                Long.toString(retentionMs),
                TopicConfigs.RETENTION_BYTES,
                Long.toString(retentionBytes));
    }
}
