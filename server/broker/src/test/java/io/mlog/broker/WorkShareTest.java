package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import org.junit.jupiter.api.Test;

/** How pieces of short-lived work divide their share of the memory budget. */
class WorkShareTest {
    private static final long MB = 1_000_000;

    /** The share for work is 8 MB. */
    private final MemoryBudget budget = new MemoryBudget(100 * MB);

    @Test
    void onlyOnePieceOfWorkAtATimeExceedsTheShareAndSmallWorkNeverWaits() {
        try (WorkMemory second = new WorkMemory(budget, 0)) {
            try (WorkMemory first = new WorkMemory(budget, 0)) {
                first.take(50 * MB);
                second.take(MB);

                assertThatThrownBy(() -> second.take(5 * MB))
                        .isInstanceOfSatisfying(
                                MlogException.class,
                                e -> assertThat(WorkMemory.isBusy(e)).isTrue());
                assertThat(budget.usedBytes(MemoryKind.WORK)).isEqualTo(50 * MB);
            }
            second.take(50 * MB);
        }
        assertThat(budget.usedBytes(MemoryKind.WORK)).isZero();
    }

    @Test
    void workThatLongLivedStateLeavesNoRoomForFailsAtOnceAndNamesTheSetting() {
        budget.add(MemoryKind.PARTITIONS, 60 * MB);
        try (WorkMemory work = new WorkMemory(budget, Long.MAX_VALUE)) {
            assertThatThrownBy(() -> work.take(70 * MB))
                    .hasMessageContaining("MLOG_HEAP")
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE));
        }
        assertThat(budget.usedBytes(MemoryKind.WORK)).isZero();
    }
}
