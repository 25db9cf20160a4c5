package io.mlog.systemtests.chaos;

import io.mlog.systemtests.history.Violation;
import io.mlog.systemtests.history.Violation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a user has written to one partition, and which of those records a reader must, may or must
 * not get. Not thread-safe.
 */
final class Ledger {
    /** No record takes more of a log, even with its own batch and transaction marker. */
    static final int MAX_RECORD_BYTES = 400;

    private final Map<Long, Sent> byId = new LinkedHashMap<>();
    private final NavigableMap<Long, Sent> byOffset = new TreeMap<>();

    /** Whether only the latest record of each key must stay. */
    boolean compacted;

    /** The offset that the user's consumer group has committed, or -1. */
    long committed = -1;

    /** The outcome that the records of a transaction share. Every other record has its own. */
    static final class Outcome {
        boolean committed;
        boolean aborted;

        /** Whether the producer has given up, so that only a reader can learn the outcome. */
        boolean abandoned;
    }

    /** What the user's own operations may have done to a record, in rising order. */
    enum Removal {
        NONE,
        /** A shortened retention may have removed it, and an undeletion then brings it back. */
        KEPT,
        POSSIBLE,
        CERTAIN
    }

    /** A record that was sent. */
    static final class Sent {
        final long id;
        final String key;
        final long timestamp;
        final Outcome outcome;
        private final int position;
        long offset = -1;
        Removal removal = Removal.NONE;

        /** Whether the user's queue has delivered it since the last reset. */
        boolean delivered;

        private Sent(long id, String key, long timestamp, Outcome outcome, int position) {
            this.id = id;
            this.key = key;
            this.timestamp = timestamp;
            this.outcome = outcome;
            this.position = position;
        }

        void remove(Removal how) {
            removal = how.compareTo(removal) > 0 ? how : removal;
        }

        @Override
        public String toString() {
            return "record %d at offset %d".formatted(id, offset);
        }
    }

    /**
     * What a consumer got.
     *
     * @param ids the record at each offset
     * @param from the offset at which it started
     * @param end the end of the partition at that time
     * @param committedOnly whether it used {@code read_committed}
     */
    record Read(NavigableMap<Long, Long> ids, long from, long end, boolean committedOnly) {}

    Sent send(long id, String key, long timestamp, Outcome outcome) {
        Sent sent = new Sent(id, key, timestamp, outcome, byId.size());
        byId.put(id, sent);
        return sent;
    }

    /** Call it in the order of sending. */
    List<Violation> acknowledge(Sent sent, long offset) {
        long used = Math.max(committed - 1, byOffset.isEmpty() ? -1 : byOffset.lastKey());
        if (offset <= used) {
            String text = "record %d got offset %d, although offset %d was used before";
            return List.of(new Violation(Kind.TWO_VALUES, text.formatted(sent.id, offset, used)));
        }
        return observe(offset, sent.id, false);
    }

    /** Notes that a reader got a record. */
    List<Violation> observe(long offset, long id, boolean committedOnly) {
        Sent sent = byId.get(id);
        if (sent == null) {
            return violation(
                    Kind.INVENTED, "offset %d has the foreign record %d".formatted(offset, id));
        }
        if (sent.offset >= 0 && sent.offset != offset) {
            return violation(Kind.DUPLICATE, "%s is also at offset %d".formatted(sent, offset));
        }
        Sent former = byOffset.putIfAbsent(offset, sent);
        if (former != null && former != sent) {
            return violation(Kind.TWO_VALUES, "record %d has replaced %s".formatted(id, former));
        }
        sent.offset = offset;
        if (committedOnly) {
            if (sent.outcome.aborted) {
                return violation(
                        Kind.WRONG_OUTCOME, "%s is visible, but was aborted".formatted(sent));
            }
            sent.outcome.committed = true;
        }
        return List.of();
    }

    /** Notes that the user's queue has delivered a record. */
    List<Violation> deliver(long offset, long id) {
        List<Violation> found = observe(offset, id, true);
        matching(sent -> sent.id == id).forEach(sent -> sent.delivered = true);
        return found;
    }

    /**
     * Compares a read with what was written. No transaction may be open if the reader used {@code
     * read_committed}.
     *
     * @param required records with at most this removal must be present
     */
    List<Violation> check(Read read, Removal required) {
        List<Violation> found = new ArrayList<>();
        read.ids().forEach((offset, id) -> found.addAll(observe(offset, id, read.committedOnly())));
        Set<Long> present = new HashSet<>(read.ids().values());
        List<Sent> missing = new ArrayList<>();
        for (Sent sent : retained(required)) {
            if (present.contains(sent.id) || sent.offset < read.from()) {
                continue;
            }
            if (sent.outcome.committed) {
                missing.add(sent);
            } else if (sent.outcome.abandoned && read.committedOnly() && sent.offset < read.end()) {
                sent.outcome.aborted = true;
            }
        }
        if (!missing.isEmpty()) {
            String text =
                    "%d committed records are missing, from %s to %s; the end is %d"
                            .formatted(
                                    missing.size(),
                                    missing.getFirst(),
                                    missing.getLast(),
                                    read.end());
            found.add(new Violation(Kind.LOST, text));
        }
        matching(sent -> sent.removal == Removal.CERTAIN && present.contains(sent.id)).stream()
                .findFirst()
                .ifPresent(sent ->
                        found.addAll(violation(Kind.INVENTED, "%s was deleted".formatted(sent))));
        return found;
    }

    /** The committed records that every reader must get, in the order of sending. */
    List<Sent> required() {
        return retained(Removal.NONE).stream().filter(sent -> sent.outcome.committed).toList();
    }

    private List<Sent> retained(Removal atMost) {
        Map<String, Integer> latest = new HashMap<>();
        if (compacted) {
            matching(sent -> !sent.outcome.aborted)
                    .forEach(sent -> latest.put(sent.key, sent.position));
        }
        return matching(sent ->
                sent.offset >= 0
                        && sent.removal.compareTo(atMost) <= 0
                        && sent.position >= latest.getOrDefault(sent.key, 0));
    }

    List<Sent> matching(Predicate<Sent> condition) {
        return byId.values().stream().filter(condition).toList();
    }

    List<Sent> all() {
        return matching(_ -> true);
    }

    /** Notes what retention may have removed. A negative number of bytes is no limit. */
    void expire(long beforeMs, long retentionBytes, Removal how) {
        for (Sent sent : all()) {
            long bytesFromHere = (long) (byId.size() - sent.position) * MAX_RECORD_BYTES;
            boolean tooLarge = retentionBytes >= 0 && bytesFromHere >= retentionBytes;
            if (sent.timestamp < beforeMs || tooLarge) {
                sent.remove(how);
            }
        }
    }

    private static List<Violation> violation(Kind kind, String text) {
        return List.of(new Violation(kind, text));
    }
}
