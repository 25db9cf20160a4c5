package io.mlog.links.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyBatchesTest {
    @ParameterizedTest
    @CsvSource({
        "0, none",
        "0, gzip",
        "0, snappy",
        "0, lz4",
        "1, none",
        "1, gzip",
        "1, snappy",
        "1, lz4"
    })
    void convertedRecordsAreThoseThatKafkasConsumerReads(byte magic, String codec) {
        for (TimestampType type :
                List.of(TimestampType.CREATE_TIME, TimestampType.LOG_APPEND_TIME)) {
            ByteBuffer old = messages(magic, codec, type, 10);
            List<String> expected = read(old);

            assertThat(read(LegacyBatches.convert(old.duplicate(), 21, Room.UNSHARED)))
                    .isEqualTo(expected.subList(1, 3));
            ByteBuffer converted = LegacyBatches.convert(old, 0, Room.UNSHARED);

            assertThat(read(converted)).isEqualTo(expected);
            assertThat(BatchCheck.whole(converted, 0).isWhole()).isTrue();
            assertThat(BatchHeader.codecId(converted, 0))
                    .isEqualTo(CompressionType.forName(codec).id);
            assertThat(old.remaining()).isZero();
        }
    }

    @Test
    void aCorruptMessageDoesNotGetAValidChecksum() {
        ByteBuffer old = messages((byte) 1, "none", TimestampType.CREATE_TIME, 10);
        old.put(old.limit() - 1, (byte) 1);

        assertThatThrownBy(() -> LegacyBatches.convert(old, 0, Room.UNSHARED))
                .isInstanceOfSatisfying(
                        MlogException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_MESSAGE));
    }

    @Test
    void decompressionStopsAtTheMemoryBudget() {
        ByteBuffer old = messages((byte) 1, "gzip", TimestampType.CREATE_TIME, 4 << 20);

        try (WorkMemory room = new WorkMemory(new MemoryBudget(8 << 20), 0)) {
            assertThatThrownBy(() -> LegacyBatches.convert(old, 0, room))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE));
        }
    }

    /** Three messages with a hole between them, outside the heap. */
    private static ByteBuffer messages(
            byte magic, String codec, TimestampType type, int valueBytes) {
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(1024),
                        magic,
                        Compression.of(codec).build(),
                        type,
                        20,
                        777);
        builder.appendWithOffset(20, 300, new byte[] {1}, null);
        builder.appendWithOffset(21, 100, null, new byte[] {2});
        builder.appendWithOffset(27, 200, new byte[] {3}, new byte[valueBytes]);
        ByteBuffer built = builder.build().buffer();
        return ByteBuffer.allocateDirect(built.remaining()).put(built).flip();
    }

    private static List<String> read(ByteBuffer batches) {
        List<String> records = new ArrayList<>();
        for (var record : MemoryRecords.readableRecords(batches.duplicate()).records()) {
            records.add(
                    "%d %d %s %s"
                            .formatted(
                                    record.offset(),
                                    record.timestamp(),
                                    Arrays.toString(Utils.toNullableArray(record.key())),
                                    Arrays.toString(Utils.toNullableArray(record.value()))));
        }
        return records;
    }
}
