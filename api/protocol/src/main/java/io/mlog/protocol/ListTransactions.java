package io.mlog.protocol;

import io.mlog.model.TopicPartition;
import java.io.IOException;
import java.util.List;

/** Lists the open transactions that the responding broker coordinates. */
public final class ListTransactions {
    private ListTransactions() {}

    /**
     * The request.
     *
     * @param all whether ids without an open transaction are listed, too
     */
    public record Request(boolean all) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "ListTransactions";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.flag("all", all);
        }

        static Request read(JsonReader in) throws IOException {
            boolean all = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "all" -> all = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(all);
        }
    }

    /**
     * The result.
     *
     * @param transactions open transactions first, then oldest first
     * @param omitted the number of transactions omitted because of the response size limit or
     *     missing permissions
     * @param coordinated the partitions of {@code __transaction_state} that this response covers
     */
    public record Response(
            List<TransactionStatus> transactions, int omitted, List<TopicPartition> coordinated)
            implements RpcResponse {
        public Response {
            transactions = List.copyOf(transactions);
            coordinated = List.copyOf(coordinated);
        }

        @Override
        public String type() {
            return "ListTransactionsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("transactions", transactions, TransactionStatus::write);
            out.number("omitted", omitted);
            out.list("coordinated", coordinated, PartitionField::write);
        }

        static Response read(JsonReader in) throws IOException {
            List<TransactionStatus> transactions = null;
            Integer omitted = null;
            List<TopicPartition> coordinated = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "transactions" -> transactions = in.list(TransactionStatus::read);
                    case "omitted" -> omitted = in.int32(0, Integer.MAX_VALUE);
                    case "coordinated" -> coordinated = in.list(PartitionField::read);
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("transactions", transactions),
                    in.required("omitted", omitted),
                    in.required("coordinated", coordinated));
        }
    }
}
