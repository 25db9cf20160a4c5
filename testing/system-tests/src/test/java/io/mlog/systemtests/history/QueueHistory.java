package io.mlog.systemtests.history;

import io.mlog.systemtests.history.QueueEvent.Acknowledgement;
import io.mlog.systemtests.history.QueueEvent.Delivery;
import io.mlog.systemtests.history.QueueEvent.Outcome;
import io.mlog.systemtests.history.QueuedRecord.End;
import io.mlog.systemtests.history.Violation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the producer, the workers and the reader of the dead-letter topic saw of one topic in one
 * share group. {@link QueuedRecord} has the rules for each record. Thread-safe.
 */
public final class QueueHistory {
    /** A broker fault usually affects whole batches, whose records have the same history. */
    private static final int MOST_OF_A_KIND = 10;

    private final String topic;
    private final String group;
    private final int deliveryLimit;
    private final List<Partition> partitions;
    private final List<DeadLetter> strayLetters = new ArrayList<>();
    private final Map<Outcome, Long> acknowledgements = new EnumMap<>(Outcome.class);
    private long deliveries;
    private long deadLetters;

    private static final class Partition {
        final Map<Long, QueuedRecord> records = new TreeMap<>();
        long lastProducedOffset = -1;
        long lastDeliveredOffset = -1;
        long confirmations;
    }

    public QueueHistory(String topic, int partitions, String group, int deliveryLimit) {
        this.topic = topic;
        this.group = group;
        this.deliveryLimit = deliveryLimit;
        this.partitions = Stream.generate(Partition::new).limit(partitions).toList();
    }

    /** The producer received an acknowledgement with this offset. */
    public synchronized void produced(int partition, long offset, String content) {
        record(partition, offset).produced(content);
        Partition state = partitions.get(partition);
        state.lastProducedOffset = Math.max(state.lastProducedOffset, offset);
    }

    /** A worker's application received this content. */
    public synchronized void polled(int partition, long offset, String content) {
        record(partition, offset).polled(content);
    }

    /** The event applies to every record from the first to the last offset. */
    public synchronized void add(
            int partition, long firstOffset, long lastOffset, QueueEvent event) {
        for (long offset = firstOffset; offset <= lastOffset; offset++) {
            record(partition, offset).add(event);
        }
        long count = lastOffset - firstOffset + 1;
        Partition state = partitions.get(partition);
        switch (event) {
            case Delivery _ -> {
                deliveries += count;
                state.lastDeliveredOffset = Math.max(state.lastDeliveredOffset, lastOffset);
            }
            case Acknowledgement acknowledgement -> {
                acknowledgements.merge(acknowledgement.outcome(), count, Long::sum);
                state.confirmations += acknowledgement.outcome() == Outcome.CONFIRMED ? count : 0;
            }
        }
    }

    /** A record may have several dead letters, because they are written at least once. */
    public synchronized void add(DeadLetter letter) {
        deadLetters++;
        long partition = letter.number(DeadLetter.PARTITION);
        QueuedRecord record =
                partition >= 0 && partition < partitions.size()
                        ? partitions
                                .get((int) partition)
                                .records
                                .get(letter.number(DeadLetter.OFFSET))
                        : null;
        if (record != null
                && letter.header(DeadLetter.TOPIC).equals(topic)
                && letter.header(DeadLetter.GROUP).equals(group)) {
            record.add(letter);
        } else {
            strayLetters.add(letter);
        }
    }

    private QueuedRecord record(int partition, long offset) {
        return partitions
                .get(partition)
                .records
                .computeIfAbsent(offset, _ -> new QueuedRecord(deliveryLimit));
    }

    /** How many acknowledgements of the partition's records were confirmed so far. */
    public synchronized long confirmations(int partition) {
        return partitions.get(partition).confirmations;
    }

    /** Whether the deliveries have reached the last record that was produced to the partition. */
    public synchronized boolean isCaughtUp(int partition) {
        Partition state = partitions.get(partition);
        return state.lastDeliveredOffset >= state.lastProducedOffset;
    }

    /** How many produced records still need an accept or a dead letter. */
    public synchronized long unfinished() {
        return producedRecords()
                .filter(record -> record.end() == End.OPEN || record.lacksDeadLetter())
                .count();
    }

    private Stream<QueuedRecord> producedRecords() {
        return partitions.stream()
                .flatMap(partition -> partition.records.values().stream())
                .filter(QueuedRecord::isProduced);
    }

    /**
     * Checks the complete history, after the workers have stopped and all dead letters were added.
     *
     * @param backlogs the group's backlog in each partition, as the brokers report it
     * @return the first violations of each kind, with the history of their records
     */
    public synchronized List<Violation> against(List<Long> backlogs) {
        Findings findings = new Findings();
        for (int partition = 0; partition < partitions.size(); partition++) {
            String name = topic + "-" + partition;
            long backlog = backlogs.get(partition);
            if (backlog != 0) {
                findings.add(Kind.BACKLOG, "the group's backlog in " + name + " is " + backlog);
            }
            partitions
                    .get(partition)
                    .records
                    .forEach((offset, record) ->
                            record.check(
                                    backlog == 0,
                                    (kind, text) ->
                                            findings.add(
                                                    kind,
                                                    "offset %d of %s %s:%s"
                                                            .formatted(
                                                                    offset, name, text, record))));
        }
        for (DeadLetter letter : strayLetters) {
            findings.add(Kind.WRONG_DEAD_LETTER, letter + " names no record of this group");
        }
        return findings.list();
    }

    /** How often a record was delivered again after a confirmed release. */
    public synchronized long retries() {
        return producedRecords().flatMapToLong(QueuedRecord::retryWaits).count();
    }

    /** The first records that were retried sooner than the backoff allows. */
    public synchronized List<Violation> earlyRetries(Duration backoff) {
        return producedRecords()
                .filter(record -> record.retryWaits().anyMatch(wait -> wait < backoff.toNanos()))
                .limit(MOST_OF_A_KIND)
                .map(record ->
                        new Violation(
                                Kind.EARLY_RETRY,
                                "a record was retried within " + backoff + ":" + record))
                .toList();
    }

    private static final class Findings {
        private final List<Violation> first = new ArrayList<>();
        private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);

        void add(Kind kind, String text) {
            if (counts.merge(kind, 1, Integer::sum) <= MOST_OF_A_KIND) {
                first.add(new Violation(kind, text));
            }
        }

        List<Violation> list() {
            List<Violation> all = new ArrayList<>(first);
            counts.forEach((kind, count) -> {
                if (count > MOST_OF_A_KIND) {
                    all.add(new Violation(kind, (count - MOST_OF_A_KIND) + " more of this kind"));
                }
            });
            return all;
        }
    }

    @Override
    public synchronized String toString() {
        Map<End, Long> ends = new EnumMap<>(End.class);
        producedRecords().forEach(record -> ends.merge(record.end(), 1L, Long::sum));
        return ("%,d records: %,d accepted, %,d dead-lettered, %,d accepted without confirmation,"
                        + " %,d open; %,d deliveries, %,d dead letters, acknowledgements %s")
                .formatted(
                        producedRecords().count(),
                        ends.getOrDefault(End.ACCEPTED, 0L),
                        ends.getOrDefault(End.DEAD_LETTERED, 0L),
                        ends.getOrDefault(End.PRESUMED_ACCEPTED, 0L),
                        ends.getOrDefault(End.OPEN, 0L),
                        deliveries,
                        deadLetters,
                        acknowledgements);
    }
}
