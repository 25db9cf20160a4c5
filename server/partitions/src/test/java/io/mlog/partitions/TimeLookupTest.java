package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.records.OffsetWanted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimeLookupTest {
    @TempDir Path root;
    private PartitionFixture broker;

    @BeforeEach
    void start() throws IOException {
        broker = new PartitionFixture(root, Durability.OS);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void afterADeletionInsideABatchTheFirstReadableRecordIsFound() {
        produce(batch(100, 900, 300, 400));
        produce(batch(500, 600));
        broker.deleteBefore(FIRST, 2);

        assertThat(atOrAfter(0)).isEqualTo(2);
        assertThat(atOrAfter(350)).isEqualTo(3);
        assertThat(atOrAfter(450)).isEqualTo(4);
        assertThat(atOrAfter(700)).isEqualTo(-1);
        assertThat(latest()).isEqualTo(5);
    }

    @Test
    void theLargestTimestampMayBeInTheRestOfABatch() {
        produce(batch(900, 700, 800));
        produce(batch(500, 600));
        broker.deleteBefore(FIRST, 1);

        assertThat(latest()).isEqualTo(2);
        broker.deleteBefore(FIRST, 5);
        assertThat(latest()).isEqualTo(-1);
        assertThat(atOrAfter(0)).isEqualTo(-1);
    }

    /** As Sarama before 1.45.1 writes it. */
    @Test
    void aBatchWhoseHeaderHasNoLargestTimestampIsFound() {
        ByteBuffer batch = batch(100, 200);
        batch.putLong(35, -1);
        CRC32C crc = new CRC32C();
        crc.update(batch.slice(21, batch.limit() - 21));
        produce(batch.putInt(17, (int) crc.getValue()));

        assertThat(atOrAfter(150)).isEqualTo(1);
        assertThat(latest()).isEqualTo(1);
    }

    private long atOrAfter(long timestampMs) {
        return broker.records
                .findOffset(FIRST, new OffsetWanted.AtOrAfter(timestampMs))
                .join()
                .offset();
    }

    private long latest() {
        return broker.records.findOffset(FIRST, new OffsetWanted.MaxTimestamp()).join().offset();
    }

    private void produce(ByteBuffer batch) {
        broker.produced.clear();
        broker.produce(Acks.LEADER, 5000, FIRST, batch);
        assertThat(broker.produced.getFirst().error()).isEqualTo(ErrorCode.NONE);
    }

    private static ByteBuffer batch(long... timestamps) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 20);
        builder.reset(Codec.NONE);
        for (long timestamp : timestamps) {
            builder.append(timestamp, null, ByteBuffer.allocate(3), List.of());
        }
        ByteBuffer built = builder.build();
        return ByteBuffer.allocateDirect(built.remaining()).put(built).flip();
    }
}
