package io.mlog.core.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class UnstableOffsetsTest {
    private final ProducerStates states = new ProducerStates(10, 1000);

    @Test
    void anEndedTransactionHoldsReadersBackUntilItsMarkerIsCommittedAlsoAfterASnapshot() {
        open(1, 10);
        open(2, 11);
        open(3, 12);
        end(2, 13);
        end(1, 14);
        open(1, 15);
        end(3, 16);

        states.restore(ByteBuffer.wrap(states.snapshot()));

        assertThat(LongStream.of(5, 14, 15, 16, 17, 99).map(states::advance))
                .containsExactly(5L, 10L, 12L, 12L, 15L, 15L);
        assertThat(states.firstTransactionalOffset()).isEqualTo(10);
    }

    @Test
    void aLongReplayTakesBoundedMemoryAndShowsNothingTooEarly() {
        long end = 20L * UnstableOffsets.MOST_ENDED;
        for (long offset = 0; offset < end; offset += 2) {
            open(1, offset);
            end(1, offset + 1);
        }

        assertThat(states.snapshot().length).isLessThan(17 * UnstableOffsets.MOST_ENDED);
        for (long marker = 1; marker < end; marker += 2) {
            assertThat(states.advance(marker)).isLessThan(marker);
        }
        assertThat(states.advance(end)).isEqualTo(end);
    }

    private void open(long producerId, long offset) {
        states.appended(producerId, (short) 0, 0, 1, offset, 0);
        states.joined(producerId, offset);
    }

    private void end(long producerId, long offset) {
        states.marked(producerId, (short) 0, 0, offset, 0);
    }
}
