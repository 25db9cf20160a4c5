package io.mlog.kafka;

import static io.mlog.kafka.TransactionRequests.PRODUCER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.FakeRecords;
import io.mlog.kafka.transactions.CallCodec;
import io.mlog.kafka.transactions.EnlistmentCodec;
import io.mlog.kafka.transactions.MarkerCodec;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.MarkerBatch;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionsEdgeTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final KafkaExchange kafka = new KafkaExchange();
    private final List<Object> asked = kafka.transactions.asked;

    @BeforeEach
    void createTopic() {
        kafka.topics.add("orders", 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aClientAddsAllOfItsPartitionsOrNone(int version) {
        assertThat(add(version, 0, 2, -1))
                .containsExactly(
                        Errors.OPERATION_NOT_ATTEMPTED,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(asked).isEmpty();

        assertThat(add(version, 0, 1)).containsExactly(Errors.NONE, Errors.NONE);
        assertThat(asked).containsExactly(PRODUCER, List.of(FIRST, SECOND));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void theVersionOfEndTxnTellsTheVersionOfTheProtocol(int version) {
        EndTxnResponseData ended = ask(ApiKeys.END_TXN, version, new EndTxnResponseData());

        assertThat(asked)
                .containsExactly(
                        PRODUCER,
                        true,
                        version == 5 ? TransactionVersion.V2 : TransactionVersion.V1);
        assertThat((int) ended.producerEpoch()).isEqualTo(version == 5 ? 3 : -1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFencedProducerIsToldSoInTheWordsOfItsVersion(int version) {
        kafka.transactions.refusal = ErrorCode.PRODUCER_FENCED;
        Errors told = version == 1 ? Errors.INVALID_PRODUCER_EPOCH : Errors.PRODUCER_FENCED;

        assertThat(add(version, 0)).containsExactly(told);
        assertThat(ask(ApiKeys.END_TXN, version, new EndTxnResponseData()).errorCode())
                .isEqualTo(told.code());
        assertThat(
                        ask(ApiKeys.ADD_OFFSETS_TO_TXN, version, new AddOffsetsToTxnResponseData())
                                .errorCode())
                .isEqualTo(told.code());
    }

    @Test
    void questionsOfLeadersArriveAsTheyWereAskedThoughTheyShareAnId() {
        travel(
                new EnlistmentCodec(),
                List.of(
                        new Enlistment("a", 1, (short) 2, SECOND, true, new TopicId(8, 9)),
                        new Enlistment("b", 3, (short) 4, FIRST, false),
                        new Enlistment("a", 1, (short) 2, FIRST, true)));
    }

    @Test
    void markersArriveAsTheyWereSent() {
        travel(
                new MarkerCodec(),
                List.of(
                        new MarkerCommand(
                                SECOND, 1, (short) 2, true, 3, false, 4, 9, new TopicId(8, 9)),
                        new MarkerCommand(FIRST, 5, (short) 6, false, 7, true, 8)));
    }

    @Test
    void theMarkerOfAnAdminClientHasNoSerial() {
        ask(ApiKeys.WRITE_TXN_MARKERS, 1, new WriteTxnMarkersResponseData());

        assertThat(asked)
                .containsExactly(
                        new MarkerCommand(
                                FIRST, 7000, (short) 2, false, 4, false, MarkerCommand.NO_SERIAL));
    }

    @Test
    void theEndForAReaderOfCommittedRecordsIsTheLastStableOffset() {
        ListOffsetsResponseData found =
                kafka.ask(
                        ApiKeys.LIST_OFFSETS,
                        7,
                        Requests.listOffsets("orders", -1).setIsolationLevel((byte) 1),
                        new ListOffsetsResponseData());

        assertThat(found.topics().getFirst().partitions().getFirst().offset())
                .isEqualTo(FakeRecords.LAST_STABLE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMarkerHasTheBytesOfKafkas(boolean commit) {
        MarkerBatch marker = new MarkerBatch(7000, (short) 2, commit, 9);
        ByteBuffer kafkas =
                MemoryRecords.withEndTransactionMarker(
                                0,
                                1234,
                                -1,
                                7000,
                                (short) 2,
                                new EndTransactionMarker(
                                        commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
                                        9))
                        .buffer();

        assertThat(marker.encode(1234)).isEqualTo(kafkas);
        assertThat(MarkerBatch.read(kafkas, 0)).contains(marker);
    }

    private <T> void travel(CallCodec<T> codec, List<T> calls) {
        for (ErrorCode outcome : List.of(ErrorCode.NONE, ErrorCode.PRODUCER_FENCED)) {
            asked.clear();
            kafka.transactions.refusal = outcome;

            ByteBuffer answer =
                    KafkaExchange.bytes(kafka.send(codec.request(5, calls).position(4)))
                            .position(4);

            assertThat(asked).isEqualTo(calls);
            assertThat(codec.outcomes(5, answer.slice()))
                    .hasSameSizeAs(calls)
                    .containsOnly(outcome);
            assertThatThrownBy(() -> codec.outcomes(6, answer))
                    .hasMessageContaining("correlation id 5");
        }
    }

    private <T extends ApiMessage> T ask(ApiKeys key, int version, T response) {
        return kafka.ask(key, version, TransactionRequests.sample(key, version), response);
    }

    private List<Errors> add(int version, Integer... partitions) {
        return kafka
                .ask(
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        version,
                        TransactionRequests.add(version, partitions),
                        new AddPartitionsToTxnResponseData())
                .resultsByTopicV3AndBelow()
                .stream()
                .flatMap(topic -> topic.resultsByPartition().stream())
                .map(partition -> Errors.forCode(partition.partitionErrorCode()))
                .toList();
    }
}
