package io.mlog.core.kept;

import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import java.util.List;

/**
 * The kept log of one partition on one broker.
 *
 * @param id of the entry in the metadata, or of the data that was set aside
 * @param topic the name of the topic that had the records
 * @param committedOffset the broker knew that every record below it was committed
 * @param exact whether the broker also knew that no later record was committed
 * @param lastEpoch the leader epoch of the last record, or -1
 * @param holes the ascending ranges between the start and the end that are missing or corrupt
 */
public record KeptReplica(
        int brokerId,
        TopicId id,
        String topic,
        int partition,
        Kind kind,
        long startOffset,
        long endOffset,
        long committedOffset,
        boolean exact,
        int lastEpoch,
        long bytes,
        List<OffsetGap> holes) {
    public KeptReplica {
        holes = List.copyOf(holes);
    }

    /** A log without known holes. */
    public KeptReplica(
            int brokerId,
            TopicId id,
            String topic,
            int partition,
            Kind kind,
            long startOffset,
            long endOffset,
            long committedOffset,
            boolean exact,
            int lastEpoch,
            long bytes) {
        this(
                brokerId,
                id,
                topic,
                partition,
                kind,
                startOffset,
                endOffset,
                committedOffset,
                exact,
                lastEpoch,
                bytes,
                List.of());
    }

    /** Some of these offsets, as another broker will have them. The size is an estimate. */
    KeptReplica part(int holder, long from, long to) {
        long share = (long) ((double) bytes * (to - from) / (endOffset - startOffset));
        return new KeptReplica(
                holder, id, topic, partition, kind, from, to, to, exact, lastEpoch, share);
    }

    /** Why the log is kept. */
    public enum Kind {
        DELETED,
        RETENTION,
        /** The directory of a topic that the metadata does not know. */
        UNKNOWN,
        /** Records that a truncation has set aside. */
        TRUNCATED
    }
}
