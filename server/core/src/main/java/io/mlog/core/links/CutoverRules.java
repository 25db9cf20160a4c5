package io.mlog.core.links;

import io.mlog.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a cutover may fence the source and when it may promote. An instance follows one
 * attempt from the moment of the fence, and is owned by the thread of that attempt.
 */
public final class CutoverRules {
    /** How long the ends of a fenced source must be unchanged. */
    public static final long QUIET_MS = 1_000;

    /** Without a fence, unchanged ends are the only evidence that the producers have stopped. */
    public static final long UNFENCED_QUIET_MS = 5_000;

    private static final long SMALL_LAG_MS = 1_000;

    /**
     * The offsets of one partition in both clusters.
     *
     * @param sourceEnd the log end offset, because {@code acks=1} acknowledges records above the
     *     high watermark
     * @param sourceStable the source's last stable offset
     * @param committed the local high watermark
     * @param stable the local last stable offset
     */
    public record Ends(
            TopicPartition partition,
            long sourceEnd,
            long sourceStable,
            long committed,
            long stable) {}

    private final long quietMs;
    private final Map<TopicPartition, Long> sourceEnds = new HashMap<>();
    private long changedAtMs;
    private String lastChange = "checking that the source receives no more writes";

    /** Starts an attempt whose source must be unchanged for {@code quietMs}. */
    public CutoverRules(long quietMs) {
        this.quietMs = quietMs;
    }

    /**
     * What prevents the promotion, as a sentence; empty if the partitions can be promoted at the
     * source's ends. The source was read between {@code fromMs} and {@code toMs}.
     */
    public Optional<String> obstacle(List<Ends> partitions, long fromMs, long toMs) {
        for (Ends ends : partitions) {
            Long before = sourceEnds.put(ends.partition, ends.sourceEnd);
            if (before == null) {
                changedAtMs = toMs;
            } else if (before != ends.sourceEnd) {
                changedAtMs = toMs;
                lastChange =
                        "%s still receives writes on the source, where its end moved from %s to %s: stop its producers"
                                .formatted(ends.partition, before, ends.sourceEnd);
            }
        }
        if (fromMs - changedAtMs < quietMs) {
            return Optional.of(lastChange);
        }
        return partitions.stream().flatMap(ends -> difference(ends).stream()).findFirst();
    }

    private static Optional<String> difference(Ends ends) {
        if (ends.committed > ends.sourceEnd) {
            return Optional.of(
                    "%s ends at %s here but at %s on the source, which has lost records"
                            .formatted(ends.partition, ends.committed, ends.sourceEnd));
        }
        if (ends.committed < ends.sourceEnd) {
            return Optional.of(
                    "%s is copied up to offset %s, and ends at %s on the source"
                            .formatted(ends.partition, ends.committed, ends.sourceEnd));
        }
        long open = Math.min(ends.sourceStable, ends.stable);
        return open < ends.sourceEnd
                ? Optional.of(
                        "%s has an open transaction at offset %s: commit or abort it on the source"
                                .formatted(ends.partition, open))
                : Optional.empty();
    }

    /**
     * Whether the source may be fenced, given how long the link needed to reach the ends that the
     * source had at one moment. That time predicts the pause for any record size and rate.
     *
     * @param measuringMs the duration of one measurement, which no waiting can reduce
     */
    public static boolean lagIsSmall(long catchUpMs, long measuringMs) {
        return catchUpMs <= SMALL_LAG_MS + 2 * measuringMs;
    }

    /**
     * The other topics that must move with {@code moving}, because a transaction cannot span two
     * clusters. Each set has the topics of one transactional producer.
     */
    public static NavigableSet<String> sharingTransactions(
            Collection<String> moving, Collection<Set<String>> producers) {
        NavigableSet<String> together = new TreeSet<>(moving);
        for (boolean grew = true; grew; ) {
            grew = false;
            for (Set<String> topics : producers) {
                if (topics.stream().anyMatch(together::contains)) {
                    grew |= together.addAll(topics);
                }
            }
        }
        moving.forEach(together::remove);
        return together;
    }
}
