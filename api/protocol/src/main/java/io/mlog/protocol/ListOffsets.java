package io.mlog.protocol;

import java.io.IOException;
import java.util.OptionalLong;

/** Looks up a partition's earliest or latest offset, or the offset at a given time. */
public final class ListOffsets {
    private ListOffsets() {}

    /**
     * The request.
     *
     * @param partition 0 if omitted
     * @param at the requested position or time
     * @param allowFollower whether a follower may serve the request from its replica
     * @param uncommitted whether records of open and of aborted transactions are included
     */
    public record Request(
            String topic, int partition, At at, boolean allowFollower, boolean uncommitted)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
        }

        /** Creates a request with {@code read_committed} isolation. */
        public Request(String topic, int partition, At at, boolean allowFollower) {
            this(topic, partition, at, allowFollower, false);
        }

        @Override
        public String type() {
            return "ListOffsets";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.number("partition", partition);
            at.write(out);
            out.flag("allowFollower", allowFollower);
            out.flag("uncommitted", uncommitted);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            int partition = 0;
            At at = null;
            boolean allowFollower = false;
            boolean uncommitted = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "at" -> at = At.read(in);
                    case "allowFollower" -> allowFollower = in.bool();
                    case "uncommitted" -> uncommitted = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("topic", topic),
                    partition,
                    in.required("at", at),
                    allowFollower,
                    uncommitted);
        }
    }

    /**
     * The result.
     *
     * @param offset empty when no record is at or after the requested time
     * @param timestampMs of the record found by time, ms since the epoch; otherwise empty
     */
    public record Response(OptionalLong offset, OptionalLong timestampMs) implements RpcResponse {
        @Override
        public String type() {
            return "ListOffsetsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.numberOrNull("offset", offset);
            out.numberOrNull("timestampMs", timestampMs);
        }

        static Response read(JsonReader in) throws IOException {
            OptionalLong offset = OptionalLong.empty();
            OptionalLong timestampMs = OptionalLong.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "offset" -> offset = in.optionalInt64();
                    case "timestampMs" -> timestampMs = in.optionalInt64();
                    default -> in.skip();
                }
            }
            return new Response(offset, timestampMs);
        }
    }

    /** The requested offset. */
    public sealed interface At {
        /** The log start offset. */
        record Earliest() implements At {}

        /**
         * The last stable offset, or the high watermark if {@code uncommitted} is set or no
         * transaction is open.
         */
        record Latest() implements At {}

        /**
         * The first record with a timestamp at or after a time.
         *
         * @param timestampMs ms since the epoch, 0 or more
         */
        record AtOrAfter(long timestampMs) implements At {
            public AtOrAfter {
                Range.check("at", timestampMs, 0, Long.MAX_VALUE);
            }
        }

        private static At read(JsonReader in) throws IOException {
            if (!in.standsOnString()) {
                return new AtOrAfter(in.int64(0, Long.MAX_VALUE));
            }
            String text = in.string();
            return switch (text) {
                case "earliest" -> new Earliest();
                case "latest" -> new Latest();
                default ->
                        throw in.refuse(
                                "field 'at' is '"
                                        + text
                                        + "', but must be earliest, latest or a time in ms since the epoch");
            };
        }

        private void write(JsonWriter out) throws IOException {
            switch (this) {
                case Earliest() -> out.string("at", "earliest");
                case Latest() -> out.string("at", "latest");
                case AtOrAfter(long timestampMs) -> out.number("at", timestampMs);
            }
        }
    }
}
