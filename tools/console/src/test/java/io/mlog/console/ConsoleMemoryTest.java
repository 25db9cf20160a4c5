package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConsoleMemoryTest {
    private static final int MB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(150 * MB);
    private final ConsoleMemory memory = new ConsoleMemory(budget);
    private final AtomicInteger attempts = new AtomicInteger();

    @AfterEach
    void nothingStaysCounted() {
        assertThat(budget.usedBytes(MemoryKind.WORK)).isZero();
    }

    @Test
    void aSecondLargeRequestStartsAgainAfterTheFirst() {
        CompletableFuture<Boolean> firstAttempt = new CompletableFuture<>();
        CompletableFuture<Boolean> second = new CompletableFuture<>();
        boolean beside =
                memory.run(first -> {
                    first.receive(5 * MB);
                    assertThat(budget.usedBytes(MemoryKind.WORK)).isGreaterThan(10 * MB);
                    second.completeAsync(
                            () ->
                                    memory.run(account -> {
                                        boolean received = receives(account, 5 * MB);
                                        firstAttempt.complete(received);
                                        return received;
                                    }),
                            Thread::startVirtualThread);
                    return firstAttempt.join();
                });

        assertThat(beside).isFalse();
        assertThat(second.join()).isTrue();
        assertThat(attempts).hasValue(2);
    }

    @Test
    void smallRequestsAndChangesRunOnceBesideALargeRequest() {
        boolean all =
                memory.run(large ->
                        receives(large, 50 * MB)
                                && memory.<Boolean>run(small -> receives(small, 100_000))
                                && memory.<Boolean>run(change -> {
                                    change.beginChange();
                                    return receives(change, 5 * MB);
                                }));

        assertThat(all).isTrue();
        assertThat(attempts).hasValue(3);
    }

    @Test
    void responsesThatDoNotFitTogetherFailTheRequestEvenIfItIgnoresThat() {
        assertThatThrownBy(() ->
                        memory.run(account ->
                                receives(account, 50 * MB) && receives(account, 49 * MB)))
                .hasMessageContaining("MLOG_HEAP");

        boolean inTurn =
                memory.run(account ->
                        account.briefly(() -> receives(account, 50 * MB))
                                && receives(account, 50 * MB));
        assertThat(inTurn).isTrue();
    }

    private boolean receives(ConsoleMemory.Account account, int bytes) {
        attempts.incrementAndGet();
        try {
            account.receive(bytes);
            return true;
        } catch (MlogException denied) {
            return false;
        }
    }
}
