package kafka.server.share;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.fetch.InFlightBatch;
import org.apache.kafka.server.share.metrics.SharePartitionMetrics;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.timer.Timer;

/**
 * Kafka's {@link SharePartition}, with public access to the members that Kafka's own broker uses
 * from inside this package. It changes no behavior.
 */
public final class OpenSharePartition extends SharePartition {
    private static final MethodHandle ADVANCE = advanceMethod();

    /**
     * Creates the state of one group in one partition.
     *
     * @param persister must return a start offset, because there is no log to find one in
     * @param configs must have a value for every config, because there are no defaults
     * @param changed called when records may have become available
     */
    public OpenSharePartition(
            String group,
            TopicIdPartition partition,
            int leaderEpoch,
            Timer timer,
            Persister persister,
            ShareGroupConfigProvider configs,
            SharePartitionMetrics metrics,
            ShareGroupDLQManager deadLetters,
            Runnable changed) {
        super(
                group,
                partition,
                leaderEpoch,
                0,
                0,
                0,
                timer,
                Time.SYSTEM,
                persister,
                null,
                _ -> changed.run(),
                configs,
                SharePartitionState.EMPTY,
                null,
                metrics,
                () -> true,
                deadLetters);
    }

    private static MethodHandle advanceMethod() {
        try {
            return MethodHandles.privateLookupIn(SharePartition.class, MethodHandles.lookup())
                    .findVirtual(
                            SharePartition.class,
                            "maybeUpdateCachedStateAndOffsets",
                            MethodType.methodType(boolean.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Kafka's SharePartition has changed", e);
        }
    }

    /**
     * Moves the start offset past finished records, and returns whether it moved. Kafka does so
     * only after an acknowledgement, which never comes if all records in flight were aborted.
     */
    public boolean advanceStartOffset() {
        try {
            return (boolean) ADVANCE.invokeExact((SharePartition) this);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stores the current start offset. */
    public CompletableFuture<Void> writeStartOffset() {
        return writeShareGroupState(List.of());
    }

    @Override
    public void updateCacheAndOffsets(long logStartOffset) {
        super.updateCacheAndOffsets(logStartOffset);
    }

    @Override
    public boolean canAcquireRecords() {
        return super.canAcquireRecords();
    }

    @Override
    public long startOffset() {
        return super.startOffset();
    }

    @Override
    public long endOffset() {
        return super.endOffset();
    }

    @Override
    public NavigableMap<Long, InFlightBatch> cachedState() {
        return super.cachedState();
    }
}
