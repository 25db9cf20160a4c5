package io.mlog.cli.apply;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterResources;
import io.mlog.protocol.AlterResources.Action;
import io.mlog.protocol.AlterResources.Change;
import io.mlog.protocol.AlterResources.Failure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends changes in few requests. If a busy cluster lets changes time out, it repeats them in
 * smaller requests.
 */
record Batches(Function<AlterResources.Request, List<Failure>> broker) {
    private static final int FIRST_SIZE = 500;
    private static final int DIVISOR = 5;

    /**
     * Validates all changes, or makes them until a request has a failure.
     *
     * @param failed gets the position and the error of a change
     */
    void send(
            List<Change> changes,
            boolean validateOnly,
            Runnable succeeded,
            BiConsumer<Integer, String> failed) {
        Set<Integer> pending =
                IntStream.range(0, changes.size())
                        .boxed()
                        .collect(Collectors.toCollection(TreeSet::new));
        Set<Integer> repeated = new HashSet<>();
        int size = FIRST_SIZE;
        boolean stopped = false;
        while (!pending.isEmpty() && !stopped) {
            List<Integer> batch = pending.stream().limit(size).toList();
            Map<Integer, Failure> failures = new HashMap<>();
            request(batch.stream().map(changes::get).toList(), validateOnly)
                    .forEach(failure -> failures.put(batch.get(failure.index()), failure));
            boolean timedOut = false;
            for (int index : batch) {
                Failure failure = failures.get(index);
                if (failure == null
                        || (!validateOnly
                                && repeated.contains(index)
                                && tookEffect(changes.get(index), failure))) {
                    succeeded.run();
                } else if (is(failure, ErrorCode.REQUEST_TIMED_OUT) && size >= DIVISOR) {
                    repeated.add(index);
                    timedOut = true;
                    continue;
                } else {
                    failed.accept(index, failure.message());
                    stopped |= !validateOnly || is(failure, ErrorCode.REQUEST_TIMED_OUT);
                }
                pending.remove(index);
            }
            if (timedOut) {
                size /= DIVISOR;
            }
        }
    }

    private List<Failure> request(List<Change> batch, boolean validateOnly) {
        try {
            return broker.apply(new AlterResources.Request(batch, validateOnly));
        } catch (MlogException e) {
            if (e.code() != ErrorCode.REQUEST_TIMED_OUT) {
                throw e;
            }
            return IntStream.range(0, batch.size())
                    .mapToObj(index -> new Failure(index, e.code().name(), e.reason()))
                    .toList();
        }
    }

    /** Whether the error of a repeated change shows that an earlier attempt has succeeded. */
    private static boolean tookEffect(Change change, Failure failure) {
        return is(failure, ErrorCode.TOPIC_ALREADY_EXISTS)
                || (change.action() == Action.DELETE_TOPIC
                        && is(failure, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }

    private static boolean is(Failure failure, ErrorCode code) {
        return failure.code().equals(code.name());
    }
}
