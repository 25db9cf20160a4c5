package io.mlog.client;

import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import java.util.List;
import java.util.Map;

/** Events from the event loop for the consumer's thread. */
sealed interface ConsumerEvent {
    /** Approximate memory that the event holds. */
    default long bytes() {
        return 0;
    }

    /** Records of a partition. */
    record Records(PartitionReader reader, FetchBatch.Response response, long bytes)
            implements ConsumerEvent {
        private static final int RECORD_MEMORY_BYTES = 100;

        static Records of(PartitionReader reader, FetchBatch.Response response) {
            long bytes = 0;
            for (FetchedRecord record : response.entries()) {
                bytes +=
                        RECORD_MEMORY_BYTES
                                + new NewRecord(record.key(), record.value(), record.headers())
                                        .sizeBytes();
            }
            return new Records(reader, response, bytes);
        }
    }

    /** A partition cannot be read; its reader pauses until {@link PartitionReader#resume}. */
    record Trouble(PartitionReader reader, MlogException problem) implements ConsumerEvent {}

    /** The subscribed topics that exist now, with their numbers of partitions. */
    record Topics(Map<String, Integer> partitionCounts) implements ConsumerEvent {}

    /** The group's coordinator has assigned these partitions to this member. */
    record Assignment(List<TopicPartition> partitions) implements ConsumerEvent {}

    /** This consumer is not a member of its group any more. */
    record MembershipLost() implements ConsumerEvent {}

    /** The coordinator refuses the membership; the next poll tries again. */
    record GroupTrouble(MlogException problem) implements ConsumerEvent {}

    /** {@link ConsumerClient#wakeup} was called. */
    record Wakeup() implements ConsumerEvent {}
}
