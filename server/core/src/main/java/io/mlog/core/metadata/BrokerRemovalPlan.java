package io.mlog.core.metadata;

import io.mlog.core.metadata.balance.ReplicaMoves;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * Decides the next step of taking a broker out of the cluster for good, dead or alive. All progress
 * is in the metadata, so the next request, on any node, continues from there.
 *
 * <table>
 * <caption>Steps, the first that applies</caption>
 * <tr><td>the node is not registered</td><td>{@link Step.Gone}</td></tr>
 * <tr><td>no other broker is in service, or the only in-sync copy of a partition is on this one and
 * out of reach</td><td>refused</td></tr>
 * <tr><td>no other broker can take a replica, or the metadata version has no balancer yet</td>
 * <td>{@link Step.Move}</td></tr>
 * <tr><td>it is not marked as leaving</td><td>{@link Step.Mark}: the balancer moves its replicas to
 * other brokers, which copy them while this one still serves</td></tr>
 * <tr><td>some moves are not finished</td><td>{@link Step.Await}</td></tr>
 * <tr><td>it may still be given new ones</td><td>{@link Step.Shutdown}</td></tr>
 * <tr><td>it is not fenced</td><td>{@link Step.Fence}</td></tr>
 * <tr><td>else</td><td>{@link Step.Forget}</td></tr>
 * </table>
 *
 * <p>The node leaves the metadata quorum afterwards, see {@link
 * io.mlog.core.metadata.quorum.VoterPlan}.
 */
public final class BrokerRemovalPlan {
    private static final int MOVES_AT_ONCE = 1000;

    private BrokerRemovalPlan() {}

    /** What to do. */
    public sealed interface Step {
        /** Mark the broker as leaving. */
        record Mark(int brokerId) implements Step {}

        /** Move these partitions to other brokers. */
        record Move(List<Reassignment> moves) implements Step {
            public Move {
                moves = List.copyOf(moves);
            }
        }

        /**
         * Wait for moves under way.
         *
         * @param partitions number of partitions that still have a replica on the broker
         */
        record Await(int partitions) implements Step {}

        /** Give the broker no more leaderships and replicas. */
        record Shutdown(int brokerId, long bootEpoch) implements Step {}

        /** Fence the broker. */
        record Fence(int brokerId, long bootEpoch) implements Step {}

        /** Forget it. */
        record Forget(int brokerId) implements Step {}

        /** Nothing to do: the metadata does not know the node. */
        record Gone() implements Step {}
    }

    /**
     * The next step.
     *
     * @param fewerReplicas whether a partition may end up with fewer replicas when no other broker
     *     can take one
     * @throws MlogException when the broker cannot be taken out; the message says what to do
     */
    public static Step next(MetadataImage image, String nodeId, boolean fewerReplicas) {
        BrokerImage broker = image.broker(nodeId).orElse(null);
        if (broker == null) {
            return new Step.Gone();
        }
        checkOthersServe(image, broker);
        checkNothingIsLost(image, broker);
        List<Reassignment> moves = moves(image, broker, fewerReplicas);
        if (image.level() >= MetadataLevel.BALANCING) {
            moves = moves.stream().filter(move -> shrinks(image, move)).toList();
            if (moves.isEmpty() && !broker.leaving()) {
                return new Step.Mark(broker.id());
            }
        }
        if (!moves.isEmpty()) {
            return new Step.Move(moves.stream().limit(MOVES_AT_ONCE).toList());
        }
        int left = partitionsOn(image, broker.id());
        if (left > 0) {
            return new Step.Await(left);
        }
        if (broker.active()) {
            return new Step.Shutdown(broker.id(), broker.bootEpoch());
        }
        return broker.fenced()
                ? new Step.Forget(broker.id())
                : new Step.Fence(broker.id(), broker.bootEpoch());
    }

    private static void checkOthersServe(MetadataImage image, BrokerImage broker) {
        boolean alone =
                image.brokers().values().stream()
                        .noneMatch(other ->
                                other.id() != broker.id() && other.active() && !other.leaving());
        if (alone) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "node %s cannot be decommissioned: no other broker is online and staying in the cluster"
                            .formatted(broker.nodeId()));
        }
    }

    private static void checkNothingIsLost(MetadataImage image, BrokerImage broker) {
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.hasLeader() && partition.isr().equals(List.of(broker.id()))) {
                    throw new MlogException(
                            ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                            "the only in-sync replica of %s is on node %s and is offline: start that node, or run an unclean leader election, which may lose records"
                                    .formatted(
                                            new TopicPartition(topic.name(), partition.partition()),
                                            broker.nodeId()));
                }
            }
        }
    }

    private static List<Reassignment> moves(
            MetadataImage image, BrokerImage broker, boolean fewerReplicas) {
        try {
            return new ReplicaMoves(image).away(broker.id(), fewerReplicas);
        } catch (MlogException refusal) {
            throw new MlogException(
                    refusal.code(),
                    "%s: add a broker, lower the topic's replication factor first, or use --fewer-replicas"
                            .formatted(refusal.reason()));
        }
    }

    /** The balancer never lowers a replication factor. */
    private static boolean shrinks(MetadataImage image, Reassignment move) {
        return move.replicas().size()
                < image.partition(move.partition()).orElseThrow().targetReplicas().size();
    }

    private static int partitionsOn(MetadataImage image, int broker) {
        int count = 0;
        for (TopicImage topic : image.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                count += partition.replicas().contains(broker) ? 1 : 0;
            }
        }
        return count;
    }
}
