package io.mlog.groups.embed;

import io.mlog.services.coordinator.PartitionLoad;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One load of a partition into an embedded coordinator. The loaded state writes only in this load's
 * leader epoch, because it may lack the records of any later leader. The loader's executor owns the
 * methods that read.
 */
public final class CoordinatorLoad {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLoad.class);

    private final TopicPartition partition;
    private final int epoch;
    private final PartitionLoad reader;
    private final CoordinatorPlayback<CoordinatorRecord> playback;
    private final ShiftedLog log = new ShiftedLog();
    private volatile boolean cancelled;
    private long reportedOffset;
    private long records;
    private long bytes;

    CoordinatorLoad(
            TopicPartition partition,
            int epoch,
            PartitionLoad reader,
            CoordinatorPlayback<CoordinatorRecord> playback) {
        this.partition = partition;
        this.epoch = epoch;
        this.reader = reader;
        this.playback = playback;
    }

    /**
     * Passes every batch to a consumer that replays it into the {@link #playback}.
     *
     * @return false if the replay was abandoned, because the state no longer {@code fits}
     */
    public boolean replay(Consumer<RecordBatch> consumer, BooleanSupplier fits) {
        for (boolean more = true; more; ) {
            more = read(consumer);
            if (!fits.getAsBoolean()) {
                return false;
            }
            // The coordinator keeps replaced values until it learns that they are committed.
            if (reader.nextOffset() > reportedOffset) {
                reportedOffset = reader.nextOffset();
                playback.updateLastWrittenOffset(reportedOffset);
                playback.updateLastCommittedOffset(reportedOffset);
            }
        }
        return true;
    }

    /** Passes every batch to the consumer, ahead of a replay. */
    void scan(Consumer<RecordBatch> consumer) {
        while (read(consumer)) {
            // The consumer does the work.
        }
        reader.rewind();
    }

    private boolean read(Consumer<RecordBatch> consumer) {
        return reader.read(encoded -> {
            bytes += encoded.remaining();
            RecordBatch batch = MemoryRecords.readableRecords(encoded).batchIterator().next();
            batch.ensureValid();
            consumer.accept(batch);
        });
    }

    /** Returns null for a record type that this version does not know. */
    public @Nullable CoordinatorRecord decode(
            Deserializer<CoordinatorRecord> format, Record record) {
        records++;
        try {
            return format.deserialize(record.key(), record.value());
        } catch (Deserializer.UnknownRecordTypeException e) {
            LOG.warn(
                    "{} has a record of unknown type {} at offset {}, written by a newer version of mlog; skipping it",
                    partition,
                    e.unknownType(),
                    record.offset());
            return null;
        }
    }

    /** Runs the action unless the state was unloaded. A concurrent unloading waits for it. */
    public void unlessUnloaded(Runnable action) {
        reader.unlessCancelled(action);
    }

    public CoordinatorPlayback<CoordinatorRecord> playback() {
        return playback;
    }

    public int partition() {
        return partition.partition();
    }

    int epoch() {
        return epoch;
    }

    ShiftedLog log() {
        return log;
    }

    boolean isCancelled() {
        return cancelled;
    }

    void cancel() {
        cancelled = true;
        reader.cancel();
    }

    CoordinatorLoader.LoadSummary summary(long startMs) {
        return new CoordinatorLoader.LoadSummary(
                startMs, Time.SYSTEM.milliseconds(), 0, records, bytes);
    }
}
