package io.mlog.partitions;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.metadata.image.TopicSettings.Compaction;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;

/** Configurations of topics: batches up to 1 MiB, all records are kept. */
public final class TestSettings {
    private static final Compaction NONE = new Compaction(0.5, 0, Long.MAX_VALUE, 0);

    private TestSettings() {}

    public static PartitionSettings of(Durability flush) {
        return of(flush, false, NONE);
    }

    /** Only the latest record of each key is kept. */
    public static PartitionSettings compacted(Durability flush, Compaction how) {
        return of(flush, true, how);
    }

    /** Of a topic with one replica that sets these. */
    static PartitionSettings of(Map<String, String> configs) {
        PartitionImage partition = new PartitionImage(0, List.of(1), List.of(1), 1, 0, 0);
        return new PartitionSettings(
                TopicSettings.of(
                        new TopicImage("t", new TopicId(1, 1), List.of(partition), configs),
                        Map.of()));
    }

    private static PartitionSettings of(Durability flush, boolean compact, Compaction how) {
        return of(
                Map.of(
                        "cleanup.policy", compact ? "compact" : "delete",
                        "flush", flush == Durability.GROUP ? "group" : "os",
                        "segment.ms", Long.toString(Long.MAX_VALUE),
                        "max.message.bytes", Integer.toString(1 << 20),
                        "min.cleanable.dirty.ratio", Double.toString(how.minDirtyRatio()),
                        "min.compaction.lag.ms", Long.toString(how.minLagMs()),
                        "max.compaction.lag.ms", Long.toString(how.maxLagMs()),
                        "delete.retention.ms", Long.toString(how.deleteRetentionMs())));
    }
}
