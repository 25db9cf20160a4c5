package io.mlog.core.metadata.command;

import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.model.TopicId;
import java.util.List;

/** A change of the {@link io.mlog.core.metadata.image.KeptImage}. Every step can be repeated. */
public sealed interface KeptStep {
    /**
     * Starts the period of the undated entries and graces whose index is at most {@code upToIndex}.
     */
    record Date(long upToIndex, long nowMs) implements KeptStep {}

    /**
     * Gives up the entries, and the retention entries of the topics with these IDs. Other IDs are
     * skipped.
     *
     * @param requested whether a user has requested the erasure
     * @param upToIndex skips an entry that is newer than the image on which the sender decided
     */
    record Discard(List<TopicId> ids, boolean requested, long upToIndex) implements KeptStep {
        public Discard {
            ids = List.copyOf(ids);
        }

        /** A user's request. */
        public Discard(List<TopicId> ids) {
            this(ids, true, Long.MAX_VALUE);
        }
    }

    /**
     * Reports that the data of discarded entries is deleted.
     *
     * @param brokerId a broker, or {@link io.mlog.core.metadata.image.KeptImage#STORE}
     */
    record Confirm(int brokerId, List<TopicId> ids) implements KeptStep {
        public Confirm {
            ids = List.copyOf(ids);
        }
    }

    /**
     * Excludes records from the retention entries of their topics for good. A topic without such an
     * entry is skipped, and a floor never falls.
     */
    record Erase(List<Floor> floors) implements KeptStep {
        public Erase {
            floors = List.copyOf(floors);
        }
    }

    /**
     * Lets retention apply to these topics again.
     *
     * @param upToIndex skips a grace that is newer than the image on which the sender decided
     */
    record EndGrace(List<TopicId> ids, long upToIndex) implements KeptStep {
        public EndGrace {
            ids = List.copyOf(ids);
        }
    }

    /** The first offset of a live topic's partition that may come back. */
    record Floor(TopicId topic, int partition, long offset) {}

    /**
     * Replaces the markers of a transaction in a deleted topic. Rejected once the topic is back.
     *
     * @param statePartition the coordinator's partition of {@code __transaction_state}
     */
    record EndTransaction(
            TopicId topic,
            KeptTransactions.Outcome outcome,
            int statePartition,
            int coordinatorEpoch)
            implements KeptStep {}

    /** Turns an entry into a topic. The outcome is that topic, also if it has come back before. */
    record Undelete(TopicId id, String name, List<Holders> partitions) implements KeptStep {
        public Undelete {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * As {@link Undelete}, and first renames the topic that has the name. The ID can also be that
     * of a live topic, which is then renamed and needs no {@code partitions}.
     *
     * @param displaced the ID of the topic that has the name, or zero
     */
    record Reclaim(
            TopicId id,
            String name,
            List<Holders> partitions,
            TopicId displaced,
            String displacedName)
            implements KeptStep {
        public Reclaim {
            partitions = List.copyOf(partitions);
        }
    }

    /** As {@link Undelete}, for data that brokers have set aside and prepared under this ID. */
    record Adopt(TopicId id, String formerName, String name, List<Holders> partitions)
            implements KeptStep {
        public Adopt {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The brokers whose kept log of a partition may lead. Without any, the partition starts empty.
     *
     * @param lastEpoch the highest leader epoch in any kept log of the partition, or -1
     */
    record Holders(List<Integer> brokers, int lastEpoch) {
        public Holders {
            brokers = List.copyOf(brokers);
        }
    }
}
