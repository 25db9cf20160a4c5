package io.mlog.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.MlogException;
import io.mlog.records.BadRecords.BadRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordsCheckTest {
    private static final long NOW_MS = Batches.NOW_MS;
    private static final BatchLimits LIMITS =
            new BatchLimits(1 << 24, 9, Integer.MAX_VALUE, 86_400_000, 3_600_000);

    private static Optional<BadRecords> check(ByteBuffer batches) {
        return RecordsCheck.produced(batches, LIMITS, KeyCheck.NONE, NOW_MS, Room.UNSHARED);
    }

    private static ByteBuffer keyed(Codec codec, @Nullable String... keys) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 28);
        builder.reset(codec);
        for (@Nullable String key : keys) {
            ByteBuffer bytes = key == null ? null : ByteBuffer.wrap(key.getBytes(UTF_8));
            List<RecordHeader> headers =
                    List.of(
                            new RecordHeader("trace", ByteBuffer.allocate(40)),
                            new RecordHeader("", null));
            builder.append(NOW_MS, bytes, ByteBuffer.wrap("v".repeat(99).getBytes(UTF_8)), headers);
        }
        return Batches.copy(builder.build());
    }

    private static ByteBuffer stamped(Codec codec, long... timestamps) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 20);
        builder.reset(codec);
        for (long timestamp : timestamps) {
            builder.append(timestamp, null, ByteBuffer.wrap(new byte[9]), List.of());
        }
        return Batches.copy(builder.build());
    }

    private static ByteBuffer together(ByteBuffer... batches) {
        int size = 0;
        for (ByteBuffer batch : batches) {
            size += batch.remaining();
        }
        ByteBuffer all = ByteBuffer.allocateDirect(size);
        for (ByteBuffer batch : batches) {
            all.put(batch.duplicate());
        }
        return all.flip();
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void goodBatchesPassAndStayAsTheyAre(Codec codec) {
        ByteBuffer batches =
                together(keyed(codec, "a", "", null), keyed(codec, "x".repeat(100_000)));
        byte[] before = Batches.bytes(batches, 0);
        assertThat(check(batches)).isEmpty();
        assertThat(Batches.bytes(batches, 0)).isEqualTo(before);
        assertThat(batches.position()).isZero();
    }

    /** The header says 4 records and 5 are there, or 6. */
    @ParameterizedTest
    @EnumSource(Codec.class)
    void anotherNumberOfRecordsThanTheHeaderSaysIsRefused(Codec codec) {
        for (int said : new int[] {4, 6}) {
            ByteBuffer batch = keyed(codec, "a", "b", "c", "d", "e");
            batch.putInt(23, said - 1).putInt(57, said);
            refused(Batches.resealed(batch), ErrorCode.INVALID_RECORD)
                    .hasMessageContaining("of " + said + " in the batch is invalid");
        }
    }

    @ParameterizedTest
    @EnumSource(value = Codec.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void recordsThatCannotBeUnpackedAreRefused(Codec codec) {
        byte[] garbage = new byte[200];
        new Random(1).nextBytes(garbage);
        refused(Batches.raw(codec, 3, garbage), ErrorCode.INVALID_RECORD);
        ByteBuffer batch = keyed(codec, "a".repeat(5000));
        int cut = batch.limit() - 20;
        batch.putInt(8, cut - BatchHeader.LOG_OVERHEAD).limit(cut);
        refused(Batches.resealed(batch), ErrorCode.INVALID_RECORD);
    }

    /** Whatever a bit that flipped before the checksum was made does: a reader decides the same. */
    @ParameterizedTest
    @EnumSource(Codec.class)
    void itRefusesWhatAReaderWouldNotGetThrough(Codec codec) {
        ByteBuffer good = keyed(codec, "one", null, "three");
        int refused = 0;
        for (int bit = BatchHeader.SIZE * 8; bit < good.limit() * 8; bit++) {
            ByteBuffer batch = Batches.copy(good);
            batch.put(bit / 8, (byte) (batch.get(bit / 8) ^ (1 << bit % 8)));
            Batches.resealed(batch);
            boolean readable = isReadable(Batches.copy(batch));
            assertThat(isAccepted(batch)).as("%s, bit %d", codec, bit).isEqualTo(readable);
            refused += readable ? 0 : 1;
        }
        assertThat(refused).isPositive();
    }

    private static boolean isReadable(ByteBuffer batch) {
        try {
            List<LogRecord> records = Batches.read(batch);
            for (int i = 0; i < records.size(); i++) {
                if (records.get(i).offset() != i) {
                    return false;
                }
            }
            return true;
        } catch (MlogException e) {
            return false;
        }
    }

    private static boolean isAccepted(ByteBuffer batch) {
        try {
            RecordsCheck.produced(
                    batch,
                    BatchLimits.anyTimestamp(1 << 20, 1),
                    KeyCheck.NONE,
                    NOW_MS,
                    Room.UNSHARED);
            return true;
        } catch (MlogException e) {
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void theLargestTimestampIsWrittenWhereTheHeaderDoesNotHaveIt(Codec codec) {
        for (long wrong : new long[] {-1, 0, NOW_MS + 99, Long.MAX_VALUE}) {
            ByteBuffer batch = stamped(codec, NOW_MS - 5, NOW_MS + 7, NOW_MS);
            ByteBuffer right = Batches.copy(batch);
            Batches.resealed(batch.putLong(35, wrong));
            assertThat(check(batch)).isEmpty();
            assertThat(batch).as("header says %d", wrong).isEqualTo(right);
        }
    }

    @Test
    void recordsWithoutATimestampAreTaken() {
        ByteBuffer batch = stamped(Codec.NONE, -1, -1);
        assertThat(check(batch)).isEmpty();
        assertThat(BatchHeader.maxTimestamp(batch, 0)).isEqualTo(-1);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void recordsOutsideTheTopicsTimeAreNamed(Codec codec) {
        long micros = NOW_MS * 1000;
        ByteBuffer batch =
                stamped(
                        codec,
                        NOW_MS,
                        NOW_MS + 3_600_000,
                        NOW_MS + 3_600_001,
                        NOW_MS - 86_400_000,
                        NOW_MS - 86_400_001,
                        micros);
        BadRecords bad = check(batch).orElseThrow();
        assertThat(bad.code()).isEqualTo(ErrorCode.INVALID_TIMESTAMP);
        assertThat(bad.records()).extracting(BadRecord::index).containsExactly(2, 4, 5);
        assertThat(bad.message())
                .contains("3 of 6 records", "record 2", "message.timestamp.after.max.ms");
        assertThat(bad.records().getLast().reason()).contains(Long.toString(micros));
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void recordsWithoutAKeyAreNamedWhereKeysAreNeeded(Codec codec) {
        ByteBuffer batch = keyed(codec, "a", null, "", null);
        assertThat(check(batch)).isEmpty();
        BadRecords bad =
                RecordsCheck.produced(batch, LIMITS, KeyCheck.REQUIRED, NOW_MS, Room.UNSHARED)
                        .orElseThrow();
        assertThat(bad.code()).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(bad.records()).extracting(BadRecord::index).containsExactly(1, 3);
        assertThat(bad.message()).contains("record 1: it has no key");
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void keysOfOtherPartitionsAreNamedWithTheSettingThatPlacesThem(Codec codec) {
        // The long keys span several windows of the decompressor.
        Random random = new Random(1);
        @Nullable String[] keys = new @Nullable String[60];
        for (int i = 1; i < keys.length; i++) {
            keys[i] = Long.toString(random.nextLong()).repeat(i % 10 == 0 ? 7001 : i - 1);
        }
        ByteBuffer batch = keyed(codec, keys);

        for (KeyPartitioner partitioner : List.of(KeyPartitioner.MURMUR2, KeyPartitioner.CRC32)) {
            KeyCheck check = new KeyCheck(false, partitioner, 1, 3);
            BadRecords bad =
                    RecordsCheck.produced(batch, LIMITS, check, NOW_MS, Room.UNSHARED)
                            .orElseThrow();

            List<Integer> misplaced = new ArrayList<>();
            for (int i = 0; i < keys.length; i++) {
                String key = keys[i];
                if (key != null && partitioner.partition(key.getBytes(UTF_8), 3) != 1) {
                    misplaced.add(i);
                }
            }
            assertThat(bad.code()).isEqualTo(ErrorCode.INVALID_RECORD);
            assertThat(bad.records()).extracting(BadRecord::index).isEqualTo(misplaced);
            assertThat(bad.message())
                    .contains(
                            partitioner == KeyPartitioner.CRC32
                                    ? "partitioner=consistent;"
                                    : "partitioner=murmur2_random;",
                            "partitioner.class");
        }
    }

    @Test
    void noMoreThanAThousandAreNamed() {
        ByteBuffer batch = keyed(Codec.LZ4, new @Nullable String[2500]);
        BadRecords bad =
                RecordsCheck.produced(batch, LIMITS, KeyCheck.REQUIRED, NOW_MS, Room.UNSHARED)
                        .orElseThrow();
        assertThat(bad.records()).hasSize(1000);
        assertThat(bad.message()).startsWith("2500 of 2500 records");
    }

    @Test
    void aSmallBatchMayNotDecompressToGigabytes() {
        ByteBuffer batch = keyed(Codec.ZSTD, "a".repeat(65 << 20));
        assertThat(batch.remaining()).isLessThan(1 << 20);
        assertThat(check(batch)).isEmpty();
        assertThatThrownBy(() ->
                        RecordsCheck.produced(
                                batch, LIMITS, KeyCheck.REQUIRED, NOW_MS, Room.UNSHARED))
                .asInstanceOf(type(MlogException.class))
                .extracting(MlogException::code)
                .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }

    private static org.assertj.core.api.AbstractThrowableAssert<?, ?> refused(
            ByteBuffer batch, ErrorCode code) {
        return assertThatThrownBy(() -> check(batch))
                .satisfies(e -> assertThat(((MlogException) e).code()).isEqualTo(code));
    }
}
