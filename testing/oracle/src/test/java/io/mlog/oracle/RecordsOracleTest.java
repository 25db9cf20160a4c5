package io.mlog.oracle;

import static io.mlog.core.transaction.TransactionVersion.V1;
import static io.mlog.core.transaction.TransactionVersion.V2;
import static org.apache.kafka.server.common.TransactionVersion.TV_0;
import static org.apache.kafka.server.common.TransactionVersion.TV_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.core.transaction.TransactionState;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each codec reads what the other writes, also records far larger than those of the histories. */
final class RecordsOracleTest {
    private static final int RECORDS = 300;

    private final SplittableRandom dice = new SplittableRandom(1);

    @Test
    void kafkaReadsOurs() {
        for (Transaction ours : transactions(true)) {
            var read =
                    TransactionLog.read(
                            TransactionRecords.key(ours.id()), TransactionRecords.value(ours));
            assertThat(read).isEqualTo(new TransactionLog.TxnRecord(ours.id(), toKafka(ours)));
        }
    }

    @ParameterizedTest
    @ValueSource(shorts = {0, 1})
    void weReadKafkasOfVersion(short version) {
        for (Transaction ours : transactions(version == 1)) {
            var key = ByteBuffer.wrap(TransactionLog.keyToBytes(ours.id()));
            var value =
                    ByteBuffer.wrap(
                            TransactionLog.valueToBytes(
                                    toKafka(ours).prepareNoTransit(), version == 1 ? TV_2 : TV_0));
            assertThat(value.getShort(0)).isEqualTo(version);
            assertThat(TransactionRecords.id(key)).contains(ours.id());
            assertThat(TransactionRecords.transaction(ours.id(), value)).isEqualTo(ours);
        }
    }

    @Test
    void weSkipTagsThatWeDoNotKnow() {
        var unknown = new RawTaggedField(300, new byte[200]);
        for (Transaction ours : transactions(true)) {
            ByteBuffer bytes = TransactionRecords.value(ours);
            short version = bytes.getShort();
            var value = new TransactionLogValue(new ByteBufferAccessor(bytes), version);
            value.setNextProducerEpoch((short) 7).unknownTaggedFields().add(unknown);
            if (value.transactionPartitions() != null) {
                value.transactionPartitions()
                        .forEach(topic -> topic.unknownTaggedFields().add(unknown));
            }
            var tagged = ByteBuffer.wrap(MessageUtil.toVersionPrefixedBytes(version, value));
            assertThat(TransactionRecords.transaction(ours.id(), tagged)).isEqualTo(ours);
        }
    }

    private List<Transaction> transactions(boolean tagged) {
        return Stream.generate(() -> transaction(tagged)).limit(RECORDS).toList();
    }

    private Transaction transaction(boolean tagged) {
        var states = List.of(TransactionState.values());
        TransactionState state = states.get(dice.nextInt(states.size()));
        return new Transaction(
                "id-ü-取引-".repeat(dice.nextInt(1, 50)),
                number(),
                (short) dice.nextInt(1 << 15),
                dice.nextInt(Integer.MAX_VALUE),
                state,
                state.isOpen() ? partitions() : List.of(),
                number(),
                number(),
                tagged && dice.nextBoolean() ? V2 : V1,
                tagged && dice.nextBoolean() ? number() : -1,
                (short) -1,
                tagged && dice.nextBoolean() ? number() : -1);
    }

    private List<TopicPartition> partitions() {
        int topics = dice.nextBoolean() ? 2 : 249;
        return Stream.generate(() ->
                        new TopicPartition(
                                "t".repeat(1 + dice.nextInt(topics)), dice.nextInt(100_000)))
                .limit(dice.nextInt(400))
                .toList();
    }

    private long number() {
        return dice.nextLong(Long.MAX_VALUE);
    }

    private static TransactionMetadata toKafka(Transaction ours) {
        var state =
                org.apache.kafka.coordinator.transaction.TransactionState.fromName(
                        ours.state().kafkaName());
        return new TransactionMetadata(
                ours.id(),
                ours.producerId(),
                ours.previousProducerId(),
                ours.nextProducerId(),
                ours.epoch(),
                ours.previousEpoch(),
                ours.timeoutMs(),
                state.orElseThrow(),
                KafkaCoordinator.toKafka(ours.partitions()),
                ours.startMs(),
                ours.updatedMs(),
                ours.version() == V2 ? TV_2 : TV_0);
    }
}
