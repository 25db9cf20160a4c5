package io.mlog.protocol;

import java.util.List;

/**
 * Returns the broker's part of the console's charts, for up to {@value #MAX_NAMES} topics and as
 * many groups. A value of {@value #NONE} means that nothing was measured.
 *
 * <p>A broker with {@code console=off} returns INVALID_REQUEST.
 */
public final class DescribeHistory {
    /** The maximum number of topics, and of groups, per request. */
    public static final int MAX_NAMES = 10;

    /** The value of an interval without a measurement. */
    public static final long NONE = -1;

    private DescribeHistory() {}

    /**
     * The request.
     *
     * @param day whether to return the last day instead of the last hour
     * @param broker whether to return the totals of the broker
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(
            @OmitDefault boolean day,
            @OmitDefault boolean broker,
            @Default List<String> topics,
            @Default List<String> groups)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
            groups = List.copyOf(groups);
            Range.check(
                    topics.size() <= MAX_NAMES && groups.size() <= MAX_NAMES,
                    "fields 'topics' and 'groups' must each have at most "
                            + MAX_NAMES
                            + " elements");
        }
    }

    /**
     * The series that the caller may see.
     *
     * @param startMs the start of the first interval, in ms since the epoch
     * @param stepMs the length of each interval
     * @param sinceMs when the broker began to measure
     * @param incomplete whether the broker lacks the memory to record all topics and groups
     */
    public record Response(
            long startMs,
            int stepMs,
            long sinceMs,
            @OmitDefault boolean incomplete,
            @Default List<Series> series)
            implements RpcResponse {
        public Response {
            series = List.copyOf(series);
        }
    }

    /**
     * One metric over time.
     *
     * @param metric bytesIn or bytesOut per second; size, diskUsed or diskSize in bytes; produceP50
     *     or produceP99 in microseconds; lag in records, or partialLag while a partition's lag is
     *     unknown
     * @param name the topic or group; empty for the broker's totals
     * @param values one for each interval, oldest first, or {@link #NONE}
     */
    public record Series(String metric, @Default String name, @Default List<Long> values) {
        public Series {
            values = List.copyOf(values);
        }
    }
}
