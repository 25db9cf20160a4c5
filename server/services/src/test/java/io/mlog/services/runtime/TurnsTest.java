package io.mlog.services.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.records.Backlog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TurnsTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final List<String> ran = new ArrayList<>();
    private long nowMs;
    private final Turns turns = new Turns(thread::add, () -> nowMs);

    @Test
    void usersAlternateHoweverManyTopicsTheyUse() {
        submit(Turns.TURN_MS, "ann a", "ann a", "ann b", "ann c", "bob a", "bob a");
        assertThat(run()).containsExactly("ann a", "bob a", "ann b", "bob a", "ann c", "ann a");
    }

    @Test
    void cheapTasksShareOneTurn() {
        submit(Turns.TURN_MS, "ann slow", "ann slow");
        submit(1, "ann fast", "ann fast");
        assertThat(run()).containsExactly("ann slow", "ann fast", "ann fast", "ann slow");
    }

    @Test
    void aFailureEndsOnlyItsTask() {
        CompletableFuture<Integer> failed =
                turns.submit("ann", "a", () -> Integer.parseInt(ran.toString()));
        submit(1, "ann a");
        assertThat(run()).containsExactly("ann a");
        assertThat(failed).isCompletedExceptionally();
    }

    @Test
    void aFullBacklogAdmitsOtherTopicsAndThenOtherUsers() {
        Backlog backlog = new Backlog();
        assertThat(backlog.tryAdd("ann", "a", 100, 100)).isTrue();
        assertThat(backlog.tryAdd("ann", "a", 1, 100)).isFalse();
        assertThat(backlog.tryAdd("ann", "b", 25, 100)).isTrue();
        assertThat(backlog.tryAdd("ann", "c", 1, 100)).isFalse();
        assertThat(backlog.tryAdd("bob", "a", 25, 100)).isTrue();
        assertThat(backlog.tryAdd("cem", "d", 1, 100)).isFalse();
        backlog.remove("ann", "a", 100);
        assertThat(backlog.tryAdd("ann", "a", 1, 100)).isTrue();
    }

    private void submit(long costMs, String... tasks) {
        for (String task : tasks) {
            String[] words = task.split(" ", 2);
            var _ =
                    turns.submit(
                            words[0],
                            words[1],
                            () -> {
                                nowMs += costMs;
                                return ran.add(task);
                            });
        }
    }

    private List<String> run() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
        return ran;
    }
}
