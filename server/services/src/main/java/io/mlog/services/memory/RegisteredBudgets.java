package io.mlog.services.memory;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;

/** The memory budgets of the cluster's brokers. */
public final class RegisteredBudgets {
    /** The first releases registered no budget; their default heap was 256 MiB. */
    private static final long UNREGISTERED_BYTES = MemoryBudget.forHeap(256L << 20);

    private RegisteredBudgets() {}

    /** The size of the broker's memory budget. */
    public static long bytesOf(BrokerImage broker) {
        return broker.budgetBytes() == BrokerImage.UNREGISTERED
                ? UNREGISTERED_BYTES
                : broker.budgetBytes();
    }

    /** The smallest budget of all registered brokers, including those that are offline. */
    public static long smallestBytes(MetadataImage image) {
        return image.brokers().values().stream()
                .mapToLong(RegisteredBudgets::bytesOf)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
