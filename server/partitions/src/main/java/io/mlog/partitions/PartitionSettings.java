package io.mlog.partitions;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchLimits;
import io.mlog.records.Codec;
import io.mlog.records.KeyCheck;
import io.mlog.storage.compaction.CompactionConfig;
import java.util.Optional;

/** A topic's configuration in the form that its partitions use. */
public record PartitionSettings(TopicSettings topic) {
    /** How the topic is read and written by key. */
    public KeySettings keys() {
        return topic.keys();
    }

    KeyCheck keyCheck(int partition) {
        if (!keys().hasPartitioner()) {
            return topic.compact() ? KeyCheck.REQUIRED : KeyCheck.NONE;
        }
        return new KeyCheck(topic.compact(), keys().partitioner(), partition, topic.partitions());
    }

    BatchLimits limits(int maxBatches) {
        TopicSettings.Limits limits = topic.limits();
        boolean anyTime = stampsOnAppend();
        return new BatchLimits(
                Math.max(BatchHeader.SIZE, limits.batchBytes()),
                maxBatches,
                limits.recordBytes(),
                anyTime ? Long.MAX_VALUE : limits.pastMs(),
                anyTime ? Long.MAX_VALUE : limits.futureMs());
    }

    /** The codec of all batches; empty when producers choose it. */
    Optional<Codec> codec() {
        return switch (topic.compression()) {
            case PRODUCER -> Optional.empty();
            case UNCOMPRESSED -> Optional.of(Codec.NONE);
            case GZIP -> Optional.of(Codec.GZIP);
            case SNAPPY -> Optional.of(Codec.SNAPPY);
            case LZ4 -> Optional.of(Codec.LZ4);
            case ZSTD -> Optional.of(Codec.ZSTD);
        };
    }

    boolean stampsOnAppend() {
        return topic.timestampType() == TopicSettings.TimestampType.LOG_APPEND_TIME;
    }

    /** How long records are kept, -1 without limit. */
    long retentionMs() {
        return topic.delete() ? topic.retentionMs() : -1;
    }

    /** How many bytes of log are kept, -1 without limit. */
    long retentionBytes() {
        return topic.delete() ? topic.retentionBytes() : -1;
    }

    /** How the log is compacted; empty when it is not. */
    Optional<CompactionConfig> compaction() {
        TopicSettings.Compaction set = topic.compaction();
        return topic.compact()
                ? Optional.of(
                        new CompactionConfig(
                                set.minDirtyRatio(),
                                set.minLagMs(),
                                set.maxLagMs(),
                                set.deleteRetentionMs()))
                : Optional.empty();
    }
}
