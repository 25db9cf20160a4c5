package io.mlog.shares.delivery;

import java.lang.reflect.Constructor;
import java.util.function.Supplier;
import org.apache.kafka.server.share.metrics.SharePartitionMetrics;

/**
 * Discards the metrics of Kafka's {@code SharePartition}. The constructor of Kafka's class starts
 * JMX and two threads that nothing stops, and registers about 200 KiB of histograms for each
 * partition. The one instance is therefore created without a constructor, as deserialization does.
 */
final class SilentPartitionMetrics extends SharePartitionMetrics {
    static final SharePartitionMetrics INSTANCE = allocate();

    private SilentPartitionMetrics() {
        super("", "", 0);
    }

    /** {@code ReflectionFactory} is supported (JEP 260), but the compiler warns about its name. */
    private static SharePartitionMetrics allocate() {
        try {
            Class<?> type = Class.forName("sun.reflect.ReflectionFactory");
            Object factory = type.getMethod("getReflectionFactory").invoke(null);
            Constructor<?> constructor =
                    (Constructor<?>)
                            type.getMethod(
                                            "newConstructorForSerialization",
                                            Class.class,
                                            Constructor.class)
                                    .invoke(
                                            factory,
                                            SilentPartitionMetrics.class,
                                            Object.class.getConstructor());
            return (SharePartitionMetrics) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("share groups need the JDK module jdk.unsupported", e);
        }
    }

    @Override
    public void close() {}

    @Override
    public void registerInFlightMessageCount(Supplier<Integer> count) {}

    @Override
    public void registerInFlightBatchCount(Supplier<Integer> count) {}

    @Override
    public void recordAcquisitionLockTimeoutPerSec(long count) {}

    @Override
    public void recordInFlightBatchMessageCount(long count) {}
}
