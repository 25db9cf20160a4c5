package io.mlog.core.metadata.image;

/**
 * The cluster-wide state of the balancer.
 *
 * @param sinceBootstrap whether the cluster has recorded explicit assignments since it was
 *     bootstrapped; an upgraded cluster may have some that are not pinned
 */
public record BalanceImage(boolean sinceBootstrap, BalanceProgress progress) {
    /** The state below {@link MetadataLevel} 9, and right after an upgrade to it. */
    public static final BalanceImage EMPTY = new BalanceImage(false, BalanceProgress.NONE);
}
