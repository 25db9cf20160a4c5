package io.mlog.links.rollback;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.mlog.core.producer.ProducerStates;
import io.mlog.links.sync.KeyHash;
import io.mlog.links.sync.Leaders;
import io.mlog.links.sync.PartOfRoom;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one partition's committed records since the cutover to Kafka, at the same offsets.
 *
 * <p>Kafka's log is the stored position. Every attempt first compares what Kafka has after {@link
 * #position} with the local log, so it continues after a lost response or a controller change, and
 * stops if another writer has taken an offset. The batches are idempotent, and a repeated batch has
 * the same producer ID and sequence. {@link Fillers} does the same for markers. One thread; every
 * step reads one fetch.
 *
 * <p>Kafka's compaction, retention or DeleteRecords may have removed what an aborted rollback
 * returned. Such offsets are accepted if the abort has recorded them, or if a returned batch
 * follows them, because a rollback writes only after it has compared all earlier offsets.
 */
final class PartitionReplay {
    private static final int MAX_FILLERS_PER_REQUEST = 500;
    private static final int MAX_BATCH_BYTES = 1 << 30;

    /** Keeps {@link #filled} at about a megabyte. */
    private static final int MAX_FILLED_KEYS = 15_000;

    private final Leaders local;
    private final TopicPartition partition;
    private final long cutoverOffset;
    private final boolean compacted;
    private final Fillers fillers;
    private final Runnable progressed;

    /**
     * The records at whose offsets Kafka has a filler, by key. Replicas compact independently, so
     * an earlier leader may have lacked them. A later record must replace each one.
     */
    private final Map<Long, Long> filled = new HashMap<>();

    private long position;

    /** Below this offset, whatever Kafka has removed is known to have come from a rollback. */
    private long returnedOffset;

    /** The offset after the last one that Kafka has removed, and that needs such evidence. */
    private long removedEnd;

    private long producerId = BatchHeader.NO_PRODUCER_ID;
    private int sequence;

    /**
     * @param returnedOffset as the last abort has recorded it, or else the cutover offset
     * @param progressed runs whenever the position has advanced, and may throw to end the step
     */
    PartitionReplay(
            Leaders local,
            TopicPartition partition,
            long cutoverOffset,
            long returnedOffset,
            boolean compacted,
            Fillers fillers,
            Runnable progressed) {
        this.local = local;
        this.partition = partition;
        this.cutoverOffset = cutoverOffset;
        this.returnedOffset = returnedOffset;
        this.compacted = compacted;
        this.fillers = fillers;
        this.progressed = progressed;
        this.position = cutoverOffset;
    }

    /**
     * One attempt to return the offsets below {@code localEnd}, of which Kafka has reached {@code
     * sourceEnd}.
     */
    void run(Leaders source, long sourceEnd, long localEnd, int batchBytes, Room room) {
        begin(sourceEnd);
        while (position < localEnd) {
            if (position < sourceEnd) {
                compare(source, sourceEnd, true, room);
            } else {
                requireFilledReplaced(localEnd, room);
                write(source, localEnd, batchBytes, room);
            }
            room.giveBackAll();
        }
        requireFilledReplaced(localEnd, room);
    }

    /** Throws unless compaction explains every filler at the offset of a local record. */
    void requireFilledReplaced(long localEnd, Room room) {
        long from = filled.isEmpty() ? localEnd : Collections.min(filled.values());
        while (!filled.isEmpty() && from < localEnd) {
            from = Math.max(from, local.logStartOffset(partition));
            Room fetch = new PartOfRoom(room);
            try (FetchedRecords here =
                    new FetchedRecords(local, partition, from, READ_COMMITTED, fetch)) {
                for (LogRecord later = here.next(localEnd);
                        later != null;
                        later = here.next(localEnd)) {
                    long offset = later.offset();
                    filled.computeIfPresent(
                            KeyHash.of(later.key()),
                            (_, earlier) -> earlier < offset ? null : earlier);
                }
                from = here.endOffset();
            } finally {
                fetch.giveBackAll();
            }
            progressed.run();
        }
        if (!filled.isEmpty()) {
            throw taken(Collections.min(filled.values()));
        }
    }

    /** Below this offset, Kafka is known to have the local committed records and no others. */
    long position() {
        return position;
    }

    /** The end of the offsets that are known to be returned, also after a failed comparison. */
    long returnedOffset() {
        return returnedOffset;
    }

    /** Begins an attempt, at the cutover offset again if Kafka has lost returned records. */
    void begin(long sourceEnd) {
        if (sourceEnd < cutoverOffset) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "%s ends at offset %d on the source, below its cutover offset %d: the source has lost records, so the topic cannot be rolled back"
                            .formatted(partition, sourceEnd, cutoverOffset));
        }
        returnedOffset = Math.min(returnedOffset, sourceEnd);
        if (sourceEnd < position) {
            position = cutoverOffset;
            removedEnd = 0;
            filled.clear();
            restartProducers();
        }
    }

    /**
     * Compares offsets below {@code end}, which both logs have reached.
     *
     * @param resumed whether a rollback is under way. Offsets that Kafka has removed then count as
     *     returned without further evidence.
     */
    void compare(Leaders source, long end, boolean resumed, Room room) {
        if (filled.size() >= MAX_FILLED_KEYS) {
            requireFilledReplaced(local.lastStableOffset(partition), room);
        }
        long sourceStart = source.logStartOffset(partition);
        if (position < sourceStart) {
            long limit = Math.min(sourceStart, end);
            removedBefore(limit, resumed);
            restartProducers();
            compared(limit, end);
            return;
        }
        long localStart = Math.max(position, local.logStartOffset(partition));
        try (FetchedRecords there =
                        new FetchedRecords(source, partition, position, READ_UNCOMMITTED, room);
                FetchedRecords here =
                        localStart < end
                                ? new FetchedRecords(
                                        local, partition, localStart, READ_COMMITTED, room)
                                : null) {
            long limit =
                    Math.min(
                            Math.min(end, there.endOffset()),
                            here == null ? end : here.endOffset());
            compare(there, () -> here == null ? null : here.next(limit), limit, resumed);
            there.batches()
                    .filter(batch ->
                            isReplayed(BatchHeader.producerId(batch, 0))
                                    && BatchHeader.lastOffset(batch, 0) < limit)
                    .forEach(batch -> {
                        // Compaction may have emptied the batch.
                        returnedBefore(BatchHeader.lastOffset(batch, 0) + 1);
                        continueAfter(batch);
                    });
            compared(limit, end);
        }
    }

    private void removedBefore(long offset, boolean resumed) {
        if (resumed) {
            returnedBefore(offset);
        } else {
            removedEnd = offset;
        }
    }

    private void returnedBefore(long offset) {
        returnedOffset = Math.max(returnedOffset, offset);
    }

    private void compared(long offset, long end) {
        if (offset >= end && removedEnd > returnedOffset) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "offset %d of %s was written on the source since the cutover and was removed there, and no rollback is known to have written it: select other topics with --topics, or copy this topic back with MirrorMaker"
                            .formatted(returnedOffset, partition));
        }
        advance(offset);
    }

    private void compare(
            FetchedRecords there, Supplier<@Nullable LogRecord> here, long limit, boolean resumed) {
        LogRecord own = here.get();
        LogRecord other = there.next(limit);
        while (own != null || other != null) {
            if (own != null && (other == null || own.offset() < other.offset())) {
                removedBefore(own.offset() + 1, resumed);
                own = here.get();
            } else if (other != null) {
                require(there.isMarker() || isReplayed(there.producerId()), other.offset());
                if (own != null && own.offset() == other.offset() && isFillerFor(there, own)) {
                    filled.put(KeyHash.of(own.key()), own.offset());
                    own = here.get();
                } else if (own != null && own.offset() == other.offset()) {
                    long timestampMs =
                            there.hasLogAppendTime() ? other.timestampMs() : own.timestampMs();
                    LogRecord expected =
                            new LogRecord(
                                    own.offset(),
                                    timestampMs,
                                    own.key(),
                                    own.value(),
                                    own.headers());
                    require(!there.isMarker() && other.equals(expected), own.offset());
                    own = here.get();
                }
                if (isReplayed(there.producerId())) {
                    returnedBefore(other.offset() + 1);
                }
                other = there.next(limit);
            }
        }
    }

    private boolean isFillerFor(FetchedRecords there, LogRecord own) {
        return compacted && own.key() != null && there.isMarker() && isReplayed(there.producerId());
    }

    /**
     * Writes offsets below {@code end}. Kafka's log must end at {@link #position}.
     *
     * @param batchBytes the size of a batch before compression, unless one record is larger
     */
    void write(Leaders source, long end, int batchBytes, Room room) {
        ReplayWriter writer = new ReplayWriter(source, partition);
        long localStart = local.logStartOffset(partition);
        if (position < localStart) {
            fillUpTo(writer, Math.min(localStart, end));
            return;
        }
        try (FetchedRecords here =
                new FetchedRecords(local, partition, position, READ_COMMITTED, room)) {
            RecordBatchBuilder builder = new RecordBatchBuilder(BatchHeader.SIZE, MAX_BATCH_BYTES);
            LogRecord record = here.next(end);
            while (record != null) {
                fillUpTo(writer, record.offset());
                // The builder has a plain and a compressed buffer, and each grows by doubling.
                long builderBytes = 3 * Math.max(batchBytes, FetchedRecords.sizeBytes(record));
                room.take(builderBytes);
                builder.reset(here.codec());
                builder.producer(
                        isReplayed(producerId) ? producerId : ReplayWriter.producerIdAt(position),
                        (short) 0,
                        sequence);
                do {
                    if (!builder.append(
                            Math.max(-1, record.timestampMs()),
                            record.key(),
                            record.value(),
                            record.headers())) {
                        throw Room.tooLarge(FetchedRecords.sizeBytes(record), MAX_BATCH_BYTES);
                    }
                    record = here.next(end);
                } while (record != null
                        && record.offset() == position + builder.count()
                        && builder.sizeBytes() + FetchedRecords.sizeBytes(record) <= batchBytes);
                ByteBuffer batch = builder.build();
                writer.produce(position, batch);
                continueAfter(batch);
                room.giveBack(builderBytes);
                advance(position + builder.count());
            }
            fillUpTo(writer, Math.min(end, here.endOffset()));
        }
    }

    private void fillUpTo(ReplayWriter writer, long offset) {
        if (offset - position >= ProducerStates.DISTANT_OFFSETS) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "%s has no records between offsets %d and %d, as after a restore: Kafka cannot skip that many offsets, so the topic cannot be rolled back"
                            .formatted(partition, position, offset));
        }
        while (position < offset) {
            int count = (int) Math.min(MAX_FILLERS_PER_REQUEST, offset - position);
            List<MarkerBatch> markers = fillers.next(position, count);
            writer.fill(position, markers);
            fillers.confirm(markers.size());
            advance(position + markers.size());
        }
    }

    private void continueAfter(ByteBuffer batch) {
        if (BatchHeader.control(batch, 0)) {
            MarkerBatch.read(batch, 0).ifPresentOrElse(fillers::continueAfter, fillers::restart);
            return;
        }
        producerId = BatchHeader.producerId(batch, 0);
        sequence =
                (BatchHeader.baseSequence(batch, 0) + BatchHeader.lastOffsetDelta(batch, 0) + 1)
                        & Integer.MAX_VALUE;
    }

    /** Changes the producer IDs, because Kafka's log no longer shows what they wrote last. */
    private void restartProducers() {
        producerId = BatchHeader.NO_PRODUCER_ID;
        sequence = 0;
        fillers.restart();
    }

    private static boolean isReplayed(long producerId) {
        return producerId >= ReplayWriter.FIRST_PRODUCER_ID;
    }

    private void advance(long offset) {
        position = offset;
        progressed.run();
    }

    private void require(boolean same, long offset) {
        if (!same) {
            throw taken(offset);
        }
    }

    /** The error for an offset that another write has used on the source. */
    MlogException taken(long offset) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "another write has taken offset %d of %s on the source since the cutover, so the records of this cluster cannot keep their offsets: select other topics with --topics, or copy this topic back with MirrorMaker"
                        .formatted(offset, partition));
    }
}
