package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.services.PartitionProduced;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One produce request over several partitions: answers once the outcome for every partition is
 * known. Each slot is written by one thread; the counter orders those writes before the answer.
 */
final class ProduceOperation {
    private final @Nullable PartitionProduced[] slots;
    private final AtomicInteger unsettled;
    private final Consumer<List<PartitionProduced>> done;

    ProduceOperation(int partitions, Consumer<List<PartitionProduced>> done) {
        this.slots = new @Nullable PartitionProduced[partitions];
        this.unsettled = new AtomicInteger(partitions);
        this.done = done;
    }

    /** Sets the final outcome of the part at {@code index}. */
    void settle(int index, PartitionProduced outcome) {
        slots[index] = outcome;
        if (unsettled.decrementAndGet() == 0) {
            done.accept(answer());
        }
    }

    void refuse(int index, TopicPartition partition, ErrorCode error, String message) {
        settle(index, PartitionProduced.refused(partition, error, message));
    }

    @SuppressWarnings("NullAway") // every slot is set by now
    private List<PartitionProduced> answer() {
        return Arrays.asList(slots);
    }

    /**
     * The part at {@code index} while it waits for its commit. Another thread may report the commit
     * before the appending thread has passed the answer: the later of the two settles the part.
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

        /** Takes the answer to send once the records are committed. */
        void appended(PartitionProduced answer) {
            synchronized (this) {
                outcome = answer;
                if (!committed) {
                    return;
                }
            }
            settle(index, answer);
        }

        @Override
        public void committed() {
            PartitionProduced answer;
            synchronized (this) {
                committed = true;
                answer = outcome;
            }
            if (answer != null) {
                settle(index, answer);
            }
        }

        @Override
        public void failed(ErrorCode error, String message) {
            refuse(index, partition, error, message);
        }
    }
}
