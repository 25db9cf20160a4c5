package io.mlog.core.metadata;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.util.HashSet;
import java.util.List;

/** The rules for replicas that a client assigned to brokers itself. */
final class Assignments {
    private Assignments() {}

    /** Refuses assignments that cannot be followed. */
    static void check(
            MetadataImage image, List<List<Integer>> assignments, int partitions, int replicas) {
        if (assignments.size() != partitions) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the request is for %s, but the assignment has %d"
                            .formatted(Plural.of(partitions, "partition"), assignments.size()));
        }
        if (replicas < 1 || replicas > MetadataLimits.REPLICAS_OF_PARTITION) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "a partition must have 1 to %d replicas, but the assignment has %d"
                            .formatted(MetadataLimits.REPLICAS_OF_PARTITION, replicas));
        }
        for (List<Integer> brokers : assignments) {
            checkPartition(image, brokers, replicas);
        }
    }

    private static void checkPartition(MetadataImage image, List<Integer> brokers, int replicas) {
        if (brokers.size() != replicas) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the assignment %s has %s, but the topic's replication factor is %d"
                            .formatted(brokers, Plural.of(brokers.size(), "broker"), replicas));
        }
        checkNames(image, brokers);
        if (brokers.stream().noneMatch(id -> active(image, id))) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "no broker in the assignment %s is online".formatted(brokers));
        }
    }

    /**
     * Refuses a reassignment to brokers that cannot have replicas; they may be temporarily down.
     */
    static void checkTarget(MetadataImage image, List<Integer> brokers) {
        if (brokers.size() > MetadataLimits.REPLICAS_OF_PARTITION) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "a partition must have 1 to %d replicas, but the assignment has %d"
                            .formatted(MetadataLimits.REPLICAS_OF_PARTITION, brokers.size()));
        }
        checkNames(image, brokers);
    }

    private static void checkNames(MetadataImage image, List<Integer> brokers) {
        if (new HashSet<>(brokers).size() != brokers.size()) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the assignment %s contains a broker twice".formatted(brokers));
        }
        for (int id : brokers) {
            if (!image.brokers().containsKey(id)) {
                throw new MlogException(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "the assignment %s contains unknown broker %d; the registered brokers are %s"
                                .formatted(
                                        brokers,
                                        id,
                                        image.brokers().keySet().stream().sorted().toList()));
            }
        }
    }

    /** Whether the broker may be given replicas and leaderships. */
    static boolean active(MetadataImage image, int id) {
        BrokerImage broker = image.brokers().get(id);
        return broker != null && broker.active();
    }
}
