package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.Principals;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FollowerMemoryTest {
    private static final String ANN = "User:ann";
    private static final String BOB = "User:bob";
    private static final long BYTES = 2 << 10;

    private final MemoryBudget budget = new MemoryBudget(MemoryBudget.forHeap(256 << 20));
    private final FollowerMemory memory = new FollowerMemory(budget);
    private final List<FollowerMemory.Lease> leases = new ArrayList<>();
    private final AtomicInteger ended = new AtomicInteger();

    @Test
    void twoUsersEndUpWithEqualParts() {
        int alone = follow(ANN);
        int second = follow(BOB);

        assertThat(second).isEqualTo(alone / 2).isEqualTo(ended.get());
        assertThat(follow(ANN)).isZero();
        leases.forEach(FollowerMemory.Lease::close);
        assertThat(MemoryKind.values()).allMatch(kind -> budget.usedBytes(kind) == 0);
    }

    @Test
    void aFollowerMakesRoomForAWorkerEvenWithoutAuthentication() {
        follow(Principals.ANONYMOUS);

        memory.forWorker(Principals.ANONYMOUS, BYTES).close();

        assertThat(ended).hasValue(1);
    }

    @Test
    void followersReturnBorrowedMemoryAndKeepTheirGuaranteedPart() {
        int borrowing = follow(ANN);
        assertThat(borrowing).isGreaterThan(3000);

        budget.add(MemoryKind.PARTITIONS, budget.totalBytes());

        assertThat(budget.usedBytes(MemoryKind.FETCH_SESSIONS)).isZero();
        assertThat(borrowing - ended.get()).isGreaterThan(2145);
    }

    @Test
    void theWorkersOfOneUserLeaveRoomForOtherUsers() {
        assertThat(fill(() -> memory.forWorker(ANN, BYTES))).isGreaterThan(2145);

        assertThat(fill(() -> memory.forWorker(BOB, BYTES))).isGreaterThan(100);
        assertThat(follow(BOB)).isGreaterThan(100);
        assertThat(budget.isAbove(MemoryKind.WAITING_REQUESTS, 0.8)).isFalse();
    }

    private int follow(String principal) {
        return fill(() -> memory.forFollower(principal, BYTES, ended::incrementAndGet));
    }

    private int fill(Supplier<FollowerMemory.Lease> next) {
        int before = leases.size();
        assertThatThrownBy(() -> Stream.generate(next).limit(100_000).forEach(leases::add))
                .isInstanceOf(Problem.class);
        return leases.size() - before;
    }
}
