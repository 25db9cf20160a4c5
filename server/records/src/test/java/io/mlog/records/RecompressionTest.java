package io.mlog.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RecompressionTest {
    static Stream<Arguments> pairs() {
        return Stream.of(Codec.values())
                .flatMap(from -> Stream.of(Codec.values()).map(to -> Arguments.of(from, to)));
    }

    private static ByteBuffer batch(Codec codec, long producerId) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 20);
        builder.reset(codec);
        for (int i = 0; i < 50; i++) {
            builder.append(
                    Batches.NOW_MS + i,
                    ByteBuffer.wrap(("key " + i).getBytes(UTF_8)),
                    ByteBuffer.wrap("value ".repeat(20).getBytes(UTF_8)),
                    List.of(new RecordHeader("h", ByteBuffer.allocate(3))));
        }
        ByteBuffer built = Batches.copy(builder.build());
        return Batches.resealed(
                built.putLong(43, producerId).putShort(51, (short) 4).putInt(53, 77));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void theRecordsAndTheirProducerStay(Codec from, Codec to) {
        ByteBuffer one = batch(from, 9);
        ByteBuffer both = ByteBuffer.allocateDirect(2 * one.remaining());
        both.put(one.duplicate()).put(one.duplicate()).flip();

        ByteBuffer result = Recompression.to(to, both, Room.UNSHARED);

        int second = BatchHeader.sizeBytes(result, 0);
        assertThat(second + BatchHeader.sizeBytes(result, second)).isEqualTo(result.limit());
        for (int at : new int[] {0, second}) {
            assertThat(BatchCheck.whole(result, at).isWhole()).isTrue();
            assertThat(BatchHeader.codecId(result, at)).isEqualTo(to.id());
            assertThat(BatchHeader.producerId(result, at)).isEqualTo(9);
            assertThat(BatchHeader.producerEpoch(result, at)).isEqualTo((short) 4);
            assertThat(BatchHeader.baseSequence(result, at)).isEqualTo(77);
            assertThat(BatchHeader.maxTimestamp(result, at)).isEqualTo(Batches.NOW_MS + 49);
        }
        assertThat(Batches.read(result)).isEqualTo(Batches.read(one));
    }

    @Test
    void whatHasTheCodecIsNotTouched() {
        ByteBuffer batch = batch(Codec.ZSTD, -1);
        assertThat(Recompression.to(Codec.ZSTD, batch, Room.UNSHARED)).isSameAs(batch);
    }
}
