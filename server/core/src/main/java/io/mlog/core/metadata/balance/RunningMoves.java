package io.mlog.core.metadata.balance;

import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The balancer's moves that the image shows, their progress, and the moves that ended recently. */
final class RunningMoves {
    private final Map<TopicIdPartition, Rest> rests = new HashMap<>();
    private final List<Freed> freed = new ArrayList<>();
    private Map<TopicIdPartition, Running> running = new LinkedHashMap<>();
    private Map<Integer, DiskReport> reports = Map.of();

    /** A move, and when the bytes on its receivers last changed. */
    private record Running(Move move, long copiedBytes, long changedMs) {}

    private record Rest(long sinceMs, boolean cancelled) {}

    private record Freed(int broker, long bytes, long atMs) {}

    /** Takes an image whose partitions have changed. */
    void observe(MetadataImage image, long nowMs) {
        Map<TopicIdPartition, Running> present = new LinkedHashMap<>();
        for (var entry : new TreeMap<>(image.summary().unsettled()).entrySet()) {
            PartitionImage partition = entry.getValue();
            BalanceGoal goal = partition.origin().movingFor();
            // Without a leader a move copies nothing and cannot be cancelled, so it holds no slot.
            if (goal != null && partition.hasLeader()) {
                Move move =
                        moveOf(image.topic(entry.getKey().topic()).orElseThrow(), partition, goal);
                Running known = running.remove(move.id());
                present.put(
                        move.id(),
                        known != null && known.move.to().equals(move.to())
                                ? new Running(move, known.copiedBytes, known.changedMs)
                                : new Running(move, 0, nowMs));
            }
        }
        running.values().forEach(each -> ended(each.move, image, nowMs));
        running = present;
    }

    private static Move moveOf(TopicImage topic, PartitionImage partition, BalanceGoal goal) {
        return new Move(
                new TopicPartition(topic.name(), partition.partition()),
                new TopicIdPartition(topic.id(), partition.partition()),
                partition.partitionEpoch(),
                partition.replicas().stream()
                        .filter(id -> !partition.addingReplicas().contains(id))
                        .sorted(Comparator.comparing(id -> id != partition.leader()))
                        .toList(),
                partition.targetReplicas(),
                goal,
                0);
    }

    private void ended(Move move, MetadataImage image, long nowMs) {
        List<Integer> now =
                image.partition(move.partition()).map(PartitionImage::replicas).orElse(List.of());
        rests.put(move.id(), new Rest(nowMs, !now.equals(move.to())));
        for (int broker : move.from()) {
            if (!now.contains(broker)) {
                freed.add(new Freed(broker, bytesOn(broker, move), nowMs));
            }
        }
    }

    /** Takes new reports, and forgets what is no longer recent. */
    void reported(Map<Integer, DiskReport> newer, BalancePolicy policy, long nowMs) {
        reports = newer;
        running.replaceAll((id, each) -> {
            long copied =
                    each.move.receivers().stream().mapToLong(to -> bytesOn(to, each.move)).sum();
            return copied == each.copiedBytes ? each : new Running(each.move, copied, nowMs);
        });
        rests.values().removeIf(rest -> nowMs - rest.sinceMs >= policy.restMs());
        freed.removeIf(each -> nowMs - each.atMs >= policy.planMs());
    }

    private long bytesOn(int broker, Move move) {
        DiskReport report = reports.get(broker);
        return report == null ? 0 : report.bytesOf(move.id());
    }

    private long tailBytesOn(int broker, Move move) {
        DiskReport report = reports.get(broker);
        return report == null ? 0 : report.tailBytesOf(move.id());
    }

    boolean isEmpty() {
        return running.isEmpty();
    }

    /** The moves with their remaining bytes, by partition. */
    List<Move> all() {
        return running.values().stream()
                .map(this::withRemainingBytes)
                .sorted(Comparator.comparing(Move::partition))
                .toList();
    }

    private Move withRemainingBytes(Running each) {
        Move move = each.move;
        long size = move.from().stream().mapToLong(from -> tailBytesOn(from, move)).max().orElse(0);
        long copied = move.receivers().stream().mapToLong(to -> tailBytesOn(to, move)).sum();
        long left = Math.max(0, size * move.receivers().size() - copied);
        return new Move(
                move.partition(),
                move.id(),
                move.partitionEpoch(),
                move.from(),
                move.to(),
                move.goal(),
                left);
    }

    /** By broker, the number of replicas that it is receiving. */
    Map<Integer, Integer> incoming() {
        Map<Integer, Integer> counts = new HashMap<>();
        running.values()
                .forEach(each ->
                        each.move.receivers().forEach(to -> counts.merge(to, 1, Integer::sum)));
        return counts;
    }

    /** The moves that have copied nothing for {@code stallMs}. */
    List<Move> stalled(long stallMs, long nowMs) {
        return running.values().stream()
                .filter(each -> nowMs - each.changedMs >= stallMs)
                .map(Running::move)
                .sorted(Comparator.comparing(Move::partition))
                .toList();
    }

    /** The partitions that were moved recently, or only those whose move was cancelled. */
    Set<TopicIdPartition> resting(boolean onlyCancelled) {
        Set<TopicIdPartition> resting = new HashSet<>();
        rests.forEach((id, rest) -> {
            if (rest.cancelled || !onlyCancelled) {
                resting.add(id);
            }
        });
        return resting;
    }

    void forgetRests() {
        rests.clear();
    }

    /** Files are deleted in the background, so a report lags behind the end of a move. */
    Map<Integer, Long> freedBytes() {
        Map<Integer, Long> bytes = new HashMap<>();
        freed.forEach(each -> bytes.merge(each.broker, each.bytes, Long::sum));
        return bytes;
    }
}
