package io.mlog.core.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LateStartsTest {
    private final LateStarts starts = new LateStarts();

    private List<Boolean> accepts(int... sequences) {
        return IntStream.of(sequences)
                .mapToObj(sequence ->
                        starts.check(7, (short) 0, sequence) instanceof SequenceOutcome.Accept)
                .toList();
    }

    @Test
    void theOldestBatchOfARetryIsAccepted() {
        assertThat(accepts(2, 3, 4, 1)).containsExactly(false, false, false, true);
    }

    @Test
    void aRetryThatLacksItsOldestBatchIsRejectedAgain() {
        assertThat(accepts(1, 2, 3, 2, 3, 1))
                .containsExactly(false, false, false, false, false, true);
    }

    @Test
    void aSequenceThatHasWrappedIsNotTheOldest() {
        assertThat(accepts(Integer.MAX_VALUE - 1, 3, Integer.MAX_VALUE - 1))
                .containsExactly(false, false, true);
    }

    @Test
    void aProducerThatIsEvictedGetsTheRetriableErrorAgain() {
        var gap = new SequenceOutcome.Refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, "gap");
        for (int round = 0; round < 5; round++) {
            for (int producer = 0; producer < 1001; producer++) {
                assertThat(starts.checkGap(producer, (short) 0, 9, gap)).isNotEqualTo(gap);
            }
        }

        assertThat(starts.size()).isEqualTo(1000);
    }

    @Test
    void aProducerThatGaveUpItsOldestBatchesContinues() {
        assertThat(accepts(1, 2, 3, 3, 3)).containsExactly(false, false, false, false, true);
    }
}
