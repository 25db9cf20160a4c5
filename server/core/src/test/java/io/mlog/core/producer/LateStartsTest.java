package io.mlog.core.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LateStartsTest {
    private final LateStarts starts = new LateStarts();

    private List<Boolean> accepts(int... sequences) {
        return IntStream.of(sequences)
                .mapToObj(sequence -> starts.check(7, sequence) instanceof SequenceOutcome.Accept)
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
    void aProducerThatGaveUpItsOldestBatchesContinues() {
        assertThat(accepts(1, 2, 3, 3, 3)).containsExactly(false, false, false, false, true);
    }
}
