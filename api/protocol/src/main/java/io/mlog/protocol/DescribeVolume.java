package io.mlog.protocol;

import io.mlog.model.OffsetGap;
import io.mlog.model.Operation;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Returns the offsets at given times in the partitions that the broker leads. Offsets in the remote
 * store may be estimates. If the response has {@code nextPartition}, repeat the request with that
 * value as {@code fromPartition}.
 */
public final class DescribeVolume {
    /** The maximum number of timestamps per request. */
    public static final int MAX_TIMES = 100;

    private DescribeVolume() {}

    /**
     * The request.
     *
     * @param timesMs at most {@link #MAX_TIMES} timestamps in ascending order
     * @param stamps whether to return the first and the latest timestamp of each log
     * @param fromPartition the lowest partition to include
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Topic(Operation.DESCRIBE)
    public record Request(
            String topic,
            @Default List<Long> timesMs,
            @OmitDefault boolean stamps,
            @Default int fromPartition)
            implements RpcRequest<Response> {
        public Request {
            timesMs = List.copyOf(timesMs);
            Range.check("fromPartition", fromPartition, 0, Integer.MAX_VALUE);
            Range.check(
                    timesMs.size() <= MAX_TIMES,
                    "field 'timesMs' has more than " + MAX_TIMES + " elements");
            for (int i = 0; i < timesMs.size(); i++) {
                Range.check(
                        "timesMs[" + i + "]",
                        timesMs.get(i),
                        i == 0 ? 0 : timesMs.get(i - 1),
                        Long.MAX_VALUE);
            }
        }
    }

    /**
     * The logs that could be read.
     *
     * @param partitions the topic's total number of partitions
     * @param nextPartition the partition at which to continue if the broker ran out of time
     */
    public record Response(
            int partitions, @Default List<Log> logs, @RejectNull OptionalInt nextPartition)
            implements RpcResponse {
        public Response {
            logs = List.copyOf(logs);
        }
    }

    /**
     * The log of a partition.
     *
     * @param start its log start offset
     * @param end its last stable offset
     * @param offsets for each time the first offset with that timestamp or a later one, else {@code
     *     end}
     * @param firstMs timestamp of its first record
     * @param lastMs its largest timestamp
     * @param gaps the offsets that restores have skipped
     */
    public record Log(
            int partition,
            long start,
            long end,
            @Default List<Long> offsets,
            OptionalLong firstMs,
            OptionalLong lastMs,
            @OmitDefault List<OffsetGap> gaps) {
        public Log {
            offsets = List.copyOf(offsets);
            gaps = List.copyOf(gaps);
        }
    }
}
