package io.mlog.kafka.transactions;

import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.security.Caller;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.services.transactions.TransactionService;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * InitProducerId: a fresh producer id for idempotent producing, or the next epoch of a
 * transactional id.
 */
public final class InitProducerIdHandler implements ApiHandler<InitProducerIdRequestData> {
    /** Version 6 is not stable in Kafka. */
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.INIT_PRODUCER_ID, 0, 5);

    private static final short FIRST_WITH_FENCED = 4;

    private final BrokerService broker;
    private final TransactionService transactions;

    public InitProducerIdHandler(BrokerService broker, TransactionService transactions) {
        this.broker = broker;
        this.transactions = transactions;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public InitProducerIdRequestData parse(Readable request, short version) {
        return new InitProducerIdRequestData(request, version);
    }

    @Override
    public void handle(InitProducerIdRequestData request, Call call) {
        call.replyWhen(
                ServiceFutures.settle(
                        () -> init(request, call.caller()),
                        InitProducerIdHandler::given,
                        refusal ->
                                refused(
                                        Outcomes.of(
                                                refusal, call.version() >= FIRST_WITH_FENCED))));
    }

    private CompletableFuture<ProducerIdentity> init(
            InitProducerIdRequestData request, Caller caller) {
        if (request.transactionalId() == null) {
            caller.requireProducer();
            return broker.newProducerId()
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(retried(failure)));
        }
        caller.require(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
        return transactions.init(
                new TransactionalProducer(
                        request.transactionalId(), request.producerId(), request.producerEpoch()),
                request.transactionTimeoutMs(),
                caller.principal());
    }

    /**
     * Older Java producers treat the errors of a slow controller, such as REQUEST_TIMED_OUT, as
     * fatal here (KAFKA-14417). All producers retry after COORDINATOR_LOAD_IN_PROGRESS.
     */
    private static Throwable retried(Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException slow
                        && slow.code().retriable()
                ? new MlogException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, slow.reason())
                : failure;
    }

    private static InitProducerIdResponseData given(ProducerIdentity producer) {
        return new InitProducerIdResponseData()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch());
    }

    private static InitProducerIdResponseData refused(short code) {
        return new InitProducerIdResponseData()
                .setErrorCode(code)
                .setProducerId(-1)
                .setProducerEpoch((short) -1);
    }
}
