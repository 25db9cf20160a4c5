package io.mlog.kafka.transactions;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.transactions.TransactionService;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * EndTxn: commits or aborts. From version 5 on the producer gets a new epoch for its next
 * transaction.
 */
public final class EndTxnHandler implements ApiHandler<EndTxnRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.END_TXN, 0, 5);
    private static final short FIRST_OF_V2 = 5;

    private final TransactionService transactions;

    public EndTxnHandler(TransactionService transactions) {
        this.transactions = transactions;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public EndTxnRequestData parse(Readable request, short version) {
        return new EndTxnRequestData(request, version);
    }

    @Override
    public void handle(EndTxnRequestData request, Call call) {
        TransactionalProducer producer =
                new TransactionalProducer(
                        request.transactionalId(), request.producerId(), request.producerEpoch());
        TransactionVersion version =
                call.version() >= FIRST_OF_V2 ? TransactionVersion.V2 : TransactionVersion.V1;
        boolean knowsFenced = call.version() >= Outcomes.FIRST_WITH_FENCED;
        call.replyWhen(
                ServiceFutures.settle(
                        () -> {
                            call.caller()
                                    .require(
                                            Operation.WRITE,
                                            ResourceType.TRANSACTIONAL_ID,
                                            request.transactionalId());
                            return transactions.end(producer, request.committed(), version);
                        },
                        next ->
                                new EndTxnResponseData()
                                        .setProducerId(next.producerId())
                                        .setProducerEpoch(next.producerEpoch()),
                        refusal ->
                                new EndTxnResponseData()
                                        .setErrorCode(Outcomes.of(refusal, knowsFenced))));
    }
}
