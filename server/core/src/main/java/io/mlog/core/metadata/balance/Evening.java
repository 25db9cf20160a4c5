package io.mlog.core.metadata.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evens out a {@link Unit} among the available brokers: first within each topic, then in total.
 *
 * <p>A unit goes only from a broker to one that has at least two fewer, which lowers the sum of the
 * squared counts. A shift for the totals never raises that sum within its topic. So the pair (sums
 * within topics, sum of totals) falls with every step, and evening always ends.
 */
final class Evening {
    private static final int TOLERANCE_PERCENT = 10;

    private final Layout layout;
    private final Unit unit;

    Evening(Layout layout, Unit unit) {
        this.layout = layout;
        this.unit = unit;
    }

    /** Whether a difference of more than 10 % and more than 1 could be reduced. Changes nothing. */
    boolean isNeeded() {
        return pass(TOLERANCE_PERCENT, scope -> !scope.nextChain().isEmpty());
    }

    /** Shifts units until no difference of more than 1 can be reduced; false if it shifts none. */
    boolean run() {
        boolean changed = false;
        while (pass(0, Scope::evenOut)) {
            changed = true;
        }
        return changed;
    }

    /** Whether {@code action} returned true for any uneven scope. */
    private boolean pass(int tolerancePercent, Predicate<Scope> action) {
        boolean any = false;
        for (PlannedTopic topic : layout.topics) {
            if (topic.partitions.size() > 1 && isUneven(topic, tolerancePercent)) {
                any |= action.test(new Scope(topic, tolerancePercent));
            }
        }
        if (isUneven(null, tolerancePercent)) {
            any |= action.test(new Scope(null, tolerancePercent));
        }
        return any;
    }

    private boolean isUneven(@Nullable PlannedTopic topic, int tolerancePercent) {
        // A small topic keeps no counts, and asking it for each broker would visit it that often.
        int[] inTopic = new int[layout.brokers.size()];
        if (topic != null) {
            for (PlannedPartition partition : topic.partitions) {
                for (int i = 0; i < unit.of(partition); i++) {
                    inTopic[partition.replicas.get(i).index]++;
                }
            }
        }
        int most = 0;
        int least = Integer.MAX_VALUE;
        for (PlannedBroker broker : layout.available) {
            int count = topic == null ? unit.total(broker) : inTopic[broker.index];
            most = Math.max(most, count);
            least = Math.min(least, count);
        }
        return differ(most, least, tolerancePercent);
    }

    private int count(@Nullable PlannedTopic topic, PlannedBroker broker) {
        return topic == null ? unit.total(broker) : unit.inTopic(topic, broker);
    }

    private static boolean differ(int more, int fewer, int tolerancePercent) {
        return more - fewer > 1 && 100L * (more - fewer) > (long) tolerancePercent * more;
    }

    private record Shift(PlannedPartition partition, PlannedBroker from, PlannedBroker to) {}

    /** One pass over one topic, or over the whole cluster if the topic is null. */
    private final class Scope {
        private final @Nullable PlannedTopic topic;
        private final int tolerancePercent;
        private final int size = layout.brokers.size();
        private final List<PlannedBroker> fullestFirst = new ArrayList<>(layout.available);
        private final Comparator<PlannedBroker> order;

        /** By broker, the partitions of which it has or had a unit, the smallest first. */
        private final List<List<PlannedPartition>> held = new ArrayList<>(size);

        /** By pair of brokers, how many of these were ruled out; the next pass looks again. */
        private final int[] ruledOut = new int[size * size];

        Scope(@Nullable PlannedTopic topic, int tolerancePercent) {
            this.topic = topic;
            this.tolerancePercent = tolerancePercent;
            this.order =
                    (one, other) -> {
                        int byCount = count(topic, other) - count(topic, one);
                        return byCount != 0 ? byCount : unit.total(other) - unit.total(one);
                    };
            for (int i = 0; i < size; i++) {
                held.add(new ArrayList<>());
            }
            for (PlannedPartition partition :
                    topic == null ? layout.partitions : topic.partitions) {
                for (PlannedBroker holder : unit.holders(partition)) {
                    held.get(holder.index).add(partition);
                }
            }
        }

        boolean evenOut() {
            boolean changed = false;
            for (List<Shift> chain = nextChain(); !chain.isEmpty(); chain = nextChain()) {
                for (Shift shift : chain) {
                    unit.shift(shift.partition, shift.from, shift.to);
                    held.get(shift.to.index).add(shift.partition);
                }
                changed = true;
            }
            return changed;
        }

        /** The shifts of the next improvement; empty if there is none. */
        List<Shift> nextChain() {
            fullestFirst.sort(order);
            for (PlannedBroker from : fullestFirst) {
                for (int i = fullestFirst.size() - 1; i >= 0; i--) {
                    PlannedBroker to = fullestFirst.get(i);
                    if (!improves(from, to)) {
                        break;
                    }
                    PlannedPartition partition = shiftable(from, to);
                    if (partition != null) {
                        return List.of(new Shift(partition, from, to));
                    }
                }
            }
            return unit.isCheap() ? throughOthers() : List.of();
        }

        /** A breadth-first search for a chain whose inner brokers each take a unit and give one. */
        private List<Shift> throughOthers() {
            boolean[] reached = new boolean[size];
            for (PlannedBroker source : fullestFirst) {
                if (reached[source.index] || !improves(source, fullestFirst.getLast())) {
                    continue;
                }
                reached[source.index] = true;
                Deque<List<Shift>> chains = new ArrayDeque<>();
                chains.add(List.of());
                while (!chains.isEmpty()) {
                    List<Shift> chain = chains.remove();
                    PlannedBroker from = chain.isEmpty() ? source : chain.getLast().to;
                    for (PlannedBroker to : fullestFirst) {
                        PlannedPartition partition = reached[to.index] ? null : shiftable(from, to);
                        if (partition != null) {
                            List<Shift> longer = new ArrayList<>(chain);
                            longer.add(new Shift(partition, from, to));
                            if (improves(source, to)) {
                                return List.copyOf(longer);
                            }
                            reached[to.index] = true;
                            chains.add(longer);
                        }
                    }
                }
            }
            return List.of();
        }

        private boolean improves(PlannedBroker from, PlannedBroker to) {
            return differ(count(topic, from), count(topic, to), tolerancePercent);
        }

        private @Nullable PlannedPartition shiftable(PlannedBroker from, PlannedBroker to) {
            List<PlannedPartition> candidates = held.get(from.index);
            for (int pair = from.index * size + to.index;
                    ruledOut[pair] < candidates.size();
                    ruledOut[pair]++) {
                PlannedPartition partition = candidates.get(ruledOut[pair]);
                if (unit.canShift(partition, from, to)
                        && (topic != null
                                || unit.inTopic(partition.topic, from)
                                        > unit.inTopic(partition.topic, to))) {
                    return partition;
                }
            }
            return null;
        }
    }
}
