package io.mlog.groups.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GroupQueuesTest {
    private final GroupQueues queues = new GroupQueues();

    private CompletableFuture<String> run(String group) {
        return queues.run(group, () -> CompletableFuture.completedFuture(group));
    }

    @Test
    void aLimitedNumberOfOperationsWaitForTheFirstOfTheirGroup() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletableFuture<String> first = queues.run("g", () -> slow);
        List<CompletableFuture<String>> waiting = new ArrayList<>();
        while (waiting.size() < GroupQueues.MAX_QUEUED - 1) {
            waiting.add(run("g"));
        }
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(run("g")).isCompletedExceptionally();
        assertThat(run("other")).isCompletedWithValue("other");

        slow.completeExceptionally(new IllegalStateException());
        assertThat(first).isCompletedExceptionally();
        assertThat(Futures.all(waiting)).isCompleted();
        assertThat(run("g")).isCompleted();
    }
}
