package io.mlog.core.metadata.balance;

import io.mlog.core.metadata.image.BalanceGoal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Moves large replicas off a full disk, to brokers that stay at or below the target use. */
final class DiskRelief {
    private final Layout layout;
    private final PlannedBroker full;
    private final int targetPercent;

    DiskRelief(Layout layout, PlannedBroker full, int targetPercent) {
        this.layout = layout;
        this.full = full;
        this.targetPercent = targetPercent;
    }

    void run() {
        List<PlannedPartition> smallestFirst = candidates(PlannedPartition::isFree).toList();
        for (int i = smallestFirst.size() - 1; i >= 0; i--) {
            PlannedPartition largest = smallestFirst.get(i);
            long excess = full.excessBytes(targetPercent);
            if (excess <= 0) {
                return;
            }
            if (receiver(largest).isPresent()) {
                // The last move takes the smallest replica that is large enough.
                PlannedPartition chosen =
                        largest.bytes < excess
                                ? largest
                                : smallestFirst.stream()
                                        .filter(each -> each.bytes >= excess && each.has(full))
                                        .filter(each -> receiver(each).isPresent())
                                        .findFirst()
                                        .orElse(largest);
                chosen.move(full, receiver(chosen).orElseThrow());
                chosen.changedFor(BalanceGoal.DISK);
            }
        }
    }

    /** Whether another broker could take one of these partitions. */
    boolean couldMove(Predicate<PlannedPartition> which) {
        return candidates(which).anyMatch(partition -> receiver(partition).isPresent());
    }

    private Stream<PlannedPartition> candidates(Predicate<PlannedPartition> which) {
        return layout.partitions.stream()
                .filter(each -> each.bytes > 0 && each.has(full))
                .filter(which);
    }

    private Optional<PlannedBroker> receiver(PlannedPartition partition) {
        return layout.receiver(
                partition,
                full,
                to ->
                        partition.rackChange(full, to) <= 0
                                && to.hasRoom(partition.bytes, targetPercent));
    }
}
