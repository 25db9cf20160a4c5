package io.mlog.services.runtime;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shares one thread between users, and a user's part between topics. The tasks of one user and
 * topic run in their order, until none is left or they have used {@value #TURN_MS} ms. Callers
 * limit the number of tasks, and divide long work into steps. Any thread; guarded by its monitor.
 */
public final class Turns {
    /** How long a step should take, if the work can be divided that finely. */
    public static final long TURN_MS = 50;

    private final Executor thread;
    private final LongSupplier nowMs;

    /** By principal and topic, in the order of their turns. The running task is the very first. */
    private final Map<String, Map<String, Queue<Task<?>>>> users = new LinkedHashMap<>();

    private long usedMs;

    private record Task<T>(
            String principal,
            String topic,
            Supplier<Optional<T>> step,
            CompletableFuture<T> result) {
        void run() {
            try {
                step.get().ifPresent(result::complete);
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        }
    }

    /** Other tasks of {@code thread} run between any two steps. It must not reject tasks. */
    public Turns(Executor thread, LongSupplier nowMs) {
        this.thread = thread;
        this.nowMs = nowMs;
    }

    /** Runs work that has one step. */
    public <T> CompletableFuture<T> submit(String principal, String topic, Supplier<T> work) {
        return inSteps(principal, topic, () -> Optional.of(work.get()));
    }

    /** Repeats a step until it returns a result or throws. */
    public <T> CompletableFuture<T> inSteps(
            String principal, String topic, Supplier<Optional<T>> step) {
        Task<T> task = new Task<>(principal, topic, step, new CompletableFuture<>());
        if (add(task)) {
            thread.execute(this::runNext);
        }
        return task.result;
    }

    /** Returns whether it is the only task. */
    private synchronized boolean add(Task<?> task) {
        boolean idle = users.isEmpty();
        users.computeIfAbsent(task.principal, _ -> new LinkedHashMap<>())
                .computeIfAbsent(task.topic, _ -> new ArrayDeque<>())
                .add(task);
        return idle;
    }

    private void runNext() {
        Task<?> task = next();
        long beganMs = nowMs.getAsLong();
        task.run();
        if (ran(task, nowMs.getAsLong() - beganMs)) {
            thread.execute(this::runNext);
        }
    }

    private synchronized Task<?> next() {
        return first(first(users)).element();
    }

    /**
     * Returns whether tasks remain. Those that arrived during a turn precede its owner's next one.
     */
    private synchronized boolean ran(Task<?> task, long elapsedMs) {
        Map<String, Queue<Task<?>>> topics = first(users);
        Queue<Task<?>> tasks = first(topics);
        if (task.result.isDone()) {
            tasks.remove();
        }
        usedMs += elapsedMs;
        if (tasks.isEmpty() || usedMs >= TURN_MS) {
            usedMs = 0;
            topics.remove(task.topic);
            users.remove(task.principal);
            if (!tasks.isEmpty()) {
                topics.put(task.topic, tasks);
            }
            if (!topics.isEmpty()) {
                users.put(task.principal, topics);
            }
        }
        return !users.isEmpty();
    }

    private static <V> V first(Map<String, V> map) {
        return map.values().iterator().next();
    }
}
