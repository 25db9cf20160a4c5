package io.mlog.core.metadata;

import io.mlog.core.metadata.command.CommandResult.Outcome;
import io.mlog.core.metadata.command.MetadataCommand.BeginShutdown;
import io.mlog.core.metadata.command.MetadataCommand.FenceBroker;
import io.mlog.core.metadata.command.MetadataCommand.UnfenceBroker;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.BrokerStateChange;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Decides what happens to partitions when a broker starts, dies or is about to stop. */
final class FencingDecider {
    private FencingDecider() {}

    static Decision fence(MetadataImage image, FenceBroker command) {
        BrokerImage broker = registered(image, command.brokerId(), command.bootEpoch());
        if (broker.fenced()) {
            return Decision.accept(List.of());
        }
        BrokerImage fenced = broker.in(true, broker.shuttingDown());
        List<MetadataRecord> records = new ArrayList<>();
        records.add(stateOf(fenced));
        LiveBrokers live = new LiveBrokers(image, fenced);
        for (PartitionDraft draft : inSyncOf(image, broker.id())) {
            draft.leaveIsr(broker.id());
            draft.elect(live);
            draft.addRecords(records);
        }
        return Decision.accept(records);
    }

    static Decision unfence(MetadataImage image, UnfenceBroker command) {
        BrokerImage broker = registered(image, command.brokerId(), command.bootEpoch());
        if (broker.shuttingDown()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "broker %d (%s) is shutting down (boot epoch %d) and cannot lead partitions until it restarts"
                            .formatted(broker.id(), broker.nodeId(), broker.bootEpoch()));
        }
        BrokerImage unfenced = broker.in(false, false);
        List<MetadataRecord> records = new ArrayList<>();
        if (broker.fenced()) {
            records.add(stateOf(unfenced));
        }
        LiveBrokers live = new LiveBrokers(image, unfenced);
        Set<TopicIdPartition> suspects = new HashSet<>(command.suspects());
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.replicas().contains(broker.id())) {
                    welcome(image, topic, partition, broker.id(), suspects, live)
                            .addRecords(records);
                }
            }
        }
        return Decision.accept(records);
    }

    private static PartitionDraft welcome(
            MetadataImage image,
            TopicImage topic,
            PartitionImage partition,
            int broker,
            Set<TopicIdPartition> suspects,
            LiveBrokers live) {
        PartitionDraft draft = new PartitionDraft(image, topic, partition);
        if (suspects.contains(new TopicIdPartition(topic.id(), partition.partition()))) {
            draft.leaveIsr(broker);
            draft.elect(live);
        } else if (!partition.hasLeader()) {
            draft.elect(live);
        }
        return draft;
    }

    static Decision beginShutdown(MetadataImage image, BeginShutdown command) {
        BrokerImage broker = registered(image, command.brokerId(), command.bootEpoch());
        BrokerImage leaving = broker.in(broker.fenced(), true);
        List<MetadataRecord> records = new ArrayList<>();
        if (!broker.shuttingDown()) {
            records.add(stateOf(leaving));
        }
        LiveBrokers live = new LiveBrokers(image, leaving);
        int left = 0;
        for (PartitionDraft draft : inSyncOf(image, broker.id())) {
            draft.leaveIsr(broker.id());
            draft.elect(live);
            draft.addRecords(records);
            left += draft.leader() == broker.id() ? 1 : 0;
        }
        int leaderships = left;
        return new Decision.Accepted(records, after -> new Outcome.LeadershipsLeft(leaderships));
    }

    /**
     * Handles the restart of a node: its earlier boot is gone, and replicas that were in sync on
     * another disk are not on this one.
     */
    static void replaceBoot(
            MetadataImage image,
            BrokerImage earlier,
            BrokerImage present,
            List<MetadataRecord> records) {
        LiveBrokers live = new LiveBrokers(image, present);
        for (PartitionDraft draft : drafts(image, partition -> partition.countsOn(earlier.id()))) {
            draft.restarted(earlier.id(), earlier.acceptedDirectory(), present.directoryId());
            draft.elect(live);
            draft.addRecords(records);
        }
    }

    /** The broker, if its present boot is the one that sent the command. */
    static BrokerImage registered(MetadataImage image, int brokerId, long bootEpoch) {
        BrokerImage broker = registered(image, brokerId);
        if (broker.bootEpoch() != bootEpoch) {
            throw new MlogException(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "broker %d (%s) is registered with boot epoch %d, not with %d"
                            .formatted(brokerId, broker.nodeId(), broker.bootEpoch(), bootEpoch));
        }
        return broker;
    }

    /** The broker, or BROKER_ID_NOT_REGISTERED. */
    static BrokerImage registered(MetadataImage image, int brokerId) {
        BrokerImage broker = image.brokers().get(brokerId);
        if (broker == null) {
            throw new MlogException(
                    ErrorCode.BROKER_ID_NOT_REGISTERED,
                    "broker %d does not exist; the registered brokers are %s"
                            .formatted(
                                    brokerId, image.brokers().keySet().stream().sorted().toList()));
        }
        return broker;
    }

    private static List<PartitionDraft> inSyncOf(MetadataImage image, int broker) {
        return drafts(image, partition -> partition.isr().contains(broker));
    }

    private static List<PartitionDraft> drafts(
            MetadataImage image, Predicate<PartitionImage> wanted) {
        List<PartitionDraft> drafts = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (wanted.test(partition)) {
                    drafts.add(new PartitionDraft(image, topic, partition));
                }
            }
        }
        return drafts;
    }

    private static BrokerStateChange stateOf(BrokerImage broker) {
        return new BrokerStateChange(broker.id(), broker.fenced(), broker.shuttingDown());
    }
}
