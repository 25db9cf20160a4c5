package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import java.util.List;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class InitProducerIdTest {
    private final KafkaExchange kafka = new KafkaExchange();

    @Test
    void everyVersionGivesAFreshProducerId() {
        for (int version = 0; version <= 5; version++) {
            InitProducerIdResponseData given = ask(version, null);
            assertThat(given.errorCode()).isZero();
            assertThat(given.producerId()).isEqualTo(4000 + version);
            assertThat(given.producerEpoch()).isZero();
        }
    }

    @Test
    void aFencedProducerIsToldSoInTheWordsOfItsVersion() {
        kafka.transactions.refusal = ErrorCode.PRODUCER_FENCED;
        for (int version = 0; version <= 5; version++) {
            InitProducerIdResponseData refused = ask(version, "payments");
            assertThat(refused.errorCode())
                    .isEqualTo(
                            (version < 4
                                            ? ErrorCode.INVALID_PRODUCER_EPOCH
                                            : ErrorCode.PRODUCER_FENCED)
                                    .kafkaCode());
            assertThat(refused.producerId()).isEqualTo(-1);
        }
    }

    @Test
    void aSlowControllerGivesTheErrorThatEveryProducerRetries() {
        for (ErrorCode slow :
                List.of(
                        ErrorCode.REQUEST_TIMED_OUT,
                        ErrorCode.NOT_CONTROLLER,
                        ErrorCode.NOT_READY)) {
            kafka.broker.producerIdError = slow;

            assertThat(ask(4, null).errorCode())
                    .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.kafkaCode());
        }
    }

    private InitProducerIdResponseData ask(int version, @Nullable String transactionalId) {
        InitProducerIdRequestData request =
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(1000);
        return kafka.ask(
                ApiKeys.INIT_PRODUCER_ID, version, request, new InitProducerIdResponseData());
    }
}
