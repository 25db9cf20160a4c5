package io.mlog.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Work for each of many partitions, shared among the threads of an executor. */
final class InParallel {
    /** To hand a task over and wait for it costs about as much as to read a small file. */
    static final int MOST_TASKS = 512;

    private InParallel() {}

    /**
     * The results in the order of the items. Blocks.
     *
     * @throws java.util.concurrent.CompletionException with what {@code work} has thrown
     */
    static <T, R> List<R> map(List<T> items, Function<T, R> work, Executor executor) {
        int each = items.size() / MOST_TASKS + 1;
        List<CompletableFuture<List<R>>> tasks = new ArrayList<>();
        for (int from = 0; from < items.size(); from += each) {
            List<T> some = items.subList(from, Math.min(items.size(), from + each));
            tasks.add(
                    CompletableFuture.supplyAsync(
                            () -> some.stream().map(work).toList(), executor));
        }
        List<R> results = new ArrayList<>(items.size());
        tasks.forEach(task -> results.addAll(task.join()));
        return results;
    }
}
