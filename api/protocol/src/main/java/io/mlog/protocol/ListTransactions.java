package io.mlog.protocol;

import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * Lists the open transactions that the responding broker coordinates. The responses of all brokers
 * are complete if {@code coordinated} covers every partition of {@code __transaction_state} and
 * {@code omitted} is 0.
 */
public final class ListTransactions {
    private ListTransactions() {}

    /**
     * The request.
     *
     * @param all whether to include transactional IDs without an open transaction
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(@OmitDefault boolean all) implements RpcRequest<Response> {}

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
    }
}
