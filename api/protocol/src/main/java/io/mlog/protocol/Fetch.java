package io.mlog.protocol;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads one record. */
public final class Fetch {
    private Fetch() {}

    /**
     * The request.
     *
     * @param partition 0 if omitted
     * @param offset the first offset to read; empty: the committed offset of {@code consumerId}, or
     *     the log start if there is none
     * @param consumerId consumer whose committed offset is used; needed only without an offset;
     *     nothing is committed
     * @param maxWaitMs how long to wait when there is no record yet, 0 to a day
     * @param allowFollower whether a follower may serve the request from its replica
     * @param uncommitted whether records of open and of aborted transactions are included
     */
    public record Request(
            String topic,
            int partition,
            OptionalLong offset,
            Optional<String> consumerId,
            int maxWaitMs,
            boolean allowFollower,
            boolean uncommitted)
            implements RpcRequest<Response> {
        public Request {
            Objects.requireNonNull(topic);
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("offset", offset.orElse(0), 0, Long.MAX_VALUE);
            Range.check(
                    offset.isPresent() || consumerId.isPresent(),
                    "field 'offset' is missing: it is required unless 'consumerId' is set");
            Range.check("maxWaitMs", maxWaitMs, 0, Range.MAX_WAIT_MS);
        }

        /** Creates a request with {@code read_committed} isolation. */
        public Request(
                String topic,
                int partition,
                OptionalLong offset,
                Optional<String> consumerId,
                int maxWaitMs,
                boolean allowFollower) {
            this(topic, partition, offset, consumerId, maxWaitMs, allowFollower, false);
        }

        @Override
        public String type() {
            return "Fetch";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.number("partition", partition);
            out.optional("offset", offset);
            out.optional("consumerId", consumerId);
            out.number("maxWaitMs", maxWaitMs);
            out.flag("allowFollower", allowFollower);
            out.flag("uncommitted", uncommitted);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            int partition = 0;
            OptionalLong offset = OptionalLong.empty();
            Optional<String> consumerId = Optional.empty();
            int maxWaitMs = 0;
            boolean allowFollower = false;
            boolean uncommitted = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "offset" -> offset = OptionalLong.of(in.int64(0, Long.MAX_VALUE));
                    case "consumerId" -> consumerId = in.optionalString();
                    case "maxWaitMs" -> maxWaitMs = in.int32(0, Range.MAX_WAIT_MS);
                    case "allowFollower" -> allowFollower = in.bool();
                    case "uncommitted" -> uncommitted = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("topic", topic),
                    partition,
                    offset,
                    consumerId,
                    maxWaitMs,
                    allowFollower,
                    uncommitted);
        }
    }

    /**
     * The result.
     *
     * @param entry the first record at or after the offset; empty when there is none yet
     * @param highWatermark first offset that cannot be read yet
     */
    public record Response(Optional<FetchedRecord> entry, long highWatermark)
            implements RpcResponse {
        @Override
        public String type() {
            return "FetchResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            if (entry.isPresent()) {
                out.field("entry");
                FetchedRecord.write(out, entry.get());
            } else {
                out.nullValue("entry");
            }
            out.number("highWatermark", highWatermark);
        }

        static Response read(JsonReader in) throws IOException {
            Optional<FetchedRecord> entry = Optional.empty();
            Long highWatermark = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "entry" ->
                            entry =
                                    in.isNull()
                                            ? Optional.empty()
                                            : Optional.of(FetchedRecord.read(in));
                    case "highWatermark" -> highWatermark = in.int64();
                    default -> in.skip();
                }
            }
            return new Response(entry, in.required("highWatermark", highWatermark));
        }
    }
}
