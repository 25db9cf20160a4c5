package io.mlog.broker.topics;

import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.RegisteredBudgets;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Rejects a metadata change that would make any registered broker exceed its share for {@link
 * MemoryKind#PARTITIONS}. A change that adds nothing to such a broker is admitted, and so is every
 * change of the internal topics. Any thread.
 */
public final class PartitionAdmission implements CommandAdmission {
    /**
     * Configs and permissions may take this part of the share even when partitions have used all of
     * it: an operator must still be able to lower a retention or to grant a permission.
     */
    static final int CONFIG_RESERVE_DIVISOR = 10;

    private final int self;
    private final LongSupplier segmentBytes;
    private final FromImage<MetadataFootprint> footprint = MetadataFootprint.tracked();

    /**
     * The check of broker {@code self}.
     *
     * @param segmentBytes heap of this broker's segments; that of other brokers is not known here
     */
    public PartitionAdmission(int self, LongSupplier segmentBytes) {
        this.self = self;
        this.segmentBytes = segmentBytes;
    }

    @Override
    public Optional<CommandResult.Refused> rejection(
            MetadataCommand command, MetadataImage before, MetadataImage after) {
        if (isInternal(command)) {
            return Optional.empty();
        }
        MetadataFootprint old = footprint.of(before);
        MetadataFootprint next = footprint.of(after);
        boolean onlyConfigs =
                next.topicBytes() == old.topicBytes()
                        && next.replicaBytes().equals(old.replicaBytes());
        for (BrokerImage broker : after.brokers().values()) {
            long share = MemoryKind.PARTITIONS.shareOf(RegisteredBudgets.bytesOf(broker));
            long segments = broker.id() == self ? segmentBytes.getAsLong() : 0;
            long needed = next.bytesOn(broker.id());
            boolean inReserve = onlyConfigs && next.configBytes() <= share / CONFIG_RESERVE_DIVISOR;
            if (isReceiver(command, before, broker)
                    && needed > old.bytesOn(broker.id())
                    && needed + segments > share
                    && !inReserve) {
                return Optional.of(rejection(command, broker, needed + segments, share));
            }
        }
        return Optional.empty();
    }

    /**
     * A move of the balancer adds a little to the partition's other brokers until it ends. That
     * must not keep replicas on a broker whose share is full. Other commands are checked on all
     * brokers.
     */
    private static boolean isReceiver(
            MetadataCommand command, MetadataImage before, BrokerImage broker) {
        return !(command instanceof MetadataCommand.MovePartitions moves)
                || moves.moves().stream()
                        .filter(move -> move.replicas().contains(broker.id()))
                        .anyMatch(move ->
                                before.topic(move.partition().topicId())
                                        .flatMap(topic ->
                                                before.partition(
                                                        new TopicPartition(
                                                                topic.name(),
                                                                move.partition().partition())))
                                        .filter(partition ->
                                                !partition.replicas().contains(broker.id()))
                                        .isPresent());
    }

    private static boolean isInternal(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.CreateTopic create -> InternalTopics.contains(create.name());
            case MetadataCommand.ReassignPartitions reassign ->
                    reassign.reassignments().stream()
                            .allMatch(each -> InternalTopics.contains(each.partition().topic()));
            case MetadataCommand.ResizePartitions resize ->
                    resize.reassignments().stream()
                            .allMatch(each -> InternalTopics.contains(each.partition().topic()));
            case MetadataCommand.SetReplicationFactor set ->
                    set.reassignments().stream()
                            .allMatch(each -> InternalTopics.contains(each.partition().topic()));
            default -> false;
        };
    }

    private static CommandResult.Refused rejection(
            MetadataCommand command, BrokerImage broker, long neededBytes, long shareBytes) {
        String what =
                "%s, which would raise the usage on broker '%s' to %d bytes,"
                        .formatted(subject(command), broker.nodeId(), neededBytes);
        return new CommandResult.Refused(
                ErrorCode.POLICY_VIOLATION,
                MemoryBudget.rejection(MemoryKind.PARTITIONS, what, shareBytes));
    }

    private static String subject(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.CreateTopic create -> "the new topic '" + create.name() + "'";
            case MetadataCommand.CreatePartitions more ->
                    "the increase of topic '%s' to %d partitions"
                            .formatted(more.topic(), more.total());
            case MetadataCommand.ReassignPartitions _,
                    MetadataCommand.ResizePartitions _,
                    MetadataCommand.SetReplicationFactor _,
                    MetadataCommand.MovePartitions _ ->
                    "the reassignment";
            case MetadataCommand.Restore _ -> "the restored topics";
            case MetadataCommand.ChangeKept _ -> "the undeleted topic";
            case MetadataCommand.ChangeAccess _ -> "the change of users, ACLs or quotas";
            case MetadataCommand.ChangeLink _ -> "the link or what it copies";
            default -> "the config change";
        };
    }
}
