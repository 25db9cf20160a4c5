package io.mlog.groups.embed;

import io.mlog.groups.embed.LoadEpochs.Tenure;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.Plural;
import io.mlog.services.CoordinatorLog;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer.UnknownRecordTypeException;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One reading of a partition into a coordinator's state. It goes from batch to batch, across gaps
 * left by compaction, and skips kinds of records that this version does not know.
 *
 * <p>The state can only be read as of offsets that were reported to it during the load. These are:
 * the high watermark, once everything below it was replayed; every end of a batch after it, since
 * the high watermark may move there; and some offsets below it, so that records replaced during a
 * long load need not be kept. One thread, used once.
 *
 * <p>A partition is normally read once, and counted in its ledger meanwhile. One that does not fit
 * into memory is read twice: first to count, then to replay the groups that were selected.
 */
final class LogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

    private static final int READ_BYTES = 1 << 20;

    private final TopicPartition partition;
    private final CoordinatorLog log;
    private final Tenure tenure;
    private final CoordinatorPlayback<CoordinatorRecord> playback;
    private final RecordObserver passing;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final long highWatermark;
    private final PartitionLedger ledger;

    /** Every offset has a topic name and a topic id: equal ones share an object. */
    private final Map<String, String> topicNames = new HashMap<>();

    private final Map<Uuid, Uuid> topicIds = new HashMap<>();

    private long written;
    private long committed;
    private long records;
    private long bytes;

    LogReplay(
            TopicPartition partition,
            CoordinatorLog log,
            Tenure tenure,
            CoordinatorPlayback<CoordinatorRecord> playback,
            RecordObserver passing,
            PartitionLedger ledger) {
        this.ledger = ledger;
        this.partition = partition;
        this.log = log;
        this.tenure = tenure;
        this.playback = playback;
        this.passing = passing;
        this.highWatermark = log.highWatermark();
    }

    long records() {
        return records;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Counts and replays every record. Like the other readings, it throws when the log cannot be
     * read or contains other records than a coordinator's.
     *
     * @return false when it gave up, because the state would take more than {@code roomBytes}
     */
    boolean replayAll(long roomBytes) {
        read(Pass.ALL, roomBytes);
        return ledger.totalBytes() <= roomBytes;
    }

    /** Counts every record and replays none. */
    void count() {
        read(Pass.COUNT, Long.MAX_VALUE);
    }

    /** Replays the records of the groups that the ledger has selected. */
    void replaySelected() {
        read(Pass.SELECTED, Long.MAX_VALUE);
    }

    private enum Pass {
        ALL,
        COUNT,
        SELECTED
    }

    private void read(Pass pass, long roomBytes) {
        long position = log.startOffset();
        while (position < log.endOffset() && !tenure.superseded()) {
            ByteBuffer read = log.read(position, READ_BYTES);
            if (!read.hasRemaining()) {
                break;
            }
            bytes += read.remaining();
            position = read(pass, read, position);
            if (ledger.totalBytes() > roomBytes) {
                return;
            }
            if (pass != Pass.COUNT && position <= highWatermark) {
                commit(position);
            }
        }
        if (pass != Pass.COUNT) {
            commit(Math.min(highWatermark, log.endOffset()));
        }
    }

    private long read(Pass pass, ByteBuffer read, long from) {
        long position = from;
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(read).batches()) {
            if (tenure.superseded()) {
                return position;
            }
            if (batch.nextOffset() <= position) {
                continue;
            }
            batch.ensureValid();
            position = batch.nextOffset();
            if (pass == Pass.COUNT) {
                read(pass, batch);
                continue;
            }
            if (position > highWatermark) {
                commit(Math.min(highWatermark, batch.baseOffset()));
            }
            read(pass, batch);
            passing.batchEnds(partition.partition());
            if (position > highWatermark) {
                wrote(position);
            }
        }
        if (position == from) {
            throw new IllegalStateException(
                    "no batch at or after offset "
                            + from
                            + " in "
                            + Plural.of(read.limit(), "byte")
                            + " of "
                            + partition);
        }
        return position;
    }

    private void read(Pass pass, MutableRecordBatch batch) {
        for (Record record : batch) {
            records++;
            if (batch.isControlBatch()) {
                readMarker(pass, batch, record);
            } else {
                read(pass, batch, record);
            }
        }
    }

    private void readMarker(Pass pass, MutableRecordBatch batch, Record record) {
        ControlRecordType type = ControlRecordType.parse(record.key());
        if (type != ControlRecordType.COMMIT && type != ControlRecordType.ABORT) {
            return;
        }
        boolean commit = type == ControlRecordType.COMMIT;
        if (pass != Pass.SELECTED) {
            ledger.endTransaction(batch.producerId(), commit);
        }
        if (pass != Pass.COUNT) {
            playback.replayEndTransactionMarker(
                    batch.producerId(), batch.producerEpoch(), TransactionResult.forId(commit));
            passing.ended(partition.partition(), batch.producerId(), record.timestamp(), commit);
        }
    }

    private void read(Pass pass, MutableRecordBatch batch, Record record) {
        CoordinatorRecord decoded;
        try {
            decoded = serde.deserialize(record.key(), record.value());
        } catch (UnknownRecordTypeException e) {
            LOG.warn(
                    "{} has a record of unknown type {} at offset {}, written by a newer version of mlog; skipping it",
                    partition,
                    e.unknownType(),
                    record.offset());
            return;
        }
        share(decoded);
        if (pass != Pass.SELECTED) {
            ledger.apply(
                    record.offset(),
                    record.timestamp(),
                    batch.producerId(),
                    decoded,
                    record.valueSize());
        }
        if (pass == Pass.COUNT
                || (pass == Pass.SELECTED && !ledger.isSelected(record.offset(), decoded.key()))) {
            return;
        }
        playback.replay(record.offset(), batch.producerId(), batch.producerEpoch(), decoded);
        if (batch.isTransactional()) {
            passing.staged(partition.partition(), batch.producerId(), decoded);
        } else {
            passing.loaded(partition.partition(), record.timestamp(), decoded);
        }
    }

    /** The coordinator keeps the decoded objects, a third of an offset's size without this. */
    private void share(CoordinatorRecord record) {
        if (record.key() instanceof OffsetCommitKey key
                && record.value() != null
                && record.value().message() instanceof OffsetCommitValue value) {
            key.setTopic(topicNames.computeIfAbsent(key.topic(), name -> name));
            value.setTopicId(topicIds.computeIfAbsent(value.topicId(), id -> id));
            if (value.metadata().isEmpty()) {
                value.setMetadata("");
            }
        }
    }

    private void wrote(long offset) {
        if (offset > written) {
            playback.updateLastWrittenOffset(offset);
            written = offset;
        }
    }

    private void commit(long offset) {
        wrote(offset);
        if (offset > committed) {
            playback.updateLastCommittedOffset(offset);
            committed = offset;
        }
    }
}
