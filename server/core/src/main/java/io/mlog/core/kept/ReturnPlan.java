package io.mlog.core.kept;

import io.mlog.core.metadata.command.KeptStep.Holders;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.OffsetGap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the logs from which kept records come back, and states what does not come back. */
public record ReturnPlan(List<Partition> partitions, List<Copy> copies) {
    /** Stands for an end offset that nobody knows. */
    public static final long UNKNOWN = -1;

    /**
     * The offsets from {@code from} to before {@code to}.
     *
     * @param to may be {@link #UNKNOWN}
     */
    public record Range(long from, long to) {}

    /** Offsets that a holder first copies from another broker. Several sources can have them. */
    public record Copy(int partition, int holder, int source, long from, long to) {}

    /**
     * The plan of one partition.
     *
     * @param offsets what comes back, as far as the reachable brokers and the store show it
     * @param bytes the size of the chosen log and of the remote objects, which can overlap
     * @param missing offsets that do not come back, and may have had committed records
     * @param unreachable brokers that may have more. If they are the holders, the partition has no
     *     leader until one of them is back.
     */
    public record Partition(
            Holders holders,
            Range offsets,
            long bytes,
            List<Range> missing,
            List<Integer> unreachable) {}

    /**
     * The plan for the logs that a survey has found.
     *
     * @param kept null for data that was set aside
     * @param unreachable the registered brokers that the survey could not reach
     */
    public static ReturnPlan of(
            @Nullable KeptTopic kept, Collection<KeptReplica> found, Set<Integer> unreachable) {
        Map<Integer, List<KeptReplica>> byPartition =
                found.stream()
                        .sorted(Comparator.comparingInt(KeptReplica::brokerId))
                        .collect(Collectors.groupingBy(KeptReplica::partition));
        List<PartitionImage> former = kept == null ? List.of() : kept.partitions();
        Map<Integer, RemoteLog> remote = kept == null ? Map.of() : kept.remote();
        int count = former.size();
        for (Set<Integer> numbers : List.of(byPartition.keySet(), remote.keySet())) {
            count = Math.max(count, numbers.stream().reduce(-1, Math::max) + 1);
        }
        List<Partition> partitions = new ArrayList<>();
        List<Copy> copies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<KeptReplica> logs = byPartition.getOrDefault(i, List.of());
            RemoteLog stored = remote.getOrDefault(i, RemoteLog.NONE);
            if (kept != null && kept.cause() instanceof KeptTopic.Retention retention) {
                List<KeptReplica> withRecords =
                        logs.stream().filter(log -> log.startOffset() < log.endOffset()).toList();
                long removedEnd = logs.stream().mapToLong(KeptReplica::endOffset).max().orElse(0);
                partitions.add(
                        expecting(
                                new Range(retention.floor(i), removedEnd),
                                ofRetention(withRecords, stored, unreachable, copies)));
                continue;
            }
            partitions.add(
                    kept != null && kept.cause() instanceof KeptTopic.Deletion && i < former.size()
                            ? ofDeleted(former.get(i), logs, stored, unreachable)
                            : ofPieces(logs, stored, unreachable));
        }
        return new ReturnPlan(partitions, copies);
    }

    /** Whether every committed record is known to come back now. */
    public boolean isComplete() {
        return partitions.stream()
                .allMatch(each -> each.missing.isEmpty() && each.unreachable.isEmpty());
    }

    public List<Holders> holders() {
        return partitions.stream().map(Partition::holders).toList();
    }

    /**
     * Every member of the last ISR has all committed records; the former leader has no others. A
     * log with holes leads only if no log is intact. The replicas then repair each other (R17).
     */
    private static Partition ofDeleted(
            PartitionImage former, List<KeptReplica> logs, RemoteLog stored, Set<Integer> away) {
        long committed = logs.stream().mapToLong(KeptReplica::committedOffset).max().orElse(0);
        List<KeptReplica> inSync =
                logs.stream()
                        .filter(log -> former.lastSet().contains(log.brokerId()))
                        .filter(log -> log.endOffset() >= committed)
                        .toList();
        if (!inSync.isEmpty()) {
            List<KeptReplica> intact =
                    inSync.stream().filter(log -> log.holes().isEmpty()).toList();
            List<KeptReplica> usable = intact.isEmpty() ? inSync : intact;
            List<KeptReplica> exact =
                    usable.stream()
                            .filter(log -> log.exact() && log.committedOffset() == committed)
                            .toList();
            List<KeptReplica> chosen = exact.isEmpty() ? usable : exact;
            KeptReplica best =
                    chosen.stream()
                            .max(Comparator.comparingLong(KeptReplica::endOffset))
                            .orElseThrow();
            long end = exact.isEmpty() ? best.endOffset() : committed;
            return new Partition(
                    holders(chosen.stream().map(KeptReplica::brokerId).toList(), logs),
                    joined(new Range(best.startOffset(), end), stored),
                    best.bytes() + stored.bytes(),
                    unrepairable(best, logs, stored),
                    List.of());
        }
        List<Integer> awaited = former.lastSet().stream().filter(away::contains).toList();
        if (!awaited.isEmpty()) {
            return new Partition(
                    holders(awaited, logs),
                    joined(new Range(0, 0), stored),
                    stored.bytes(),
                    List.of(),
                    awaited);
        }
        // The end of an outdated log may have diverged, so only its committed part comes back.
        KeptReplica best =
                logs.stream().max(Comparator.comparingLong(ReturnPlan::committedEnd)).orElse(null);
        Range local =
                best == null ? new Range(0, 0) : new Range(best.startOffset(), committedEnd(best));
        Range offsets = joined(local, stored);
        List<Range> missing = new ArrayList<>();
        if (best != null) {
            missing.addAll(unrepairable(best, logs, stored));
        }
        missing.add(new Range(offsets.to, UNKNOWN));
        return new Partition(
                holders(best == null ? List.of() : List.of(best.brokerId()), logs),
                offsets,
                (best == null ? 0 : best.bytes()) + stored.bytes(),
                missing,
                former.replicas().stream().filter(away::contains).toList());
    }

    /** The holes of a log for which neither another log nor the store has committed records. */
    private static List<Range> unrepairable(
            KeptReplica chosen, List<KeptReplica> logs, RemoteLog stored) {
        List<Range> sources = new ArrayList<>();
        for (KeptReplica log : logs) {
            long end = log.lastEpoch() == chosen.lastEpoch() ? log.endOffset() : committedEnd(log);
            sources.addAll(without(new Range(log.startOffset(), end), log.holes()));
        }
        sources.addAll(without(new Range(stored.start(), stored.end()), stored.gaps()));
        return chosen.holes().stream()
                .flatMap(hole ->
                        uncovered(
                                new Range(hole.from(), hole.to()),
                                sources.stream().filter(it -> it.from < hole.to()).toList())
                                .stream())
                .toList();
    }

    private static List<Range> without(Range whole, List<OffsetGap> gaps) {
        return uncovered(
                whole,
                gaps.stream()
                        .filter(gap -> gap.from() < whole.to)
                        .map(gap -> new Range(gap.from(), gap.to()))
                        .toList());
    }

    /**
     * Joins the brokers' ranges if more comes back that way. The broker with the newest records
     * copies the others, because its live log has the outcome of the last transactions.
     */
    private static Partition ofRetention(
            List<KeptReplica> logs, RemoteLog stored, Set<Integer> away, List<Copy> copies) {
        Partition alone = ofPieces(logs, stored, away);
        if (alone.missing.isEmpty() || logs.isEmpty()) {
            return alone;
        }
        KeptReplica newest =
                Collections.max(
                        logs,
                        Comparator.comparingLong(KeptReplica::endOffset)
                                .thenComparingLong(
                                        log -> size(ranges(logsOf(log.brokerId(), logs)))));
        int holder = newest.brokerId();
        List<Range> own = ranges(logsOf(holder, logs));
        List<KeptReplica> all = new ArrayList<>(logsOf(holder, logs));
        for (KeptReplica log : logs) {
            for (Range range : lacking(log, ranges(all))) {
                all.add(log.part(holder, range.from, range.to));
            }
        }
        Partition joined = ofPieces(all, stored, away);
        if (size(joined.missing) >= size(alone.missing)) {
            return alone;
        }
        long first = firstUsable(ranges(all), stored);
        for (KeptReplica log : logs) {
            for (Range range : lacking(log, own)) {
                if (range.from >= first) {
                    copies.add(
                            new Copy(
                                    log.partition(), holder, log.brokerId(), range.from, range.to));
                }
            }
        }
        return joined;
    }

    /** Also names the removed offsets before and after all that is kept, as after a full disk. */
    private static Partition expecting(Range removed, Partition plan) {
        List<Range> named = new ArrayList<>(plan.missing);
        named.add(plan.offsets);
        named.removeIf(range -> range.from >= removed.to);
        List<Range> missing = new ArrayList<>(plan.missing);
        missing.addAll(uncovered(removed, named));
        missing.sort(Comparator.comparingLong(Range::from));
        return new Partition(plan.holders, plan.offsets, plan.bytes, missing, plan.unreachable);
    }

    /** The offsets of a log that are in none of the ranges. */
    private static List<Range> lacking(KeptReplica log, List<Range> ranges) {
        return uncovered(
                new Range(log.startOffset(), log.endOffset()),
                ranges.stream().filter(range -> range.from < log.endOffset()).toList());
    }

    private static List<Range> ranges(List<KeptReplica> logs) {
        return logs.stream()
                .map(log -> new Range(log.startOffset(), log.endOffset()))
                .sorted(Comparator.comparingLong(Range::from))
                .toList();
    }

    /**
     * Brokers can have kept different ranges, and several each. Those of the broker with the most
     * offsets come back. Data that was set aside can have diverged, so it is never joined.
     */
    private static Partition ofPieces(List<KeptReplica> logs, RemoteLog stored, Set<Integer> away) {
        Map<Integer, List<Range>> byBroker = new TreeMap<>();
        logs.stream()
                .filter(log -> log.startOffset() < log.endOffset())
                .sorted(Comparator.comparingLong(KeptReplica::startOffset))
                .forEach(log ->
                        byBroker.computeIfAbsent(log.brokerId(), _ -> new ArrayList<>())
                                .add(new Range(log.startOffset(), log.endOffset())));
        List<Range> all = new ArrayList<>();
        for (List<Range> ranges : byBroker.values()) {
            all.addAll(ranges);
            long first = firstUsable(ranges, stored);
            // A leader replaces a log that ends before the remote log.
            boolean behind = !stored.isEmpty() && ranges.getLast().to < stored.end();
            ranges.removeIf(range -> behind || range.from < first);
        }
        byBroker.values().removeIf(List::isEmpty);
        int best =
                byBroker.entrySet().stream()
                        .max(Comparator.comparingLong(each -> size(each.getValue())))
                        .map(Map.Entry::getKey)
                        .orElse(PartitionImage.NO_LEADER);
        List<Range> chosen = byBroker.getOrDefault(best, List.of());
        List<Range> returned = new ArrayList<>(chosen);
        if (!stored.isEmpty()) {
            // The start of the remote log also applies to the local logs.
            returned.removeIf(range -> range.to <= stored.start());
            returned.replaceAll(range -> new Range(Math.max(range.from, stored.start()), range.to));
            returned.addAll(without(new Range(stored.start(), stored.end()), stored.gaps()));
            all.add(new Range(stored.start(), stored.end()));
        }
        int epoch = lastEpoch(logsOf(best, logs));
        List<Integer> alike =
                byBroker.keySet().stream()
                        .filter(id -> chosen.equals(byBroker.get(id)))
                        .filter(id -> lastEpoch(logsOf(id, logs)) == epoch)
                        .toList();
        return new Partition(
                holders(alike, logs),
                span(returned),
                stored.bytes() + logsOf(best, logs).stream().mapToLong(KeptReplica::bytes).sum(),
                uncovered(span(all), returned),
                away.stream().sorted().toList());
    }

    /**
     * The offset from which a broker's ascending ranges may come back, or 0. Readers prefer the
     * local log, so a hole in it would hide the records that the remote log has there.
     */
    public static long firstUsable(List<Range> ranges, RemoteLog stored) {
        for (int i = ranges.size() - 1; i > 0; i--) {
            long from = Math.max(ranges.get(i - 1).to, stored.start());
            if (from < Math.min(ranges.get(i).from, stored.end())) {
                return ranges.get(i).from;
            }
        }
        return 0;
    }

    private static List<KeptReplica> logsOf(int broker, List<KeptReplica> logs) {
        return logs.stream().filter(log -> log.brokerId() == broker).toList();
    }

    private static long size(List<Range> ranges) {
        return ranges.stream().mapToLong(range -> range.to - range.from).sum();
    }

    private static Range span(List<Range> ranges) {
        return new Range(
                ranges.stream().mapToLong(Range::from).min().orElse(0),
                ranges.stream().mapToLong(Range::to).max().orElse(0));
    }

    private static List<Range> uncovered(Range whole, List<Range> parts) {
        List<Range> holes = new ArrayList<>();
        long next = whole.from;
        for (Range part : parts.stream().sorted(Comparator.comparingLong(Range::from)).toList()) {
            if (part.from > next) {
                holes.add(new Range(next, part.from));
            }
            next = Math.max(next, part.to);
        }
        if (next < whole.to) {
            holes.add(new Range(next, whole.to));
        }
        return holes;
    }

    private static int lastEpoch(List<KeptReplica> logs) {
        return logs.stream().mapToInt(KeptReplica::lastEpoch).max().orElse(-1);
    }

    private static long committedEnd(KeptReplica log) {
        return Math.min(log.endOffset(), log.committedOffset());
    }

    private static Holders holders(List<Integer> brokers, List<KeptReplica> logs) {
        return new Holders(brokers, lastEpoch(logs));
    }

    private static Range joined(Range local, RemoteLog stored) {
        if (stored.isEmpty()) {
            return local;
        }
        return local.from >= local.to
                ? new Range(stored.start(), stored.end())
                : new Range(Math.min(local.from, stored.start()), Math.max(local.to, stored.end()));
    }
}
