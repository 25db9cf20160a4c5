package io.mlog.oracle;

import io.mlog.core.transaction.TransactionLimits;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import kafka.coordinator.transaction.TransactionMarkerChannelManager;
import kafka.coordinator.transaction.TransactionStateManager;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.transaction.TransactionConfig;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.FinalizedFeatures;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.util.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * What Kafka's coordinator is given so that it has no thread, no socket and no clock of its own.
 */
final class KafkaSurroundings {
    private static final FinalizedFeatures FEATURES =
            FinalizedFeatures.of(
                    MetadataVersion.latestProduction(),
                    Map.of("transaction.version", (short) 2),
                    0);

    /** A cluster of transaction version 2 in which one broker leads all. Nothing connects to it. */
    static final MetadataCache METADATA =
            (MetadataCache)
                    Proxy.newProxyInstance(
                            MetadataCache.class.getClassLoader(),
                            new Class<?>[] {MetadataCache.class},
                            (proxy, method, arguments) -> metadata(method.getName()));

    private KafkaSurroundings() {}

    static TransactionConfig config(TransactionLimits limits) {
        var usual = new TransactionConfig();
        return new TransactionConfig(
                Math.toIntExact(limits.idExpirationMs()),
                limits.maxTimeoutMs(),
                usual.transactionLogNumPartitions(),
                usual.transactionLogReplicationFactor(),
                usual.transactionLogSegmentBytes(),
                usual.transactionLogLoadBufferSize(),
                usual.transactionLogMinInsyncReplicas(),
                usual.abortTimedOutTransactionsIntervalMs(),
                usual.removeExpiredTransactionalIdsIntervalMs(),
                usual.transaction2PCEnable(),
                usual.requestTimeoutMs());
    }

    private static Object metadata(String question) {
        return switch (question) {
            case "features" -> FEATURES;
            case "getPartitionLeaderEndpoint" -> Optional.of(new Node(0, "localhost", 0));
            default -> throw new UnsupportedOperationException(question);
        };
    }

    static final class Clock implements Time {
        long nowMs;

        @Override
        public long milliseconds() {
            return nowMs;
        }

        @Override
        public long nanoseconds() {
            return nowMs * 1_000_000;
        }

        @Override
        public void sleep(long ms) {
            throw new UnsupportedOperationException("only the history moves time");
        }
    }

    /** Runs at once what has no delay, which is the loader. Periodic checks are events. */
    static final class AtOnce implements Scheduler {
        @Override
        public @Nullable ScheduledFuture<?> schedule(
                String name, Runnable task, long delayMs, long periodMs) {
            if (delayMs == 0) {
                task.run();
            }
            return null;
        }

        @Override
        public void startup() {}

        @Override
        public void shutdown() {}

        @Override
        public void resizeThreadPool(int size) {}
    }

    /** Keeps markers until it is asked for them. */
    static final class MarkerQueue extends TransactionMarkerChannelManager {
        MarkerQueue(TransactionStateManager states, Time time) {
            super(new KafkaConfig(), METADATA, null, states, time);
        }

        @Override
        public void start() {}

        @Override
        public void wakeup() {}
    }
}
