package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An idempotent producer that the leader does not know yet. */
final class FirstBatchTest {
    private final Node leader = new Node(1, new ManualTimer()).image(1, 0, 0, 1, 1);

    @AfterEach
    void end() {
        leader.close();
    }

    @Test
    void laterBatchesDoNotOvertakeAFirstOneThatHasNotArrived() {
        assertThat(List.of(send(1, "b"), send(2, "c"))).allMatch(ErrorCode::retriable);
        assertThat(List.of(send(0, "a"), send(1, "b"), send(2, "c"))).containsOnly(ErrorCode.NONE);
        assertThat(leader.log()).containsExactly("0=a", "1=b", "2=c");
    }

    @Test
    void aProducerThatWasForgottenGoesOnWhenItRepeats() {
        assertThat(List.of(send(40, "a"), send(41, "b"))).allMatch(ErrorCode::retriable);
        assertThat(List.of(send(40, "a"), send(41, "b"))).containsOnly(ErrorCode.NONE);
        assertThat(leader.log()).containsExactly("0=a", "1=b");
    }

    private ErrorCode send(int sequence, String value) {
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, sequence, value));
        return leader.answer().error();
    }
}
