package io.mlog.core.metadata.image;

import java.util.List;

/**
 * The work that the balancer has begun. A goal starts at one threshold and ends at a stricter one,
 * so a new controller needs this record to finish what its predecessor started.
 *
 * @param requested an operator asked to carry out the plan
 * @param replicas replica counts are being evened out
 * @param leaders preferred leaders are being evened out
 * @param disks the brokers whose disks are being relieved
 */
public record BalanceProgress(
        boolean requested, boolean replicas, boolean leaders, List<Integer> disks) {
    public static final BalanceProgress NONE = new BalanceProgress(false, false, false, List.of());

    public BalanceProgress {
        disks = disks.stream().sorted().distinct().toList();
    }
}
