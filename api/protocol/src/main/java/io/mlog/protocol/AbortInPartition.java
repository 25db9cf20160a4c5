package io.mlog.protocol;

import java.io.IOException;

/**
 * Aborts a hanging transaction in one partition, bypassing the coordinator. Use it only for a
 * transaction that no coordinator knows.
 */
public final class AbortInPartition {
    private AbortInPartition() {}

    /**
     * The request.
     *
     * @param firstOffset where the open transaction begins
     */
    public record Request(String topic, int partition, long firstOffset)
            implements RpcRequest<Response> {
        @Override
        public String type() {
            return "AbortInPartition";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.number("partition", partition);
            out.number("firstOffset", firstOffset);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            int partition = 0;
            Long firstOffset = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "firstOffset" -> firstOffset = in.int64();
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("topic", topic),
                    partition,
                    in.required("firstOffset", firstOffset));
        }
    }

    /**
     * The abort marker has been committed.
     *
     * @param producerId the producer that owned the transaction
     */
    public record Response(long producerId) implements RpcResponse {
        @Override
        public String type() {
            return "AbortInPartitionResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.number("producerId", producerId);
        }

        static Response read(JsonReader in) throws IOException {
            Long producerId = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "producerId" -> producerId = in.int64();
                    default -> in.skip();
                }
            }
            return new Response(in.required("producerId", producerId));
        }
    }
}
