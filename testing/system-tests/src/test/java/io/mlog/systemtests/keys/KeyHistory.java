package io.mlog.systemtests.keys;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The operations of all clients on one key, and the check that they are linearizable. Any thread.
 *
 * <p>The final log names the order of the writes, so the check needs no search. The key passes
 * through one state for each record, after the initial state in which it is absent. Write n has
 * rank 2n, and an operation that observes state n has rank 2n + 1. The history is linearizable if
 * the operations have ranks that never fall from one that has ended to one that starts later. An
 * observation that fits several states takes the lowest possible rank, which restricts later
 * operations least.
 */
final class KeyHistory {
    /** The offset of an absent key, in a condition or in the result of a read. */
    static final long ABSENT = -1;

    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();

    /** A record of the final log. Its ID is that of its write. */
    record Logged(long offset, long id, boolean tombstone) {}

    /** What a client did, and what it learned. */
    sealed interface Outcome {
        /** The offset is {@link #ABSENT} if the key had no value; the ID is then ignored. */
        record Read(long offset, long id) implements Outcome {}

        record Stored(long id, long ifOffset, long offset) implements Outcome {}

        record Conflict(long id, long ifOffset) implements Outcome {}

        /** The write may take effect at any later time, or never. */
        record Unknown(long id, long ifOffset) implements Outcome {}
    }

    private record Operation(String client, long startNanos, long endNanos, Outcome outcome) {}

    private record Ranked(Operation operation, int rank) {}

    void add(String client, long startNanos, long endNanos, Outcome outcome) {
        long end = outcome instanceof Outcome.Unknown ? Long.MAX_VALUE : endNanos;
        operations.add(new Operation(client, startNanos, end, outcome));
    }

    /** The number of outcomes of this kind whose operation started at that time or later. */
    long count(Class<? extends Outcome> kind, Predicate<String> client, long sinceNanos) {
        return operations.stream()
                .filter(each -> each.startNanos >= sinceNanos && client.test(each.client))
                .filter(each -> kind.isInstance(each.outcome))
                .count();
    }

    /** Why the history is not linearizable; empty if it is. All clients must have stopped. */
    List<String> violations(List<Logged> log) {
        return new Check(log).run();
    }

    private final class Check {
        private final List<Logged> log;
        private final Map<Long, Integer> stateById = new HashMap<>();
        private final List<String> violations = new ArrayList<>();

        Check(List<Logged> log) {
            this.log = log;
            for (int state = 1; state <= log.size(); state++) {
                if (stateById.put(log.get(state - 1).id, state) != null) {
                    violations.add("stored twice: " + log.get(state - 1));
                }
            }
        }

        List<String> run() {
            Map<Long, Integer> unexplained = new HashMap<>(stateById);
            Queue<Ranked> running =
                    new PriorityQueue<>(Comparator.comparingLong(each -> each.operation.endNanos));
            Ranked highest = null;
            for (Operation operation :
                    operations.stream()
                            .sorted(Comparator.comparingLong(Operation::startNanos))
                            .toList()) {
                while (!running.isEmpty()
                        && running.peek().operation.endNanos < operation.startNanos) {
                    Ranked ended = running.remove();
                    highest = highest == null || ended.rank > highest.rank ? ended : highest;
                }
                int floor = highest == null ? 0 : highest.rank;
                int rank = rank(operation, floor, unexplained);
                if (rank >= floor) {
                    running.add(new Ranked(operation, rank));
                } else if (rank >= 0) {
                    violations.add(
                            "stale: %s started after the end of %s".formatted(operation, highest));
                }
            }
            unexplained
                    .values()
                    .forEach(state -> violations.add("never sent: " + log.get(state - 1)));
            return violations;
        }

        /** The operation's rank; -1 if it has none. */
        private int rank(Operation operation, int floor, Map<Long, Integer> unexplained) {
            return switch (operation.outcome) {
                case Outcome.Read(long offset, long id) when offset != ABSENT -> {
                    Integer state = stateById.get(id);
                    yield state != null && offsetIn(state) == offset
                            ? 2 * state + 1
                            : violation("read of a record that is not in the log", operation);
                }
                case Outcome.Read _ ->
                        observing(operation, state -> offsetIn(state) == ABSENT, floor);
                case Outcome.Conflict(long id, long ifOffset) ->
                        unexplained.remove(id) != null
                                ? violation("rejected, but stored", operation)
                                : observing(operation, state -> offsetIn(state) != ifOffset, floor);
                case Outcome.Stored(long id, long ifOffset, long offset) -> {
                    Integer state = unexplained.remove(id);
                    yield state != null && log.get(state - 1).offset == offset
                            ? writing(operation, state, ifOffset)
                            : violation("acknowledged, but not at its offset", operation);
                }
                case Outcome.Unknown(long id, long ifOffset) -> {
                    Integer state = unexplained.remove(id);
                    yield state == null ? -1 : writing(operation, state, ifOffset);
                }
            };
        }

        private int writing(Operation operation, int state, long ifOffset) {
            return offsetIn(state - 1) == ifOffset
                    ? 2 * state
                    : violation(
                            "stored although the key had offset " + offsetIn(state - 1), operation);
        }

        private int observing(Operation operation, IntPredicate fits, int floor) {
            return IntStream.rangeClosed(floor / 2, log.size())
                    .filter(fits)
                    .map(state -> 2 * state + 1)
                    .findFirst()
                    .orElseGet(
                            () -> violation("fits no state from " + floor / 2 + " on", operation));
        }

        private long offsetIn(int state) {
            return state == 0 || log.get(state - 1).tombstone ? ABSENT : log.get(state - 1).offset;
        }

        private int violation(String what, Operation operation) {
            violations.add(what + ": " + operation);
            return -1;
        }
    }
}
