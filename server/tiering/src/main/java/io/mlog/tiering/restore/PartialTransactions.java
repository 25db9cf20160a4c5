package io.mlog.tiering.restore;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.storage.remote.Manifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the producers whose last transactions may have come back in part, from the producer state
 * at the end of each restored log. The backup lacks the partitions of a transaction, so it has two
 * signs only: a log ends inside a committed transaction, or a producer's epoch differs between
 * logs. Since KIP-890, each transaction has its own epoch. Neither sign can rule a producer out, so
 * the others are listed too. Any thread; its monitor guards its state.
 */
final class PartialTransactions {
    private static final int MOST_PRODUCERS = 20_000;
    private static final int MOST_EXPLAINED = 20;

    private final Map<Long, Ends> producers = new TreeMap<>();
    private boolean incomplete;

    /** Where a producer ends in one log; {@code cut} if that is inside a committed transaction. */
    private record Last(TopicPartition partition, int epoch, boolean cut) {}

    private record Ends(Last earliest, Last latest) {
        boolean differ() {
            return earliest.cut || earliest.epoch < latest.epoch;
        }

        Ends with(Ends other) {
            boolean earlier =
                    !earliest.cut && (other.earliest.cut || other.earliest.epoch < earliest.epoch);
            return new Ends(
                    earlier ? other.earliest : earliest,
                    other.latest.epoch > latest.epoch ? other.latest : latest);
        }
    }

    /** Notes the producers at the end of a log. */
    void note(TopicPartition partition, Manifest manifest) {
        Set<Long> aborted =
                manifest.aborting().stream()
                        .map(AbortedTransaction::producerId)
                        .collect(Collectors.toSet());
        if (manifest.producers().hasRemaining()) {
            for (SavedProducer producer : SavedProducer.read(manifest.producers())) {
                note(partition, producer, aborted.contains(producer.producerId()));
            }
        }
    }

    /** Notes that the producers of a log are unknown. */
    synchronized void noteUnreadable() {
        incomplete = true;
    }

    /** Notes a producer of a log. {@code aborted} says how its open transaction ended. */
    synchronized void note(TopicPartition partition, SavedProducer producer, boolean aborted) {
        boolean open = producer.transaction().isPresent();
        if (!open && producer.coordinatorEpoch() < 0) {
            return;
        }
        if (producers.size() == MOST_PRODUCERS && !producers.containsKey(producer.producerId())) {
            incomplete = true;
            return;
        }
        Last last = new Last(partition, producer.epoch(), open && !aborted);
        producers.merge(producer.producerId(), new Ends(last, last), Ends::with);
    }

    synchronized List<String> warnings() {
        List<String> all = new ArrayList<>();
        List<String> others = new ArrayList<>();
        producers.forEach((id, ends) -> {
            if (all.size() == MOST_EXPLAINED || !ends.differ()) {
                others.add(id.toString());
            } else if (ends.earliest.cut) {
                all.add(
                        "a transaction of producer ID %s may have come back in part: %s ends before its commit marker"
                                .formatted(id, ends.earliest.partition));
            } else {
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
        if (!others.isEmpty()) {
            all.add(
                    "unless 'mlog cluster backup' or a clean stop followed them, the last transactions of these producer IDs may have come back in part: "
                            + String.join(", ", others));
        }
        if (incomplete) {
            all.add("transactions of further producers may have come back in part");
        }
        return all;
    }
}
