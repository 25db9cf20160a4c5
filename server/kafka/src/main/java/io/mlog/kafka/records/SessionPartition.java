package io.mlog.kafka.records;

import io.mlog.services.records.FetchMarks;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.WatchedPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * The last request for one partition of a {@link FetchSession}, and the last response for it. The
 * session's monitor guards the response and the order; the connection's event loop writes the rest.
 */
public final class SessionPartition extends WatchedPartition {
    private static final long UNKNOWN = -1;
    private static final int NO_REPLICA = -1;

    /** Partitions are served in ascending order of this number. */
    long order;

    private PartitionFetchRequest asked;
    private @Nullable String topic;
    private long highWatermark = UNKNOWN;
    private long lastStableOffset = UNKNOWN;
    private long logStartOffset = UNKNOWN;

    SessionPartition(FetchMarks marks, PartitionFetchRequest asked, long order) {
        super(marks);
        this.asked = asked;
        this.order = order;
    }

    PartitionFetchRequest asked() {
        return asked;
    }

    void ask(PartitionFetchRequest next) {
        asked = next.withKeyOf(asked);
        mark();
    }

    /** Sets the topic for which the consumer is authorized; null if the request is rejected. */
    void admit(@Nullable String name) {
        topic = name;
    }

    @Override
    protected @Nullable PartitionFetch wanted() {
        String name = topic;
        return name == null ? null : asked.named(name);
    }

    /** Fills the entry of a partition that was not visited with the last response. */
    PartitionData unchanged(PartitionData entry) {
        return entry.setHighWatermark(highWatermark)
                .setLastStableOffset(lastStableOffset)
                .setLogStartOffset(logStartOffset);
    }

    /** Whether a response has something new for the consumer. */
    boolean learns(PartitionData entry) {
        boolean rejected =
                entry.errorCode() != 0
                        || entry.preferredReadReplica() != NO_REPLICA
                        || entry.divergingEpoch().epoch() >= 0;
        if (rejected) {
            mark();
        }
        boolean news =
                rejected
                        || entry.records().sizeInBytes() > 0
                        || entry.highWatermark() != highWatermark
                        || entry.lastStableOffset() != lastStableOffset
                        || entry.logStartOffset() != logStartOffset;
        lastStableOffset = entry.lastStableOffset();
        logStartOffset = entry.logStartOffset();
        // The end of an error is news, whatever the high watermark is then.
        highWatermark = entry.errorCode() == 0 ? entry.highWatermark() : UNKNOWN;
        return news;
    }
}
