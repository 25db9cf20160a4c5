package io.mlog.services.memory;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.cluster.AdvertisedAddresses;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory budgets of the cluster's brokers. A broker registers its budget as the last build
 * identifier of its version, as in {@code 0.2.0+level8.1a2b3c4.budget161061240}. Earlier releases
 * store that text unchanged, so no new metadata version is needed.
 */
public final class RegisteredBudgets {
    /** Earlier releases register no budget; their default heap was 256 MiB. */
    private static final long UNREGISTERED_BYTES = MemoryBudget.forHeap(256L << 20);

    private static final Pattern BUDGET = Pattern.compile("\\.budget([1-9]\\d{0,17})$");

    private RegisteredBudgets() {}

    /** The text that a broker registers as its version. */
    public static String appendTo(String version, long budgetBytes) {
        return version + ".budget" + budgetBytes;
    }

    /** The broker's version as operators see it. */
    public static String versionOf(BrokerImage broker) {
        return AdvertisedAddresses.withoutPort(BUDGET.matcher(broker.version()).replaceFirst(""));
    }

    /** The size of the broker's memory budget. */
    public static long bytesOf(BrokerImage broker) {
        Matcher budget = BUDGET.matcher(broker.version());
        return budget.find() ? Long.parseLong(budget.group(1)) : UNREGISTERED_BYTES;
    }

    /** The smallest budget of all registered brokers, including those that are offline. */
    public static long smallestBytes(MetadataImage image) {
        return image.brokers().values().stream()
                .mapToLong(RegisteredBudgets::bytesOf)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
