package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.records.PartitionProduced;
import io.mlog.storage.segment.LogConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code message.timestamp.before.max.ms}. */
class OldTimestampTest {
    @TempDir Path root;

    @Test
    void recordsOlderThanTheTopicTakesAreRefusedUnlessTheBrokerStampsThem() throws Exception {
        try (PartitionFixture broker = new PartitionFixture(root, Durability.OS)) {
            assertThat(produce(broker, 1001).error()).isEqualTo(ErrorCode.NONE);

            set(broker, Map.of("message.timestamp.before.max.ms", "1000"));
            assertThat(produce(broker, 1000).error()).isEqualTo(ErrorCode.NONE);
            assertThat(produce(broker, 1001).error()).isEqualTo(ErrorCode.INVALID_TIMESTAMP);

            set(
                    broker,
                    Map.of(
                            "message.timestamp.before.max.ms", "1000",
                            "message.timestamp.type", "LogAppendTime"));
            assertThat(produce(broker, 1001).error()).isEqualTo(ErrorCode.NONE);
        }
    }

    private static void set(PartitionFixture broker, Map<String, String> configs) {
        broker.partition(FIRST)
                .update(new PartitionSettings(TestSettings.of(configs)), LogConfig.DEFAULT);
    }

    private static PartitionProduced produce(PartitionFixture broker, long ageMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 20);
        builder.reset(Codec.NONE);
        builder.append(
                broker.timer.millis() - ageMs,
                null,
                ByteBuffer.wrap("v".getBytes(UTF_8)),
                List.of());
        ByteBuffer built = builder.build();
        broker.produced.clear();
        broker.produce(
                Acks.LEADER,
                5000,
                FIRST,
                ByteBuffer.allocateDirect(built.remaining()).put(built).flip());
        return broker.produced.getFirst();
    }
}
