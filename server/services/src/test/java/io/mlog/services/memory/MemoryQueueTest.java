package io.mlog.services.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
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
    void aGrownLeaseDelaysLaterRequests() {
        MemoryQueue.Lease held = queue.request(1);

        held.grow(limit);
        held.grow(1);

        assertThat(queue.request(1).granted()).isNotDone();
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

    @Test
    void othersPassAnOwnerThatHasHalfOfTheMemory() {
        MemoryQueue.Lease held = queue.request("ann", limit / 2);
        MemoryQueue.Lease more = queue.request("ann", 1);

        assertThat(more.granted()).isNotDone();
        assertThat(queue.request("bob", limit / 2).granted()).isCompleted();
        held.close();
        assertThat(more.granted()).isCompleted();
    }

    @Test
    void waitingRequestsAreLimitedInTotalAndForEachOwner() {
        MemoryQueue ofTwo = new MemoryQueue(budget, KIND, 50, 2);
        assertThat(ofTwo.request(limit).granted()).isCompleted();

        assertThat(ofTwo.request("ann", 1).granted()).isNotDone();
        assertThat(ofTwo.request("ann", 1).granted()).isCompletedExceptionally();
        assertThat(ofTwo.request("bob", 1).granted()).isNotDone();
        assertThat(ofTwo.request("cem", 1).granted()).isCompletedExceptionally();
    }

    @Test
    void anOversizedLeaseOfOneUserLeavesHalfToTheOthers() {
        assertThat(queue.request("User:ann", 2 * limit).granted()).isCompleted();

        assertThat(queue.request("User:ann", 1).granted()).isNotDone();
        assertThat(queue.request("User:bob", limit / 2).granted()).isCompleted();
        assertThat(queue.request("User:cem", 1).granted()).isNotDone();
    }

    @Test
    void leasesThatCloseWhenGrantedDoNotRecurse() {
        MemoryQueue.Lease first = queue.request(limit);
        List<Integer> depths = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            MemoryQueue.Lease lease = queue.request(limit);
            lease.granted()
                    .thenRun(() -> {
                        depths.add(Thread.currentThread().getStackTrace().length);
                        lease.close();
                    });
        }

        first.close();

        assertThat(depths).hasSize(10).containsOnly(depths.getFirst());
    }
}
