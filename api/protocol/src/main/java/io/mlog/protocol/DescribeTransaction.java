package io.mlog.protocol;

import java.io.IOException;

/** Describes a transactional ID. The request is served by its coordinator. */
public final class DescribeTransaction {
    private DescribeTransaction() {}

    /** The request. */
    public record Request(String transactionalId) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "DescribeTransaction";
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
     * The result.
     *
     * @param transaction the transaction; once its outcome is decided, it lists only the partitions
     *     whose marker has not been written
     */
    public record Response(TransactionStatus transaction) implements RpcResponse {
        @Override
        public String type() {
            return "DescribeTransactionResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.field("transaction");
            TransactionStatus.write(out, transaction);
        }

        static Response read(JsonReader in) throws IOException {
            TransactionStatus transaction = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "transaction" -> transaction = TransactionStatus.read(in);
                    default -> in.skip();
                }
            }
            return new Response(in.required("transaction", transaction));
        }
    }
}
