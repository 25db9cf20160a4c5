package io.mlog.services;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryQueueTest {
    private static final MemoryKind KIND = MemoryKind.REQUEST_BUFFERS;

    private final MemoryBudget budget = new MemoryBudget(10_000);
    private final long limit = budget.shareBytes(KIND) / 2;
    private final MemoryQueue queue = new MemoryQueue(budget, KIND, 50);

    @Test
    void memoryIsGrantedInOrderAndAnOversizedRequestRunsAlone() {
        MemoryQueue.Lease first = queue.request(1);
        MemoryQueue.Lease oversized = queue.request(limit + 1);
        MemoryQueue.Lease last = queue.request(1);
        assertThat(first.granted()).isCompleted();
        assertThat(oversized.granted()).isNotDone();
        assertThat(last.granted()).isNotDone();

        first.close();
        assertThat(oversized.granted()).isCompleted();
        assertThat(last.granted()).isNotDone();

        oversized.resize(limit - 1);
        assertThat(last.granted()).isCompleted();
        assertThat(budget.usedBytes(KIND)).isEqualTo(limit);
    }

    @Test
    void aLeaseWithoutWaitingNeverExceedsTheLimit() {
        assertThat(queue.tryLease(limit + 1)).isEmpty();
        MemoryQueue.Lease held = queue.tryLease(1).orElseThrow();

        held.grow(limit);
        held.grow(1);

        assertThat(queue.tryLease(1)).isEmpty();
    }

    @Test
    void aClosedRequestStopsWaitingAndHoldsNothing() {
        MemoryQueue.Lease first = queue.request(1);
        MemoryQueue.Lease abandoned = queue.request(limit);
        MemoryQueue.Lease last = queue.request(1);

        abandoned.close();
        assertThat(abandoned.granted()).isCompletedExceptionally();
        assertThat(last.granted()).isCompleted();

        first.close();
        first.close();
        assertThat(budget.usedBytes(KIND)).isOne();
    }
}
