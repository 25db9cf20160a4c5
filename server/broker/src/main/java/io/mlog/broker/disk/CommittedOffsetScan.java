package io.mlog.broker.disk;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the highest committed offsets of some partitions in this broker's replicas of {@code
 * __consumer_offsets}. It runs at startup, before any coordinator has loaded its groups. One use,
 * one thread; blocks.
 *
 * <p>The key of a commit is its type (0 or 1), the group, the topic and the partition. Every
 * version of the value begins with that version (2 bytes) and the offset.
 */
final class CommittedOffsetScan {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedOffsetScan.class);
    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_BATCH_BYTES = 64 << 20;

    private final Map<TopicPartition, Long> knownEnds;
    private final Map<Key, Long> commits = new HashMap<>();

    private record Key(String group, TopicPartition partition) {}

    /**
     * Reads nothing yet.
     *
     * @param knownEnds for each wanted partition, an offset that its log has certainly reached
     */
    CommittedOffsetScan(Map<TopicPartition, Long> knownEnds) {
        this.knownEnds = knownEnds;
    }

    /** Returns the known ends, each raised to the highest committed offset of its partition. */
    Map<TopicPartition, Long> run(List<PartitionLog> offsetLogs) {
        for (PartitionLog log : knownEnds.isEmpty() ? List.<PartitionLog>of() : offsetLogs) {
            try {
                read(log);
            } catch (IOException
                    | MlogException
                    | BufferUnderflowException
                    | IllegalArgumentException e) {
                LOG.warn(
                        "cannot read all committed offsets in {}: {}",
                        log.topicPartition(),
                        e.toString());
            }
        }
        Map<TopicPartition, Long> ends = new HashMap<>(knownEnds);
        commits.forEach((key, offset) -> {
            // A client can commit any number, so an offset far after the known end proves nothing.
            if (offset <= knownEnds.getOrDefault(key.partition, 0L) + RemoteLog.GAP_OFFSETS) {
                ends.merge(key.partition, offset, Math::max);
            }
        });
        return ends;
    }

    private void read(PartitionLog log) throws IOException {
        long next = log.logStartOffset();
        for (boolean advanced = true; advanced && next < log.logEndOffset(); ) {
            RecordsSlice slice = log.read(next, READ_BYTES, log.logEndOffset(), true);
            try {
                advanced = slice.sizeBytes() > 0;
                BatchIterator batches = new BatchIterator(slice, ByteBuffer::allocate);
                while (batches.next()) {
                    readBatch(batches.buffer(), batches.at());
                    next = BatchHeader.lastOffset(batches.buffer(), batches.at()) + 1;
                }
            } finally {
                slice.release();
            }
        }
    }

    /** The commit of an aborted transaction counts too, because its consumer has read that far. */
    private void readBatch(ByteBuffer batches, int at) {
        if (!BatchHeader.control(batches, at)) {
            try (RecordReader records = RecordReader.open(batches, at, MAX_BATCH_BYTES)) {
                records.forEachRemaining(this::readRecord);
            }
        }
    }

    private void readRecord(LogRecord record) {
        ByteBuffer key = record.key();
        if (key == null || Short.toUnsignedInt(key.getShort()) > 1) {
            return;
        }
        Key commit = new Key(string(key), new TopicPartition(string(key), key.getInt()));
        ByteBuffer value = record.value();
        if (value == null) {
            commits.remove(commit);
        } else if (knownEnds.containsKey(commit.partition)) {
            var _ = value.getShort();
            commits.put(commit, value.getLong());
        }
    }

    private static String string(ByteBuffer source) {
        byte[] bytes = new byte[Short.toUnsignedInt(source.getShort())];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
