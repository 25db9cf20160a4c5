package io.mlog.links.rollback;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;

import io.mlog.core.producer.ProducerStates;
import io.mlog.links.setup.RollbackNeeds.Limits;
import io.mlog.links.sync.Leaders;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.Room;
import java.time.Instant;
import java.util.Optional;

/**
 * What the records that one partition still has to return demand of Kafka. It reads them once, and
 * continues when the log has grown. One thread.
 */
final class RecordSurvey {
    /** A timestamp must still be accepted when its record is written. */
    private static final long AGE_MARGIN_MS = 60_000;

    private final Leaders local;
    private final TopicPartition partition;
    private long position;
    private long largestHole;
    private long lastRecordEnd;
    private long largestBytes;
    private long oldestMs = Long.MAX_VALUE;
    private long newestMs = Long.MIN_VALUE;
    private boolean keyless;

    RecordSurvey(Leaders local, TopicPartition partition, long from) {
        this.local = local;
        this.partition = partition;
        this.position = from;
        this.lastRecordEnd = from;
    }

    long position() {
        return position;
    }

    /** Reads one fetch below {@code end}, which is at most the last stable offset. */
    void advance(long end, Room room) {
        position = Math.max(position, local.logStartOffset(partition));
        if (position < end) {
            try (FetchedRecords here =
                    new FetchedRecords(local, partition, position, READ_COMMITTED, room)) {
                for (LogRecord record = here.next(end); record != null; record = here.next(end)) {
                    add(record, here.batchBytes());
                }
                position = Math.min(end, here.endOffset());
            }
        }
        largestHole = Math.max(largestHole, position - lastRecordEnd);
    }

    private void add(LogRecord record, int batchBytes) {
        largestHole = Math.max(largestHole, record.offset() - lastRecordEnd);
        lastRecordEnd = record.offset() + 1;
        // A large record gets a batch of its own, with the same codec.
        largestBytes =
                Math.max(
                        largestBytes,
                        Math.min(batchBytes, BatchHeader.SIZE + FetchedRecords.sizeBytes(record)));
        keyless |= record.key() == null;
        if (record.timestampMs() >= 0) {
            oldestMs = Math.min(oldestMs, record.timestampMs());
            newestMs = Math.max(newestMs, record.timestampMs());
        }
    }

    /** Whether an offset has no committed record, so that an abort marker must fill it. */
    boolean hasHoles() {
        return largestHole > 0;
    }

    /**
     * Why Kafka would reject a record.
     *
     * @param maxMessageBytes the limit without the fence
     */
    Optional<String> rejection(Limits limits, long maxMessageBytes, long nowMs) {
        String reason = null;
        if (largestHole >= ProducerStates.DISTANT_OFFSETS) {
            reason =
                    "skips %d offsets, as after a restore, which Kafka cannot do"
                            .formatted(largestHole);
        } else if (largestBytes > Math.min(maxMessageBytes, limits.segmentBytes())) {
            reason =
                    "has a record of %d bytes: raise the topic's %s on the source"
                            .formatted(
                                    largestBytes,
                                    largestBytes > maxMessageBytes
                                            ? "max.message.bytes"
                                            : "segment.bytes");
        } else if (oldestMs <= newestMs && nowMs - oldestMs > limits.beforeMs() - AGE_MARGIN_MS) {
            reason =
                    "has a record from %s: raise the topic's message.timestamp.before.max.ms on the source"
                            .formatted(Instant.ofEpochMilli(oldestMs));
        } else if (oldestMs <= newestMs && newestMs - nowMs > limits.afterMs()) {
            reason =
                    "has a record dated %s: raise the topic's message.timestamp.after.max.ms on the source"
                            .formatted(Instant.ofEpochMilli(newestMs));
        } else if (keyless && limits.compacted()) {
            reason =
                    "has a record without a key: remove compact from the topic's cleanup.policy on the source";
        }
        return Optional.ofNullable(reason).map(text -> partition + " " + text);
    }
}
