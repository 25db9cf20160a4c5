package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Returns the offsets at given times in the partitions of a topic that the broker leads. Used to
 * show write volume over time.
 */
public final class DescribeVolume {
    /** The maximum number of timestamps per request. */
    public static final int MAX_TIMES = 100;

    private DescribeVolume() {}

    /**
     * The request.
     *
     * @param timesMs at most {@link #MAX_TIMES} timestamps in ascending order, in ms since the
     *     epoch
     * @param stamps whether to return the first and the latest timestamp of each log
     * @param fromPartition the lowest partition to include
     */
    public record Request(String topic, List<Long> timesMs, boolean stamps, int fromPartition)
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

        @Override
        public String type() {
            return "DescribeVolume";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.list("timesMs", timesMs, JsonWriter::numberElement);
            out.flag("stamps", stamps);
            out.number("fromPartition", fromPartition);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            List<Long> timesMs = List.of();
            boolean stamps = false;
            int fromPartition = 0;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "timesMs" -> timesMs = in.list(JsonReader::int64);
                    case "stamps" -> stamps = in.bool();
                    case "fromPartition" -> fromPartition = in.int32(0, Integer.MAX_VALUE);
                    default -> in.skip();
                }
            }
            return new Request(in.required("topic", topic), timesMs, stamps, fromPartition);
        }
    }

    /**
     * The logs that could be read.
     *
     * @param partitions the topic's total number of partitions
     * @param nextPartition the partition at which to continue if the broker ran out of time
     */
    public record Response(int partitions, List<Log> logs, OptionalInt nextPartition)
            implements RpcResponse {
        public Response {
            logs = List.copyOf(logs);
        }

        @Override
        public String type() {
            return "DescribeVolumeResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.number("partitions", partitions);
            out.list("logs", logs, Log::write);
            out.optional("nextPartition", nextPartition);
        }

        static Response read(JsonReader in) throws IOException {
            Integer partitions = null;
            List<Log> logs = List.of();
            OptionalInt nextPartition = OptionalInt.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "partitions" -> partitions = in.int32(0, Integer.MAX_VALUE);
                    case "logs" -> logs = in.list(Log::read);
                    case "nextPartition" ->
                            nextPartition = OptionalInt.of(in.int32(0, Integer.MAX_VALUE));
                    default -> in.skip();
                }
            }
            return new Response(in.required("partitions", partitions), logs, nextPartition);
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
     */
    public record Log(
            int partition,
            long start,
            long end,
            List<Long> offsets,
            OptionalLong firstMs,
            OptionalLong lastMs) {
        public Log {
            offsets = List.copyOf(offsets);
        }

        static void write(JsonWriter out, Log element) throws IOException {
            out.beginObject();
            out.number("partition", element.partition);
            out.number("start", element.start);
            out.number("end", element.end);
            out.list("offsets", element.offsets, JsonWriter::numberElement);
            out.optional("firstMs", element.firstMs);
            out.optional("lastMs", element.lastMs);
            out.endObject();
        }

        static Log read(JsonReader in) throws IOException {
            Integer partition = null;
            Long start = null;
            Long end = null;
            List<Long> offsets = List.of();
            OptionalLong firstMs = OptionalLong.empty();
            OptionalLong lastMs = OptionalLong.empty();
            in.object();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "start" -> start = in.int64();
                    case "end" -> end = in.int64();
                    case "offsets" -> offsets = in.list(JsonReader::int64);
                    case "firstMs" -> firstMs = in.optionalInt64();
                    case "lastMs" -> lastMs = in.optionalInt64();
                    default -> in.skip();
                }
            }
            return new Log(
                    in.required("partition", partition),
                    in.required("start", start),
                    in.required("end", end),
                    offsets,
                    firstMs,
                    lastMs);
        }
    }
}
