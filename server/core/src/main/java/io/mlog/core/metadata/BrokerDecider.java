package io.mlog.core.metadata;

import io.mlog.core.metadata.command.CommandResult.Outcome;
import io.mlog.core.metadata.command.MetadataCommand.CreateCluster;
import io.mlog.core.metadata.command.MetadataCommand.MarkLeaving;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.command.MetadataCommand.UnregisterBroker;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.BrokerRegistered;
import io.mlog.core.metadata.image.MetadataRecord.BrokerUnregistered;
import io.mlog.core.metadata.image.MetadataRecord.ClusterCreated;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides the founding of the cluster and the lives of its brokers. */
final class BrokerDecider {
    private BrokerDecider() {}

    static Decision found(MetadataImage image, CreateCluster command) {
        bounded("cluster id", command.clusterId());
        if (image.clusterId().equals(command.clusterId())) {
            return Decision.accept(List.of());
        }
        if (!image.clusterId().isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the cluster already has id %s and cannot be bootstrapped as %s"
                            .formatted(image.clusterId(), command.clusterId()));
        }
        return Decision.accept(List.of(new ClusterCreated(command.clusterId(), command.level())));
    }

    static Decision register(MetadataImage image, RegisterBroker command) {
        checkNames(command);
        if (image.clusterId().isEmpty()) {

            throw new MlogException(
                    ErrorCode.NOT_READY,
                    "node %s cannot register: the cluster has not been founded"
                            .formatted(command.nodeId()));
        }
        Optional<BrokerImage> known = image.broker(command.nodeId());
        known.ifPresent(earlier -> checkSuccessor(earlier, command));
        int id = known.map(BrokerImage::id).orElse(image.nextBrokerId());
        BrokerImage present =
                brokerOf(id, command).withLeaving(known.filter(BrokerImage::leaving).isPresent());
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new BrokerRegistered(present));
        if (known.isEmpty()) {
            records.addAll(DefaultsDecider.register(image, id));
            records.addAll(ReassignmentDecider.firstGrowth(image));
        }
        known.ifPresent(earlier -> FencingDecider.replaceBoot(image, earlier, present, records));
        return new Decision.Accepted(records, after -> new Outcome.BrokerId(id));
    }

    static Decision unregister(MetadataImage image, UnregisterBroker command) {
        BrokerImage broker = FencingDecider.registered(image, command.brokerId());
        if (!broker.fenced()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "broker %d (%s) is online with boot epoch %d: only a fenced broker can be unregistered"
                            .formatted(broker.id(), broker.nodeId(), broker.bootEpoch()));
        }
        List<TopicPartition> held = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.replicas().contains(broker.id())) {
                    held.add(new TopicPartition(topic.name(), partition.partition()));
                }
            }
        }
        if (!held.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "broker %d (%s) still has replicas of %s, including %s: reassign them to other brokers"
                            .formatted(
                                    broker.id(),
                                    broker.nodeId(),
                                    Plural.of(held.size(), "partition"),
                                    held.getFirst()));
        }
        List<MetadataRecord> records =
                new ArrayList<>(DefaultsDecider.unregister(image, broker.id()));
        records.addAll(KeptDecider.unregister(image, broker.id()));
        records.add(new BrokerUnregistered(broker.id()));
        records.addAll(DeletionProtection.keepRetention(image, records));
        return Decision.accept(records);
    }

    static Decision markLeaving(MetadataImage image, MarkLeaving command) {
        LevelDecider.require(image, MetadataLevel.BALANCING);
        BrokerImage broker = FencingDecider.registered(image, command.brokerId());
        return Decision.accept(
                broker.leaving() == command.leaving()
                        ? List.of()
                        : List.of(
                                new MetadataRecord.LeavingChange(broker.id(), command.leaving())));
    }

    private static void checkSuccessor(BrokerImage earlier, RegisterBroker command) {
        if (earlier.lost()) {
            if (earlier.directoryId().equals(command.directoryId())) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "the cluster was recovered without node %s: start that broker with an empty --data-dir"
                                .formatted(command.nodeId()));
            }
        } else if (command.bootEpoch() <= earlier.bootEpoch()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "node %s has boot epoch %d but is registered with %d: an older incarnation of a broker cannot register again"
                            .formatted(command.nodeId(), command.bootEpoch(), earlier.bootEpoch()));
        }
    }

    private static BrokerImage brokerOf(int id, RegisterBroker command) {
        return new BrokerImage(
                id,
                command.nodeId(),
                command.directoryId(),
                command.bootEpoch(),
                command.clientAddress(),
                command.rpcAddress(),
                command.raftAddress(),
                command.rack(),
                command.version(),
                command.gossipPort(),
                command.budgetBytes(),
                true,
                false,
                false,
                false);
    }

    private static void checkNames(RegisterBroker command) {
        bounded("node id", command.nodeId());
        bounded("directory id", command.directoryId());
        bounded("version", command.version());
        optionalBounded("rack", command.rack());
        bounded("RPC host", command.rpcAddress().host());
        bounded("Raft host", command.raftAddress().host());
        if (command.clientAddress() != null) {
            bounded("client host", command.clientAddress().host());
        }
    }

    private static void optionalBounded(String what, @Nullable String name) {
        if (name != null) {
            bounded(what, name);
        }
    }

    private static void bounded(String what, String name) {
        if (name.isEmpty() || name.length() > MetadataLimits.NAME_LENGTH) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the %s has %d characters; it must have 1 to %d"
                            .formatted(what, name.length(), MetadataLimits.NAME_LENGTH));
        }
    }
}
