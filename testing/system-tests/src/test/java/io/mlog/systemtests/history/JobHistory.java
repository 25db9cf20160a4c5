package io.mlog.systemtests.history;

import io.mlog.systemtests.history.Violation.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a job that copies a topic in transactions was told, and what a reader with {@code
 * read_committed} saw of its output meanwhile; judged in the end against input and output. Each
 * partition is copied to the one of the same number. Any thread.
 */
public final class JobHistory {
    private static final int MOST_VIOLATIONS = 20;

    private final List<Transaction> transactions = new ArrayList<>();
    private final Map<Integer, List<Copied>> seen = new HashMap<>();

    /** What the job knows of the end of a transaction. */
    public enum Outcome {
        /** No commit was asked for: it was aborted, or left open. */
        ABORTED,
        /** A commit was asked for, and not acknowledged. */
        UNKNOWN,
        COMMITTED
    }

    private record Transaction(int records, Outcome outcome) {}

    /**
     * A record of the output: one of the input, and the number of the transaction that wrote it.
     */
    public record Copied(int transaction, RecordId record) {
        /** Its value. */
        public byte[] bytes() {
            return (transaction + ":" + record).getBytes(StandardCharsets.US_ASCII);
        }

        /** The record whose value this is. */
        public static Copied of(byte[] value) {
            String[] parts = new String(value, StandardCharsets.US_ASCII).split(":", 2);
            return new Copied(Integer.parseInt(parts[0]), RecordId.of(parts[1]));
        }
    }

    /**
     * A partition in the end.
     *
     * @param input from offset 0, without gaps
     * @param output as {@code read_committed} gives it
     * @param groupOffset what the job's group has committed of the input
     */
    public record End(List<RecordId> input, List<Copied> output, long groupOffset) {}

    /** A transaction of so many records begins; returns its number. */
    public synchronized int begin(int records) {
        transactions.add(new Transaction(records, Outcome.ABORTED));
        return transactions.size() - 1;
    }

    /** The job knows more of it. */
    public synchronized void told(int transaction, Outcome outcome) {
        transactions.set(
                transaction, new Transaction(transactions.get(transaction).records(), outcome));
    }

    /** The reader was given the next record of a partition of the output. */
    public synchronized void read(int partition, Copied record) {
        seen(partition).add(record);
    }

    /** The number that the next transaction gets. */
    public synchronized int begun() {
        return transactions.size();
    }

    /** Whether the reader has come to this transaction or a later one. */
    public synchronized boolean hasRead(int partition, int transaction) {
        return !seen(partition).isEmpty() && seen(partition).getLast().transaction() >= transaction;
    }

    private List<Copied> seen(int partition) {
        return seen.computeIfAbsent(partition, _ -> new ArrayList<>());
    }

    /**
     * The first record so far that the reader saw twice, out of order, or from an aborted
     * transaction. Unlike {@link #against}, this can be called while the job runs.
     */
    public synchronized Optional<Violation> firstWrongRead() {
        for (List<Copied> partition : seen.values()) {
            Map<Integer, Long> lastByWriter = new HashMap<>();
            for (Copied each : partition) {
                Long last = lastByWriter.put(each.record().writer(), each.record().number());
                if (transactions.get(each.transaction()).outcome() == Outcome.ABORTED) {
                    return Optional.of(
                            new Violation(Kind.WRONG_OUTCOME, each + " was aborted, but read"));
                } else if (last != null && last >= each.record().number()) {
                    return Optional.of(
                            new Violation(Kind.MISCOPIED, each + " was read after number " + last));
                }
            }
        }
        return Optional.empty();
    }

    /** The first things that are wrong, when job and reader have come to the end; or nothing. */
    public synchronized List<Violation> against(List<End> partitions) {
        List<Violation> found = new ArrayList<>();
        Map<Integer, Integer> visible = new TreeMap<>();
        for (int partition = 0; partition < partitions.size(); partition++) {
            End end = partitions.get(partition);
            String where = "partition " + partition;
            difference(end.input(), end.output().stream().map(Copied::record).toList())
                    .ifPresent(how ->
                            found.add(
                                    new Violation(Kind.MISCOPIED, "the output of " + where + how)));
            difference(end.output(), seen(partition))
                    .ifPresent(how ->
                            found.add(
                                    new Violation(
                                            Kind.TWO_VALUES, "what was read of " + where + how)));
            if (end.groupOffset() != end.input().size()) {
                found.add(
                        new Violation(
                                Kind.MISCOPIED,
                                "the group is at offset %d of %s, which ends at %d"
                                        .formatted(end.groupOffset(), where, end.input().size())));
            }
            end.output().forEach(record -> visible.merge(record.transaction(), 1, Integer::sum));
        }
        for (int number = 0; number < transactions.size(); number++) {
            judge(number, visible.getOrDefault(number, 0)).ifPresent(found::add);
        }
        return found.stream().limit(MOST_VIOLATIONS).toList();
    }

    private Optional<Violation> judge(int number, int visible) {
        Transaction told = transactions.get(number);
        boolean right =
                switch (told.outcome()) {
                    case ABORTED -> visible == 0;
                    case UNKNOWN -> visible == 0 || visible == told.records();
                    case COMMITTED -> visible == told.records();
                };
        if (right) {
            return Optional.empty();
        }
        String text =
                "the output has %d of the %d records of transaction %d, which is %s"
                        .formatted(visible, told.records(), number, told.outcome());
        return Optional.of(new Violation(Kind.WRONG_OUTCOME, text));
    }

    /** The first one only: all behind it is shifted. */
    private static <T> Optional<String> difference(List<T> expected, List<T> found) {
        int at = Arrays.mismatch(expected.toArray(), found.toArray());
        return at < 0
                ? Optional.empty()
                : Optional.of(
                        " has %s in place of %s as record %d, and %d in place of %d in all"
                                .formatted(
                                        element(found, at),
                                        element(expected, at),
                                        at,
                                        found.size(),
                                        expected.size()));
    }

    private static String element(List<?> list, int at) {
        return at < list.size() ? String.valueOf(list.get(at)) : "nothing";
    }

    @Override
    public synchronized String toString() {
        Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
        transactions.forEach(told -> counts.merge(told.outcome(), 1, Integer::sum));
        return "%,d records copied, transactions %s"
                .formatted(seen.values().stream().mapToInt(List::size).sum(), counts);
    }
}
