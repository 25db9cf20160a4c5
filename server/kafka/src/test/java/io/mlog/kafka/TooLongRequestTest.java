package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.kafka.api.KafkaReply;
import io.mlog.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests of which the listener has kept the beginning only. */
final class TooLongRequestTest {
    private static final int KEPT_BYTES = 64 << 10;

    private final KafkaExchange kafka = new KafkaExchange();

    @ParameterizedTest
    @ValueSource(ints = {3, 8, 9, 12, 13})
    void aSingleBatchIsRefusedAsTooLargeSoThatItsProducerSplitsIt(int version) {
        Uuid id = version < 13 ? Uuid.ZERO_UUID : Uuid.randomUuid();
        ProduceResponseData told =
                KafkaExchange.read(
                        refused(ApiKeys.PRODUCE, version, produce(version, 1, id)),
                        ApiKeys.PRODUCE,
                        version,
                        new ProduceResponseData());

        PartitionProduceResponse partition =
                told.responses().iterator().next().partitionResponses().getFirst();
        assertThat(partition.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        if (version >= 8) {
            assertThat(partition.errorMessage()).isEqualTo("too long");
        }
        assertThat(kafka.records.produces).isEmpty();
    }

    @Test
    void whatCannotBeAnsweredForAllPartitionsClosesTheConnection() {
        ProduceRequestData two = produce(9, 1, Uuid.ZERO_UUID);
        List<PartitionProduceData> partitions =
                new ArrayList<>(two.topicData().iterator().next().partitionData());
        partitions.add(partitions.getFirst().duplicate().setIndex(1));
        two.topicData().iterator().next().setPartitionData(partitions);

        assertThat(KafkaExchange.closed(refused(ApiKeys.PRODUCE, 9, two)))
                .contains("Produce", "from 10.9.9.9:50000", "too long");
        assertThat(KafkaExchange.closed(refused(ApiKeys.PRODUCE, 9, produce(9, 0, Uuid.ZERO_UUID))))
                .as("with acks=0")
                .contains("too long");
    }

    @Test
    void everythingElseIsRefusedByPolicy() {
        String[] names = new String[20_000];
        java.util.Arrays.setAll(names, i -> "topic-" + i);
        MetadataResponseData told =
                KafkaExchange.read(
                        refused(ApiKeys.METADATA, 12, Requests.metadata(names)),
                        ApiKeys.METADATA,
                        12,
                        new MetadataResponseData());

        assertThat(told.topics())
                .isNotEmpty()
                .allMatch(topic -> topic.errorCode() == Errors.POLICY_VIOLATION.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void oldVersionsOfProduceAreAnsweredInTheirOwnForm(int version) {
        ByteBuffer frame =
                ByteBuffer.wrap(
                        HexFormat.of()
                                .parseHex(
                                        "0000000%d00000001ffff".formatted(version)
                                                + "00010000000000000001000174"
                                                + "000000010000000700ffffff"
                                                + "ab".repeat(100)));

        String reply = KafkaExchange.hex(refuse(frame));

        assertThat(reply)
                .contains(
                        "000174"
                                + "00000001"
                                + "00000007"
                                + "00%02x".formatted(ErrorCode.UNSUPPORTED_VERSION.kafkaCode()));
    }

    private static ProduceRequestData produce(int version, int acks, Uuid id) {
        return Requests.produce(
                version, acks, "orders", id, Requests.batch("x".repeat(2 * KEPT_BYTES)));
    }

    private KafkaReply refused(ApiKeys api, int version, ApiMessage request) {
        ByteBuffer frame = KafkaExchange.frame(api, version, request);
        return refuse(frame.limit(Math.min(frame.limit(), KEPT_BYTES)));
    }

    private KafkaReply refuse(ByteBuffer beginning) {
        List<KafkaReply> replies = new ArrayList<>();
        kafka.api.reject(beginning, "too long", kafka.connection, replies::add);
        assertThat(replies).hasSize(1);
        return replies.getFirst();
    }
}
