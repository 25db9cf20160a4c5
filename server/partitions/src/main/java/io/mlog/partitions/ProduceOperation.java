package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.records.LoopBudget;
import io.mlog.services.records.PartitionProduced;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One produce request over several partitions. It responds once the outcome for every partition is
 * known. Each slot is written by one thread, and the counter orders those writes before the
 * response.
 */
final class ProduceOperation {
    private final @Nullable PartitionProduced[] slots;
    private final AtomicInteger remaining;
    private final Consumer<List<PartitionProduced>> done;
    private @Nullable LoopBudget budget;

    ProduceOperation(int partitions, Consumer<List<PartitionProduced>> done) {
        this.slots = new @Nullable PartitionProduced[partitions];
        this.remaining = new AtomicInteger(partitions);
        this.done = done;
    }

    /** What the request may read on its event loop. Only that thread calls this. */
    LoopBudget budget() {
        if (budget == null) {
            budget = new LoopBudget();
        }
        return budget;
    }

    /** Sets the final outcome of the partition at {@code index}. */
    void settle(int index, PartitionProduced outcome) {
        slots[index] = outcome;
        if (remaining.decrementAndGet() == 0) {
            done.accept(results());
        }
    }

    void reject(int index, TopicPartition partition, ErrorCode error, String message) {
        settle(index, PartitionProduced.refused(partition, error, message));
    }

    @SuppressWarnings("NullAway") // every slot is set by now
    private List<PartitionProduced> results() {
        return Arrays.asList(slots);
    }

    /**
     * The partition at {@code index} while it waits for its commit. Another thread may report the
     * commit before the appending thread has supplied the result. The later of the two calls
     * completes the partition.
     */
    final class Uncommitted implements CommitWaiter {
        private final int index;
        private final TopicPartition partition;
        private @Nullable PartitionProduced outcome;
        private boolean committed;

        Uncommitted(int index, TopicPartition partition) {
            this.index = index;
            this.partition = partition;
        }

        /** Sets the result to return once the records are committed. */
        void appended(PartitionProduced result) {
            synchronized (this) {
                outcome = result;
                if (!committed) {
                    return;
                }
            }
            settle(index, result);
        }

        @Override
        public void committed() {
            PartitionProduced result;
            synchronized (this) {
                committed = true;
                result = outcome;
            }
            if (result != null) {
                settle(index, result);
            }
        }

        @Override
        public void failed(ErrorCode error, String message) {
            reject(index, partition, error, message);
        }
    }
}
