package io.mlog.core.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The records of {@code __transaction_state}, in Kafka's format, so that its tools read them.
 *
 * <pre>
 * key     int16   type: 0
 *         string  transactional id
 * value   int16   version: 1; also read is 0, which has lengths of fixed width and no tags
 *         int64   producer id
 *         int16   epoch
 *         int32   time-out in ms
 *         int8    state
 *         array   topics, each a name and an array of int32 partitions; null in EMPTY
 *         int64   time of this record
 *         int64   time of the transaction's start
 * tag 0   int64   previous producer id, unless -1
 * tag 1   int64   next producer id, unless -1
 * tag 2   int16   transaction version, if 2
 * </pre>
 *
 * A topic has the tag 10000, which is mlog's own: an int32 count, and that many topic IDs.
 *
 * <p>Reading skips unknown tags, does not move the buffer's position, and throws {@link
 * IllegalArgumentException} for bytes that are no such record.
 */
public final class TransactionRecords {
    static final int MAX_ID_BYTES = Short.MAX_VALUE;

    private static final short KEY_TYPE = 0;
    private static final short VALUE_VERSION = 1;
    private static final int PREVIOUS_ID_TAG = 0;
    private static final int NEXT_ID_TAG = 1;
    private static final int VERSION_TAG = 2;
    private static final int TOPIC_IDS_TAG = 10_000;
    private static final Comparator<TopicId> BY_BITS =
            Comparator.comparingLong(TopicId::mostSignificantBits)
                    .thenComparingLong(TopicId::leastSignificantBits);
    private static final List<TransactionState> STATES_BY_CODE =
            List.of(
                    TransactionState.EMPTY,
                    TransactionState.ONGOING,
                    TransactionState.PREPARE_COMMIT,
                    TransactionState.PREPARE_ABORT,
                    TransactionState.COMPLETE_COMMIT,
                    TransactionState.COMPLETE_ABORT);

    private TransactionRecords() {}

    public static ByteBuffer key(String id) {
        byte[] utf8 = id.getBytes(UTF_8);
        if (utf8.length > MAX_ID_BYTES) {
            throw new IllegalArgumentException(
                    "a transactional id of " + utf8.length + " bytes exceeds " + MAX_ID_BYTES);
        }
        return ByteBuffer.allocate(2 * Short.BYTES + utf8.length)
                .putShort(KEY_TYPE)
                .putShort((short) utf8.length)
                .put(utf8)
                .flip();
    }

    /** The transactional id in a key; empty for a type of key that is not known. */
    public static Optional<String> id(ByteBuffer key) {
        var in = new RecordReader(key);
        if (in.int16() != KEY_TYPE) {
            return Optional.empty();
        }
        String id = in.string();
        in.end();
        return Optional.of(id);
    }

    public static ByteBuffer value(Transaction transaction) {
        var out = new RecordWriter();
        out.int16(VALUE_VERSION);
        out.int64(transaction.producerId());
        out.int16(transaction.epoch());
        out.int32(transaction.timeoutMs());
        out.int8(STATES_BY_CODE.indexOf(transaction.state()));
        if (transaction.state() == TransactionState.EMPTY) {
            out.length(-1);
        } else {
            writePartitions(out, transaction);
        }
        out.int64(transaction.updatedMs());
        out.int64(transaction.startMs());
        writeTags(out, transaction);
        return out.finish();
    }

    public static Transaction transaction(String id, ByteBuffer value) {
        RecordReader in = afterVersion(new RecordReader(value));
        long producerId = in.int64();
        short epoch = in.int16();
        if (producerId < 0 || epoch < 0) {
            throw unknown("producer " + producerId + " epoch " + epoch);
        }
        int timeoutMs = in.int32();
        TransactionState state = state(in.int8());
        Map<String, Set<TopicId>> topicIds = new HashMap<>();
        List<TopicPartition> partitions = readPartitions(in, topicIds);
        long updatedMs = in.int64();
        long startMs = in.int64();
        Map<Integer, RecordReader> tags = in.tags();
        in.end();
        return new Transaction(
                id,
                producerId,
                epoch,
                timeoutMs,
                state,
                partitions,
                startMs,
                updatedMs,
                version(tags.get(VERSION_TAG)),
                producerId(tags.get(PREVIOUS_ID_TAG)),
                Transaction.NONE,
                producerId(tags.get(NEXT_ID_TAG)),
                topicIds);
    }

    private static void writePartitions(RecordWriter out, Transaction transaction) {
        Map<String, List<Integer>> topics = new TreeMap<>();
        for (TopicPartition each : transaction.partitions()) {
            topics.computeIfAbsent(each.topic(), topic -> new ArrayList<>()).add(each.partition());
        }
        out.length(topics.size());
        for (var topic : topics.entrySet()) {
            out.string(topic.getKey());
            out.length(topic.getValue().size());
            topic.getValue().forEach(out::int32);
            writeTopicIds(out, transaction.idsOf(topic.getKey()));
        }
    }

    private static void writeTopicIds(RecordWriter out, Set<TopicId> ids) {
        out.varint(ids.isEmpty() ? 0 : 1);
        if (!ids.isEmpty()) {
            out.tag(TOPIC_IDS_TAG, Integer.BYTES + ids.size() * 2 * Long.BYTES);
            out.int32(ids.size());
            for (TopicId id : ids.stream().sorted(BY_BITS).toList()) {
                out.int64(id.mostSignificantBits());
                out.int64(id.leastSignificantBits());
            }
        }
    }

    private static Set<TopicId> readTopicIds(RecordReader field) {
        List<TopicId> ids = new ArrayList<>();
        for (int left = field.int32(); left > 0; left--) {
            ids.add(new TopicId(field.int64(), field.int64()));
        }
        return Set.copyOf(ids);
    }

    private static void writeTags(RecordWriter out, Transaction transaction) {
        boolean previous = transaction.previousProducerId() != Transaction.NONE;
        boolean next = transaction.nextProducerId() != Transaction.NONE;
        boolean version = transaction.version() == TransactionVersion.V2;
        out.varint((previous ? 1 : 0) + (next ? 1 : 0) + (version ? 1 : 0));
        if (previous) {
            out.tag(PREVIOUS_ID_TAG, Long.BYTES);
            out.int64(transaction.previousProducerId());
        }
        if (next) {
            out.tag(NEXT_ID_TAG, Long.BYTES);
            out.int64(transaction.nextProducerId());
        }
        if (version) {
            out.tag(VERSION_TAG, Short.BYTES);
            out.int16(2);
        }
    }

    private static RecordReader afterVersion(RecordReader in) {
        short version = in.int16();
        return switch (version) {
            case 0 -> in;
            case VALUE_VERSION -> in.flexible();
            default -> throw unknown("version " + version);
        };
    }

    private static List<TopicPartition> readPartitions(
            RecordReader in, Map<String, Set<TopicId>> topicIds) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (int topics = in.count(); topics > 0; topics--) {
            String topic = in.string();
            for (int left = in.count(); left > 0; left--) {
                partitions.add(new TopicPartition(topic, in.int32()));
            }
            RecordReader ids = in.tags().get(TOPIC_IDS_TAG);
            if (ids != null) {
                topicIds.put(topic, readTopicIds(ids));
            }
        }
        return partitions;
    }

    private static TransactionState state(byte code) {
        if (code < 0 || code >= STATES_BY_CODE.size()) {
            throw unknown("state " + code);
        }
        return STATES_BY_CODE.get(code);
    }

    private static TransactionVersion version(@Nullable RecordReader field) {
        int level = field == null ? 0 : field.int16();
        return switch (level) {
            case 0, 1 -> TransactionVersion.V1;
            case 2 -> TransactionVersion.V2;
            default -> throw unknown("transaction version " + level);
        };
    }

    private static long producerId(@Nullable RecordReader field) {
        return field == null ? Transaction.NONE : field.int64();
    }

    private static IllegalArgumentException unknown(String what) {
        return new IllegalArgumentException(
                "a transaction record has "
                        + what
                        + ": it is corrupt, or was written by a newer version of mlog");
    }
}
