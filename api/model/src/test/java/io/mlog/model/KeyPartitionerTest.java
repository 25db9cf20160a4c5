package io.mlog.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeyPartitionerTest {
    @Test
    void theChecksumIsUnsignedAndAnEmptyKeyBelongsInTheFirstPartition() {
        assertThat(KeyPartitioner.CRC32.partition("123456789".getBytes(UTF_8), 1000))
                .isEqualTo((int) (0xCBF43926L % 1000));
        assertThat(KeyPartitioner.CRC32.partition(new byte[0], 12)).isZero();
    }

    @ParameterizedTest
    @EnumSource(KeyPartitioner.class)
    void aKeyInPiecesHasThePartitionOfTheWholeKey(KeyPartitioner partitioner) {
        Random random = new Random(7);
        KeyPlacement placement = new KeyPlacement(partitioner, 9973);
        for (int length = 0; length < 200; length++) {
            byte[] key = new byte[length];
            random.nextBytes(key);
            placement.begin(length);
            for (int at = 0; at < length; ) {
                int piece = 1 + random.nextInt(length - at);
                placement.accept(ByteBuffer.wrap(key, at, piece));
                at += piece;
            }

            assertThat(placement.partition()).isEqualTo(partitioner.partition(key, 9973));
        }
    }
}
