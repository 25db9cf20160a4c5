package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Acquires records for a share group from partitions that the broker leads. A lock ends with {@link
 * ShareAcknowledge}, a timeout or a leader change, but not with the connection. Retry after
 * POLICY_VIOLATION (the memory limit), and after UNKNOWN_TOPIC_OR_PARTITION shortly after joining.
 *
 * <p>The broker finishes transaction markers and compacted offsets itself. It releases acquired
 * records that it cannot return, and leaves unreadable records locked. Neither case counts as a
 * delivery.
 */
public final class ShareFetch {
    /** The maximum of {@code maxRecords}. Higher values are reduced to this. */
    public static final int MAX_RECORDS = 10_000;

    private static final int MAX_MEMBER_ID_LENGTH = 255;

    private ShareFetch() {}

    static void checkMember(String group, String memberId) {
        Range.check(!group.isEmpty(), "field 'group' is empty");
        Range.check(
                !memberId.isEmpty() && memberId.length() <= MAX_MEMBER_ID_LENGTH,
                "field 'memberId' must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters");
    }

    /**
     * The request.
     *
     * @param memberId the holder of the locks, in at most {@value #MAX_MEMBER_ID_LENGTH}
     *     characters; it need not be a member of the group
     * @param partitions served in this order; rotate the list so that no partition starves
     * @param maxRecords capped at {@value #MAX_RECORDS}
     * @param exact whether {@code maxRecords} also applies inside a record batch; otherwise the
     *     last batch is acquired as a whole
     * @param maxBytes the maximum size of the stored batches; the first batch is read even if it is
     *     larger
     * @param maxResponseBytes the maximum encoded size of the records. A first record above it is
     *     returned as {@code omitted}. If empty, the maximum is {@link FetchBatch#MAX_BYTES} and
     *     the first record is always complete.
     * @param maxWaitMs how long to wait for a record, capped at {@code fetch-max-wait-ms}
     * @param opening true for the first fetch from this broker after joining the group
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.CHANGE)
    @Requires.Group(Operation.READ)
    @Requires.Topic(value = Operation.READ, field = "partitions.topic")
    public record Request(
            String group,
            String memberId,
            List<TopicPartition> partitions,
            @Between(min = 1) int maxRecords,
            @OmitDefault boolean exact,
            @Default("FetchBatch.DEFAULT_MAX_BYTES") @Between(min = 1) int maxBytes,
            @Between(min = 1) OptionalInt maxResponseBytes,
            @Default @Between(max = Range.MAX_WAIT_MS) int maxWaitMs,
            @OmitDefault boolean opening)
            implements RpcRequest<Response> {
        public Request {
            checkMember(group, memberId);
            Range.check("maxRecords", maxRecords, 1, Integer.MAX_VALUE);
            Range.check("maxBytes", maxBytes, 1, Integer.MAX_VALUE);
            Range.check("maxResponseBytes", maxResponseBytes.orElse(1), 1, Integer.MAX_VALUE);
            Range.check("maxWaitMs", maxWaitMs, 0, Range.MAX_WAIT_MS);
            partitions = partitions.stream().distinct().toList();
            maxRecords = Math.min(maxRecords, MAX_RECORDS);
            maxBytes = Math.min(maxBytes, FetchBatch.MAX_BYTES);
        }
    }

    /**
     * The result.
     *
     * @param partitions the partitions that have records or an error
     * @param lockDurationMs how long the records stay locked without a renewal
     */
    public record Response(List<Partition> partitions, int lockDurationMs) implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The result for a partition. It has both records and an error if reading failed part way.
     *
     * @param topicId the all-zero ID if the topic is unknown
     * @param records in the order of their offsets
     */
    public record Partition(
            String topic,
            int partition,
            TopicId topicId,
            @OmitDefault List<Acquired> records,
            Optional<Refusal> error) {
        public Partition {
            records = List.copyOf(records);
        }
    }

    /**
     * A locked record.
     *
     * @param deliveryCount 1 for the first delivery
     * @param omitted whether the key, value and headers were left out because of their size
     */
    public record Acquired(FetchedRecord record, int deliveryCount, @OmitDefault boolean omitted) {
        private static final int FIELDS_BYTES = 160;
        private static final int HEADER_FIELDS_BYTES = 32;
        private static final int ESCAPE_BYTES = 6;

        /** An upper bound of the encoded size, which counts against {@code maxResponseBytes}. */
        public long encodedBytes() {
            long bytes = FIELDS_BYTES + base64Bytes(record.key()) + base64Bytes(record.value());
            for (RecordHeader header : record.headers()) {
                bytes +=
                        HEADER_FIELDS_BYTES
                                + (long) ESCAPE_BYTES * header.key().length()
                                + base64Bytes(header.value());
            }
            return bytes;
        }

        private static long base64Bytes(@Nullable Bytes bytes) {
            return bytes == null ? 0 : (bytes.length() + 2L) / 3 * 4;
        }
    }
}
