package io.mlog.kafka.transactions;

import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.transactions.TransactionService;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * AddOffsetsToTxn: a client of version 1 of the protocol is about to commit a group's offsets in
 * its transaction.
 */
public final class AddOffsetsToTxnHandler implements ApiHandler<AddOffsetsToTxnRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4);

    private final TransactionService transactions;

    public AddOffsetsToTxnHandler(TransactionService transactions) {
        this.transactions = transactions;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AddOffsetsToTxnRequestData parse(Readable request, short version) {
        return new AddOffsetsToTxnRequestData(request, version);
    }

    @Override
    public void handle(AddOffsetsToTxnRequestData request, Call call) {
        TransactionalProducer producer =
                new TransactionalProducer(
                        request.transactionalId(), request.producerId(), request.producerEpoch());
        call.replyWhen(
                Outcomes.of(
                                () -> {
                                    call.caller()
                                            .require(
                                                    Operation.WRITE,
                                                    ResourceType.TRANSACTIONAL_ID,
                                                    request.transactionalId());
                                    call.caller()
                                            .require(
                                                    Operation.READ,
                                                    ResourceType.GROUP,
                                                    request.groupId());
                                    return transactions.addOffsets(producer, request.groupId());
                                },
                                call.version() >= Outcomes.FIRST_WITH_FENCED)
                        .thenApply(new AddOffsetsToTxnResponseData()::setErrorCode));
    }
}
