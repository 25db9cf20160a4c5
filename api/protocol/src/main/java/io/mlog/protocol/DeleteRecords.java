package io.mlog.protocol;

import java.io.IOException;

/** Deletes the oldest records of a partition. */
public final class DeleteRecords {
    private DeleteRecords() {}

    /**
     * The request.
     *
     * @param partition 0 if omitted
     * @param beforeOffset the first offset to keep, at most the high watermark
     */
    public record Request(String topic, int partition, long beforeOffset)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("beforeOffset", beforeOffset, 0, Long.MAX_VALUE);
        }

        @Override
        public String type() {
            return "DeleteRecords";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.number("partition", partition);
            out.number("beforeOffset", beforeOffset);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            int partition = 0;
            Long beforeOffset = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "beforeOffset" -> beforeOffset = in.int64(0, Long.MAX_VALUE);
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("topic", topic),
                    partition,
                    in.required("beforeOffset", beforeOffset));
        }
    }

    /**
     * The new start of the log.
     *
     * @param logStartOffset the first offset that can still be read
     */
    public record Response(long logStartOffset) implements RpcResponse {
        @Override
        public String type() {
            return "DeleteRecordsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.number("logStartOffset", logStartOffset);
        }

        static Response read(JsonReader in) throws IOException {
            Long logStartOffset = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "logStartOffset" -> logStartOffset = in.int64(0, Long.MAX_VALUE);
                    default -> in.skip();
                }
            }
            return new Response(in.required("logStartOffset", logStartOffset));
        }
    }
}
