package io.mlog.protocol;

import io.mlog.model.TopicId;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads several records of a partition. */
public final class FetchBatch {
    /** The maximum number of records in a response. Higher requested values are reduced to this. */
    public static final int MAX_COUNT = 100_000;

    /**
     * The maximum size of the keys, values and headers in a response, unless a single record is
     * larger.
     */
    public static final int MAX_BYTES = 32 << 20;

    /** Default of {@code maxBytes}: 1 MiB. */
    public static final int DEFAULT_MAX_BYTES = 1 << 20;

    private FetchBatch() {}

    /**
     * The request.
     *
     * @param partition 0 if omitted
     * @param offset the first offset to read
     * @param maxCount the maximum number of records, at least 1; capped at {@link #MAX_COUNT}
     * @param maxBytes the maximum size of the keys, values and headers, at least 1; one record is
     *     returned even if it is larger; capped at {@link #MAX_BYTES}
     * @param maxWaitMs how long to wait when there is no record yet, 0 to a day
     * @param allowFollower whether a follower may serve the request from its replica
     * @param uncommitted whether records of open and of aborted transactions are included
     */
    public record Request(
            String topic,
            int partition,
            long offset,
            int maxCount,
            int maxBytes,
            int maxWaitMs,
            boolean allowFollower,
            boolean uncommitted)
            implements RpcRequest<Response> {
        public Request {
            Objects.requireNonNull(topic);
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("offset", offset, 0, Long.MAX_VALUE);
            Range.check("maxCount", maxCount, 1, Integer.MAX_VALUE);
            Range.check("maxBytes", maxBytes, 1, Integer.MAX_VALUE);
            Range.check("maxWaitMs", maxWaitMs, 0, Range.MAX_WAIT_MS);
            maxCount = Math.min(maxCount, MAX_COUNT);
            maxBytes = Math.min(maxBytes, MAX_BYTES);
        }

        /** Creates a request with {@code read_committed} isolation. */
        public Request(
                String topic,
                int partition,
                long offset,
                int maxCount,
                int maxBytes,
                int maxWaitMs,
                boolean allowFollower) {
            this(topic, partition, offset, maxCount, maxBytes, maxWaitMs, allowFollower, false);
        }

        @Override
        public String type() {
            return "FetchBatch";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.number("partition", partition);
            out.number("offset", offset);
            out.number("maxCount", maxCount);
            out.number("maxBytes", maxBytes);
            out.number("maxWaitMs", maxWaitMs);
            out.flag("allowFollower", allowFollower);
            out.flag("uncommitted", uncommitted);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            int partition = 0;
            Long offset = null;
            Integer maxCount = null;
            int maxBytes = DEFAULT_MAX_BYTES;
            int maxWaitMs = 0;
            boolean allowFollower = false;
            boolean uncommitted = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "offset" -> offset = in.int64(0, Long.MAX_VALUE);
                    case "maxCount" -> maxCount = in.int32(1, Integer.MAX_VALUE);
                    case "maxBytes" -> maxBytes = in.int32(1, Integer.MAX_VALUE);
                    case "maxWaitMs" -> maxWaitMs = in.int32(0, Range.MAX_WAIT_MS);
                    case "allowFollower" -> allowFollower = in.bool();
                    case "uncommitted" -> uncommitted = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("topic", topic),
                    partition,
                    in.required("offset", offset),
                    in.required("maxCount", maxCount),
                    maxBytes,
                    maxWaitMs,
                    allowFollower,
                    uncommitted);
        }
    }

    /**
     * The result.
     *
     * @param entries in the order of their offsets, none below the requested offset
     * @param nextOffset the offset for the next request; it may be more than one past the last
     *     entry where compaction or transactions left gaps
     * @param highWatermark first offset that cannot be read yet
     * @param logStartOffset first offset that can still be read
     * @param topicId the topic ID; a changed ID means that the topic was deleted and recreated, so
     *     its offsets restarted at 0; empty from brokers before 0.2.0
     */
    public record Response(
            List<FetchedRecord> entries,
            long nextOffset,
            long highWatermark,
            long logStartOffset,
            Optional<TopicId> topicId)
            implements RpcResponse {
        public Response {
            entries = List.copyOf(entries);
        }

        /** Creates a result without a topic ID. */
        public Response(
                List<FetchedRecord> entries,
                long nextOffset,
                long highWatermark,
                long logStartOffset) {
            this(entries, nextOffset, highWatermark, logStartOffset, Optional.empty());
        }

        @Override
        public String type() {
            return "FetchBatchResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("entries", entries, FetchedRecord::write);
            out.number("nextOffset", nextOffset);
            out.number("highWatermark", highWatermark);
            out.number("logStartOffset", logStartOffset);
            out.optional("topicId", topicId.map(TopicId::toString));
        }

        static Response read(JsonReader in) throws IOException {
            List<FetchedRecord> entries = null;
            Long nextOffset = null;
            Long highWatermark = null;
            long logStartOffset = 0;
            TopicId topicId = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "entries" -> entries = in.list(FetchedRecord::read);
                    case "nextOffset" -> nextOffset = in.int64();
                    case "highWatermark" -> highWatermark = in.int64();
                    case "logStartOffset" -> logStartOffset = in.int64();
                    case "topicId" -> topicId = in.topicId();
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("entries", entries),
                    in.required("nextOffset", nextOffset),
                    in.required("highWatermark", highWatermark),
                    logStartOffset,
                    Optional.ofNullable(topicId));
        }
    }
}
