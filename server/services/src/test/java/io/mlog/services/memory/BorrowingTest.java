package io.mlog.services.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.services.runtime.Workers;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BorrowingTest {
    private static final long MB = 1_000_000;
    private static final List<MemoryKind> CACHES =
            List.of(MemoryKind.HISTORY, MemoryKind.SCHEMAS, MemoryKind.FETCH_SESSIONS);
    private static final List<MemoryKind> LENDERS =
            Stream.of(MemoryKind.values()).filter(MemoryKind::lends).toList();

    private final MemoryBudget budget = new MemoryBudget(1000 * MB);

    @Test
    void onlyAKindThatCanEvictBorrows() {
        assertThat(fill(MemoryKind.HISTORY)).isEqualTo(10 * MB);
        register(budget, MemoryKind.HISTORY);
        assertThat(fill(MemoryKind.HISTORY)).isEqualTo(190 * MB);
        assertThatThrownBy(() -> register(budget, MemoryKind.GROUPS))
                .hasMessageContaining("cannot borrow");
    }

    @Test
    void aTakeoverOfAllAcceptedStateLeavesEachCacheItsShare() {
        CACHES.forEach(kind -> register(budget, kind));
        assertThat(CACHES)
                .as("the last to come borrows too")
                .allMatch(kind -> fill(kind) > budget.shareBytes(kind));

        LENDERS.forEach(kind -> budget.add(kind, budget.admissionBytes(kind)));

        assertThat(CACHES).allMatch(kind -> budget.usedBytes(kind) == budget.shareBytes(kind));
    }

    @Test
    void theSumStaysWithinTheSharesWhileStateComesAndGoes() {
        CACHES.forEach(kind -> register(budget, kind));
        Random random = new Random(1);
        for (int step = 0; step < 2_000; step++) {
            fill(CACHES.get(random.nextInt(CACHES.size())));
            MemoryKind state = LENDERS.get(random.nextInt(LENDERS.size()));
            budget.add(
                    state,
                    budget.shareBytes(state) / 2 * random.nextInt(3) - budget.usedBytes(state));

            assertThat(
                            Stream.concat(CACHES.stream(), LENDERS.stream())
                                    .mapToLong(kind ->
                                            budget.shareBytes(kind) - budget.usedBytes(kind))
                                    .sum())
                    .isNotNegative();
        }
    }

    @Test
    void largeWorkBeginsAfterTheCachesHaveEvicted() {
        try (Workers workers = new Workers(Throwable::printStackTrace)) {
            MemoryBudget threaded =
                    new MemoryBudget(
                            1000 * MB,
                            BufferMemory.MAX_BYTES,
                            workers.coalescing("evictions", Workers.OnFailure.LOG));
            register(threaded, MemoryKind.HISTORY);
            assertThat(threaded.tryAdd(MemoryKind.HISTORY, 150 * MB)).isTrue();

            try (WorkMemory work = new WorkMemory(threaded, 30_000)) {
                work.take(900 * MB);
                assertThat(threaded.usedBytes(MemoryKind.HISTORY)).isEqualTo(10 * MB);
            }
        }
    }

    @Test
    void largeWorkDoesNotStartBesideALargeLease() {
        MemoryQueue.Lease lease = new MemoryQueue(budget, MemoryKind.WORK, 10).request(500 * MB);
        try (WorkMemory work = new WorkMemory(budget, 0)) {
            assertThatThrownBy(() -> work.take(900 * MB)).hasMessageContaining("retry");
        }
        lease.close();

        try (WorkMemory work = new WorkMemory(budget, 0)) {
            work.take(900 * MB);
        }
        assertThat(budget.usedBytes(MemoryKind.WORK)).isZero();
    }

    private static void register(MemoryBudget budget, MemoryKind kind) {
        budget.onShortage(
                kind, () -> budget.add(kind, budget.limitBytes(kind) - budget.usedBytes(kind)));
    }

    private long fill(MemoryKind kind) {
        boolean fits = true;
        while (fits) {
            fits = budget.tryAdd(kind, MB);
        }
        return budget.usedBytes(kind);
    }
}
