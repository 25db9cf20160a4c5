package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.segment.LogConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code compression.type}. */
class CompressionTypeTest {
    @TempDir Path root;

    @Test
    void batchesAreStoredWithTheCodecOfTheTopic() throws Exception {
        try (PartitionFixture broker = new PartitionFixture(root, Durability.OS)) {
            String value = "a".repeat(3000);
            broker.produce(Acks.LEADER, 5000, FIRST, batch(value));
            broker.partition(FIRST)
                    .update(
                            new PartitionSettings(
                                    TestSettings.of(
                                            Map.of("compression.type", "lz4", "flush", "os"))),
                            LogConfig.DEFAULT);
            broker.produce(Acks.LEADER, 5000, FIRST, batch(value));

            assertThat(broker.produced).allMatch(each -> each.error() == ErrorCode.NONE);
            assertThat(codec(broker, 0)).isEqualTo(Codec.NONE);
            assertThat(codec(broker, 1)).isEqualTo(Codec.LZ4);
        }
    }

    private static Codec codec(PartitionFixture broker, long offset) throws Exception {
        RecordsSlice slice = broker.partition(FIRST).log().read(offset, 1, 2, true);
        try {
            ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
            slice.read(0, header);
            return Codec.of(BatchHeader.codecId(header, 0));
        } finally {
            slice.release();
        }
    }
}
