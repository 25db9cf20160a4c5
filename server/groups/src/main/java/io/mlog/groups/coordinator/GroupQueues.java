package io.mlog.groups.coordinator;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Runs asynchronous operations one after the other for each group. Any thread. */
final class GroupQueues {
    /** Further operations of a group fail with a retriable error. */
    static final int MAX_QUEUED = 16;

    private final Map<String, Deque<CompletableFuture<Void>>> queues =
            new HashMap<>(); // guarded by this

    /** Starts the operation when the group's earlier ones have ended. */
    <R> CompletableFuture<R> run(String group, Supplier<CompletableFuture<R>> operation) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        synchronized (this) {
            Deque<CompletableFuture<Void>> queue =
                    queues.computeIfAbsent(group, _ -> new ArrayDeque<>());
            if (queue.size() == MAX_QUEUED) {
                return CompletableFuture.failedFuture(
                        Errors.COORDINATOR_NOT_AVAILABLE.exception(
                                MAX_QUEUED + " changes to the group's state are pending"));
            }
            if (queue.isEmpty()) {
                turn.complete(null);
            }
            queue.addLast(turn);
        }
        return turn.thenCompose(_ -> operation.get()).whenComplete((_, _) -> ended(group));
    }

    private void ended(String group) {
        CompletableFuture<Void> next;
        synchronized (this) {
            Deque<CompletableFuture<Void>> queue = queues.getOrDefault(group, new ArrayDeque<>());
            queue.removeFirst();
            next = queue.peekFirst();
            if (next == null) {
                queues.remove(group);
                return;
            }
        }
        next.complete(null);
    }
}
