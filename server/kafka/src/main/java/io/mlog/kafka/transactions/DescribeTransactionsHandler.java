package io.mlog.kafka.transactions;

import io.mlog.core.transaction.Transaction;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import io.mlog.services.transactions.TransactionService;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * DescribeTransactions. An id is answered once however often it is named, so the coordinator's
 * memory bounds the answer.
 */
public final class DescribeTransactionsHandler
        implements ApiHandler<DescribeTransactionsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0);

    /** Each is a task for the coordinator's one thread. */
    private static final int MAX_IDS = 10_000;

    private final TransactionService transactions;

    public DescribeTransactionsHandler(TransactionService transactions) {
        this.transactions = transactions;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeTransactionsRequestData parse(Readable request, short version) {
        return new DescribeTransactionsRequestData(request, version);
    }

    @Override
    public int maxOfFirstArray() {
        return MAX_IDS;
    }

    @Override
    public void handle(DescribeTransactionsRequestData request, Call call) {
        call.replyWhen(
                ServiceFutures.all(
                                request.transactionalIds().stream()
                                        .distinct()
                                        .map(id -> describe(id, call.caller()))
                                        .toList())
                        .thenApply(new DescribeTransactionsResponseData()::setTransactionStates));
    }

    private CompletableFuture<TransactionState> describe(String id, Caller caller) {
        return ServiceFutures.settle(
                () -> {
                    caller.require(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
                    return transactions.describe(id);
                },
                found -> entry(found, caller),
                refusal ->
                        new TransactionState().setTransactionalId(id).setErrorCode(refusal.code()));
    }

    private static TransactionState entry(Transaction transaction, Caller caller) {
        TransactionState entry =
                new TransactionState()
                        .setTransactionalId(transaction.id())
                        .setTransactionState(transaction.state().kafkaName())
                        .setTransactionTimeoutMs(transaction.timeoutMs())
                        .setTransactionStartTimeMs(transaction.startMs())
                        .setProducerId(transaction.producerId())
                        .setProducerEpoch(transaction.epoch());
        TopicData topic = null;
        for (TopicPartition partition : transaction.partitions()) {
            if (!caller.sees(partition.topic())) {
                continue;
            }
            if (topic == null || !topic.topic().equals(partition.topic())) {
                topic = new TopicData().setTopic(partition.topic());
                entry.topics().add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return entry;
    }
}
