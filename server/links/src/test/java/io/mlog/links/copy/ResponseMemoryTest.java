package io.mlog.links.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private final MemoryBudget budget = new MemoryBudget(16 << 20);
    private final FetchBuffers buffers = new FetchBuffers(budget);
    private final ResponseMemory memory = new ResponseMemory(buffers, budget);

    @Test
    void aFetcherWaitsForABufferInsteadOfExceedingTheBudget() throws Exception {
        memory.tryAllocate(1 << 20);
        Thread other =
                Thread.ofPlatform()
                        .start(() -> new ResponseMemory(buffers, budget).tryAllocate(1 << 20));
        Await.until(
                Duration.ofMinutes(1),
                "the other fetcher to wait",
                () -> other.getState() == Thread.State.WAITING);

        memory.releaseAll();
        other.join();

        assertThat(budget.usedBytes(MemoryKind.REQUEST_BUFFERS)).isEqualTo(buffers.bufferBytes());
    }

    @Test
    void aSecondResponseDoesNotOverwriteTheRecordsOfTheFirst() {
        ByteBuffer records = memory.tryAllocate(100_000).put(0, (byte) 1);
        memory.tryAllocate(100_000).put(0, (byte) 2);
        assertThat(records.get(0)).isOne();
    }

    @Test
    void aLargeResponseIsCountedUntilItIsReleased() {
        memory.tryAllocate(5 << 20);
        assertThat(budget.usedBytes(MemoryKind.WORK)).isEqualTo(5 << 20);

        memory.releaseAll();
        buffers.dropIdle();

        assertThat(MemoryKind.values()).allMatch(kind -> budget.usedBytes(kind) == 0);
        assertThat(budget.buffers().tryReserve(budget.buffers().largestBytes())).isTrue();
    }

    @Test
    void aResponseBeyondTheBudgetIsRejectedBeforeItIsAllocated() {
        assertThatThrownBy(() -> memory.tryAllocate(Integer.MAX_VALUE))
                .hasMessageContaining("MLOG_HEAP");
        assertThat(memory.shortage()).isPresent();
    }
}
