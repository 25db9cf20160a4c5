package io.mlog.core.transaction;

import static io.mlog.core.transaction.Coordinator.ID;
import static io.mlog.core.transaction.Coordinator.told;
import static io.mlog.core.transaction.TransactionVersion.V2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.producer.ProducerStates;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How ids go, by their age and for the memory that they take. */
final class TransactionExpiryTest {
    private static final long WEEK_MS = TransactionLimits.DEFAULTS.idExpirationMs();

    private static final long WINDOW_MS = ProducerStates.RETRY_WINDOW_MS;

    private final Coordinator small = new Coordinator(new TransactionLimits(1_000, WEEK_MS));

    TransactionExpiryTest() {
        small.machine.limitMemory(4_000);
    }

    @ParameterizedTest
    @CsvSource({
        "EMPTY, 1",
        "COMPLETE_COMMIT, 1",
        "COMPLETE_ABORT, 1",
        "ONGOING, 0",
        "PREPARE_COMMIT, 0",
        "PREPARE_ABORT, 0"
    })
    void onlyAnIdleIdExpiresAndNotBeforeItsTime(TransactionState state, int tombstones) {
        TransactionMachine machine = Coordinator.in(state, 5).machine;
        assertThat(machine.expire(WEEK_MS - 1, DeletionClock.UNCHECKED, 10)).isEmpty();
        assertThat(machine.expire(WEEK_MS, _ -> WEEK_MS - 1, 10)).isEmpty();
        assertThat(machine.expire(WEEK_MS, DeletionClock.UNCHECKED, 10)).hasSize(tombstones);
    }

    @Test
    void anIdAgesByTheTimeForStateWithItsRetention() {
        TransactionMachine machine = Coordinator.in(TransactionState.EMPTY, 5).machine;
        DeletionClock corrected =
                new DeletionClock() {
                    @Override
                    public long limit(long nowMs) {
                        return nowMs;
                    }

                    @Override
                    public long limit(long nowMs, long retentionMs) {
                        return nowMs - retentionMs;
                    }
                };

        assertThat(machine.expire(2 * WEEK_MS - 1, corrected, 10)).isEmpty();
        assertThat(machine.expire(2 * WEEK_MS, corrected, 10)).hasSize(1);
    }

    /** KAFKA-14880. */
    @Test
    void anIdWhoseFirstRecordFailedLeavesNothingBehind() {
        for (int i = 0; i < 100; i++) {
            assertThat(small.init("id-" + i)).isInstanceOf(Step.Write.class);
            small.machine.failed("id-" + i);
        }
        assertThat(small.machine.all()).isEmpty();
    }

    /** KAFKA-7519. */
    @Test
    void afterAFailedTombstoneTheIdCanBeUsedOrExpireAgain() {
        small.commit(small.init(ID));
        small.nowMs = WEEK_MS;
        assertThat(small.expire(10)).containsExactly(ID);
        assertThat(told(small.init(ID))).isEqualTo("CONCURRENT_TRANSACTIONS");
        small.machine.failed(ID);
        assertThat(small.expire(10)).containsExactly(ID);
        small.machine.failed(ID);
        assertThat(told(small.init(ID))).isEqualTo("EMPTY 100/1 > 100/1");
        assertThat(small.expire(10)).isEmpty();
    }

    @Test
    void beyondTheBoundTheLongestIdleGoAfterTheRetryWindowAndNoMoreThanMust() {
        admitUntilFull();
        small.commit(small.init("id-10"));
        assertThat(small.expire(100)).isEmpty();

        small.nowMs += WINDOW_MS;
        List<String> first = small.expire(2);
        assertThat(first).containsExactly("id-11", "id-12");
        first.forEach(small.machine::committed);
        small.expire(100).forEach(small.machine::committed);
        assertThat(small.expire(100)).isEmpty();
        assertThat(small.machine.usedBytes()).isBetween(2_900L, 3_000L);
    }

    @Test
    void onlyNewIdsAreRejectedUntilOthersHaveGone() {
        admitUntilFull();

        var refused = (Step.Refused) small.init(ID);
        assertThat(refused.error()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(refused.message()).contains("'copy'", "4000 bytes", "MLOG_HEAP");
        assertThat(small.commit(small.init("id-10"))).isEqualTo("EMPTY 100/1 > 100/1");

        small.nowMs += WINDOW_MS;
        small.expire(100).forEach(small.machine::committed);
        assertThat(small.init(ID)).isInstanceOf(Step.Write.class);
    }

    @Test
    void pendingIdsCountAsMemory() {
        IntStream.range(10, 25).forEach(i -> small.init("id-" + i));
        assertThat(told(small.init(ID))).isEqualTo("COORDINATOR_NOT_AVAILABLE");
    }

    @Test
    void partitionsCountAsMemoryUntilTheirTransactionIsComplete() {
        small.commit(small.init(ID));
        for (int i = 0; i < 50; i++) {
            small.commit(small.add(100, 0, new TopicPartition("orders", i)));
        }
        assertThat(small.expire(100)).isEmpty();
        assertThat(told(small.init("other"))).isEqualTo("COORDINATOR_NOT_AVAILABLE");
        small.commit(small.end(100, 0, true, V2));
        small.commit(small.complete());
        assertThat(small.init("other")).isInstanceOf(Step.Write.class);
    }

    @Test
    void aLimitOfZeroIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TransactionLimits(1, 0))
                .withMessage("idExpirationMs is 0; it must be at least 1");
    }

    private void admitUntilFull() {
        for (int i = 10; small.machine.usedBytes() < 3_400; i++, small.nowMs++) {
            assertThat(small.commit(small.init("id-" + i))).startsWith("EMPTY");
        }
    }
}
