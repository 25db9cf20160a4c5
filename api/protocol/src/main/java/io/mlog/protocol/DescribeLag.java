package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * Returns the lag, in records and in time, at given offsets of the partitions that the broker
 * leads.
 */
public final class DescribeLag {
    /** The maximum number of offsets per request. */
    public static final int MAX_OFFSETS = 1000;

    private DescribeLag() {}

    /** The request. */
    public record Request(List<PartitionOffset> offsets) implements RpcRequest<Response> {
        public Request {
            offsets = List.copyOf(offsets);
            Range.check(
                    !offsets.isEmpty() && offsets.size() <= MAX_OFFSETS,
                    "field 'offsets' has %d elements, but must have between 1 and %d"
                            .formatted(offsets.size(), MAX_OFFSETS));
        }

        @Override
        public String type() {
            return "DescribeLag";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("offsets", offsets, PartitionOffset::write);
        }

        static Request read(JsonReader in) throws IOException {
            List<PartitionOffset> offsets = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "offsets" -> offsets = in.list(PartitionOffset::read);
                    default -> in.skip();
                }
            }
            return new Request(offsets);
        }
    }

    /** The responses for the partitions that the broker leads and can read. */
    public record Response(List<Lag> lags) implements RpcResponse {
        public Response {
            lags = List.copyOf(lags);
        }

        @Override
        public String type() {
            return "DescribeLagResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("lags", lags, Lag::write);
        }

        static Response read(JsonReader in) throws IOException {
            List<Lag> lags = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "lags" -> lags = in.list(Lag::read);
                    default -> in.skip();
                }
            }
            return new Response(lags);
        }
    }

    /**
     * The lag at one offset.
     *
     * @param start the log start offset
     * @param end the high watermark
     * @param records the number of offsets up to the high watermark; 0 if only transaction markers
     *     and aborted records remain
     * @param nextMs the timestamp of the next record to read; empty if there is no such record or
     *     it has no timestamp
     * @param heldBack whether an open transaction blocks the consumer
     */
    public record Lag(
            PartitionOffset at,
            long start,
            long end,
            long records,
            OptionalLong nextMs,
            boolean heldBack) {

        static void write(JsonWriter out, Lag element) throws IOException {
            out.beginObject();
            out.field("at");
            PartitionOffset.write(out, element.at);
            out.number("start", element.start);
            out.number("end", element.end);
            out.number("records", element.records);
            out.optional("nextMs", element.nextMs);
            out.flag("heldBack", element.heldBack);
            out.endObject();
        }

        static Lag read(JsonReader in) throws IOException {
            PartitionOffset at = null;
            Long start = null;
            Long end = null;
            Long records = null;
            OptionalLong nextMs = OptionalLong.empty();
            boolean heldBack = false;
            in.object();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "at" -> at = PartitionOffset.read(in);
                    case "start" -> start = in.int64();
                    case "end" -> end = in.int64();
                    case "records" -> records = in.int64();
                    case "nextMs" -> nextMs = in.optionalInt64();
                    case "heldBack" -> heldBack = in.bool();
                    default -> in.skip();
                }
            }
            return new Lag(
                    in.required("at", at),
                    in.required("start", start),
                    in.required("end", end),
                    in.required("records", records),
                    nextMs,
                    heldBack);
        }
    }
}
