package io.mlog.tiering.restore;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the producers whose last transactions may have come back in part, from the producer state
 * at the end of each restored log. The backup lacks the partitions of a transaction, so it has two
 * signs only: a log ends inside a committed transaction, or a producer's epoch differs between
 * logs. Since KIP-890, each transaction has its own epoch. Any thread; its monitor guards its
 * state.
 */
final class PartialTransactions {
    private static final int MOST_PRODUCERS = 20_000;
    private static final int MOST_NAMED = 20;

    private final Map<Long, Ends> producers = new TreeMap<>();
    private boolean overflowed;

    /** Where a producer ends in one log; {@code cut} if that is inside a committed transaction. */
    private record Last(TopicPartition partition, int epoch, boolean cut) {}

    private record Ends(Last earliest, Last latest) {
        Ends with(Ends other) {
            boolean earlier =
                    !earliest.cut && (other.earliest.cut || other.earliest.epoch < earliest.epoch);
            return new Ends(
                    earlier ? other.earliest : earliest,
                    other.latest.epoch > latest.epoch ? other.latest : latest);
        }
    }

    /** Notes a producer of a log. {@code aborted} says how its open transaction ended. */
    synchronized void note(TopicPartition partition, SavedProducer producer, boolean aborted) {
        boolean open = producer.transaction().isPresent();
        if (!open && producer.coordinatorEpoch() < 0) {
            return;
        }
        if (producers.size() == MOST_PRODUCERS && !producers.containsKey(producer.producerId())) {
            overflowed = true;
            return;
        }
        Last last = new Last(partition, producer.epoch(), open && !aborted);
        producers.merge(producer.producerId(), new Ends(last, last), Ends::with);
    }

    synchronized List<String> warnings() {
        List<String> all = new ArrayList<>();
        producers.forEach((id, ends) -> {
            if (ends.earliest.cut) {
                all.add(
                        "a transaction of producer ID %s may have come back in part: %s ends before its commit marker"
                                .formatted(id, ends.earliest.partition));
            } else if (ends.earliest.epoch < ends.latest.epoch) {
                all.add(
                        "transactions of producer ID %s may have come back in part: %s has them up to producer epoch %s, but %s only up to %s"
                                .formatted(
                                        id,
                                        ends.latest.partition,
                                        ends.latest.epoch,
                                        ends.earliest.partition,
                                        ends.earliest.epoch));
            }
        });
        List<String> named = new ArrayList<>(all.subList(0, Math.min(all.size(), MOST_NAMED)));
        if (overflowed || all.size() > MOST_NAMED) {
            named.add("transactions of further producers may have come back in part");
        }
        return named;
    }
}
