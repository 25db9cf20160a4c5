package io.mlog.protocol;

import java.io.IOException;

/**
 * Aborts the ongoing transaction of a transactional ID in all its partitions, as if it had timed
 * out.
 */
public final class AbortTransaction {
    private AbortTransaction() {}

    /** The request. */
    public record Request(String transactionalId) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "AbortTransaction";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("transactionalId", transactionalId);
        }

        static Request read(JsonReader in) throws IOException {
            String transactionalId = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "transactionalId" -> transactionalId = in.string();
                    default -> in.skip();
                }
            }
            return new Request(in.required("transactionalId", transactionalId));
        }
    }

    /**
     * The coordinator has decided to abort the transaction.
     *
     * @param success always true
     */
    public record Response(boolean success) implements RpcResponse {
        @Override
        public String type() {
            return "AbortTransactionResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.bool("success", success);
        }

        static Response read(JsonReader in) throws IOException {
            Boolean success = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "success" -> success = in.bool();
                    default -> in.skip();
                }
            }
            return new Response(in.required("success", success));
        }
    }
}
