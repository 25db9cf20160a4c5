package io.mlog.core.transaction;

import static io.mlog.core.transaction.TransactionVersion.V2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The codec and bad bytes. That the format is Kafka's is shown in the module {@code oracle}. */
final class TransactionRecordsTest {
    private static final Transaction PREPARED =
            new Transaction(
                    "copy",
                    7,
                    Short.MAX_VALUE,
                    60_000,
                    TransactionState.PREPARE_COMMIT,
                    List.of(Coordinator.ORDERS, Coordinator.BILLS),
                    10,
                    20,
                    V2,
                    7,
                    (short) -1,
                    100);

    private final ByteBuffer value = TransactionRecords.value(PREPARED);

    @Test
    void aRecordIsReadWhereItStandsAndItsBufferStays() {
        ByteBuffer within =
                ByteBuffer.allocateDirect(200).position(9).put(value).flip().position(9);
        assertThat(TransactionRecords.transaction("copy", within)).isEqualTo(PREPARED);
        assertThat(within.position()).isEqualTo(9);
    }

    @Test
    void aKeyOfAnotherTypeHasNoId() {
        assertThat(TransactionRecords.id(TransactionRecords.key("ü"))).contains("ü");
        assertThat(TransactionRecords.id(TransactionRecords.key("ü").putShort(0, (short) 1)))
                .isEmpty();
    }

    @Test
    void aRecordOfAnotherLengthIsRefused() {
        for (int length = 0; length < value.limit(); length++) {
            assertRefused(value.slice(0, length), "remaining");
        }
        assertRefused(
                ByteBuffer.allocate(value.limit() + 2).put(value).clear(),
                "followed by 2 unexpected bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TransactionRecords.id(TransactionRecords.key("copy").limit(6)));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0002, version 2",
        "10, ffff, epoch -1",
        "16, 06, state 6",
        "17, ffffffff07, needs 2147483646 bytes",
        "17, ffffffff0f, varint",
        "18, 00, needs -1 bytes",
        "25, ffffffff, partition -1"
    })
    void aBadFieldIsNamed(int position, String hex, String message) {
        assertRefused(value.put(position, HexFormat.of().parseHex(hex)), message);
    }

    @Test
    void partitionsAreSortedAndNoneIsTwice() {
        assertThat(
                        PREPARED.withPartitions(
                                        List.of(
                                                Coordinator.ORDERS,
                                                Coordinator.BILLS,
                                                Coordinator.ORDERS))
                                .partitions())
                .containsExactly(Coordinator.BILLS, Coordinator.ORDERS);
    }

    private static void assertRefused(ByteBuffer bytes, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TransactionRecords.transaction("copy", bytes))
                .withMessageContaining(message);
    }
}
