package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.BeginShutdown;
import io.mlog.core.metadata.command.MetadataCommand.ChangePartitions;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.command.MetadataCommand.FenceBroker;
import io.mlog.core.metadata.command.MetadataCommand.IsrChange;
import io.mlog.core.metadata.command.MetadataCommand.LogReport;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.command.MetadataCommand.ReassignPartitions;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.command.MetadataCommand.UnfenceBroker;
import io.mlog.core.metadata.command.MetadataCommand.UnregisterBroker;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.BalanceProgress;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Commands about brokers and replicas that fit an image, most of them: with the epochs and boots it
 * has, and now and then with others.
 */
final class RandomClusterCommands {
    private static final int NODES = 5;

    private final Random random;

    RandomClusterCommands(Random random) {
        this.random = random;
    }

    MetadataCommand next(MetadataImage image) {
        return switch (random.nextInt(42)) {
            case 0, 1 -> registration(image);
            case 2, 3, 4, 5, 6, 7, 8 -> unfencing(image);
            case 9 -> fencing(image);
            case 10 -> shutdown(image);
            case 11 -> new UnregisterBroker(broker(image));
            case 12, 13 -> election(image);
            case 14, 15 -> reassignment(image);
            case 16, 17, 18, 19, 20, 21, 22 -> logReports(image);
            case 23 -> new RaiseLevel(random.nextInt(MetadataLevel.NEWEST + 1));
            case 24, 25 -> balancing(image);
            default -> isrChanges(image);
        };
    }

    private MetadataCommand balancing(MetadataImage image) {
        return switch (random.nextInt(8)) {
            case 0 -> new MetadataCommand.MarkLeaving(broker(image), random.nextInt(3) == 0);
            case 1 -> new MetadataCommand.UnpinPartitions(List.of(partition(image)));
            case 2 ->
                    random.nextBoolean()
                            ? new MetadataCommand.ResizePartitions(
                                    reassignment(image).reassignments())
                            : new MetadataCommand.SetReplicationFactor(
                                    reassignment(image).reassignments());
            case 3 ->
                    new MetadataCommand.SetBalanceProgress(
                            new BalanceProgress(
                                    random.nextBoolean(),
                                    random.nextBoolean(),
                                    random.nextBoolean(),
                                    List.of(broker(image))));
            default ->
                    new MetadataCommand.MovePartitions(
                            reassignment(image).reassignments().stream()
                                    .map(wish -> move(image, wish))
                                    .toList());
        };
    }

    private MetadataCommand.PartitionMove move(MetadataImage image, Reassignment wish) {
        return new MetadataCommand.PartitionMove(
                new TopicIdPartition(
                        image.topic(wish.partition().topic())
                                .map(TopicImage::id)
                                .orElse(TopicId.ZERO),
                        wish.partition().partition()),
                image.partition(wish.partition()).map(PartitionImage::partitionEpoch).orElse(0)
                        + (rarely() ? 1 : 0),
                wish.replicas(),
                List.of(BalanceGoal.values()).get(random.nextInt(BalanceGoal.values().length)));
    }

    private BeginShutdown shutdown(MetadataImage image) {
        int broker = broker(image);
        return new BeginShutdown(broker, bootOf(broker, image));
    }

    RegisterBroker registration(MetadataImage image) {
        String node = "node-" + random.nextInt(NODES);
        String directory = node + "-" + (random.nextInt(4) == 0 ? random.nextInt(3) : 0);
        long boot = image.broker(node).map(BrokerImage::bootEpoch).orElse(0L);
        return new RegisterBroker(
                node,
                directory,
                boot + (rarely() ? 0 : 1 + random.nextInt(3)),
                random.nextBoolean() ? null : new HostPort("client-Ω", random.nextInt(65536)),
                new HostPort("::1", random.nextInt(65536)),
                new HostPort("raft", random.nextInt(65536)),
                random.nextBoolean() ? null : "rack-" + random.nextInt(3),
                random.nextInt(5) == 0 ? "0.1.0-SNAPSHOT" : MetadataLevel.told("0.2.0", ""));
    }

    private UnfenceBroker unfencing(MetadataImage image) {
        int broker = broker(image, BrokerImage::fenced);
        List<TopicIdPartition> suspects = new ArrayList<>();
        if (random.nextInt(3) == 0) {
            image.topicsInOrder().stream()
                    .flatMap(topic ->
                            topic.partitions().stream()
                                    .filter(p -> random.nextInt(3) == 0)
                                    .map(p -> new TopicIdPartition(topic.id(), p.partition())))
                    .forEach(suspects::add);
        }
        if (rarely()) {
            suspects.add(new TopicIdPartition(new TopicId(3, random.nextLong()), 1));
        }
        return new UnfenceBroker(broker, bootOf(broker, image), suspects);
    }

    private FenceBroker fencing(MetadataImage image) {
        int broker = broker(image);
        return new FenceBroker(broker, bootOf(broker, image));
    }

    private ElectLeaders election(MetadataImage image) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            partitions.add(partition(image));
        }
        Election election =
                switch (random.nextInt(4)) {
                    case 0 -> Election.UNCLEAN;
                    case 1 -> Election.LONGEST_LOG;
                    default -> Election.PREFERRED;
                };
        return new ElectLeaders(election, partitions, rarely() ? 0 : 1 + random.nextInt(3));
    }

    /** What a broker would tell of partitions that nobody leads, and a few others. */
    private ReportLogs logReports(MetadataImage image) {
        int broker = broker(image, known -> !known.fenced());
        List<LogReport> reports = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.hasLeader() || rarely()) {
                    TopicIdPartition id = new TopicIdPartition(topic.id(), partition.partition());
                    int epoch = partition.leaderEpoch() - (rarely() ? 1 : 0);
                    reports.add(
                            random.nextInt(6) == 0
                                    ? LogReport.unusable(id, epoch)
                                    : new LogReport(
                                            id, epoch, random.nextInt(3), 0, random.nextInt(9), 0));
                }
            }
        }
        return new ReportLogs(broker, bootOf(broker, image), reports);
    }

    private ReassignPartitions reassignment(MetadataImage image) {
        List<Reassignment> wishes = new ArrayList<>();
        for (int i = rarely() ? 0 : 1 + random.nextInt(2); i > 0; i--) {
            List<Integer> brokers = new ArrayList<>(image.brokers().keySet());
            Collections.sort(brokers);
            Collections.shuffle(brokers, random);
            if (rarely()) {
                brokers.addFirst(99);
            }
            int count = Math.min(brokers.size(), random.nextInt(4));
            wishes.add(new Reassignment(partition(image), brokers.subList(0, count)));
        }
        return new ReassignPartitions(wishes);
    }

    /** What a leader would ask for, of some of the partitions it leads. */
    private ChangePartitions isrChanges(MetadataImage image) {
        int leader = broker(image, broker -> !broker.fenced());
        List<IsrChange> changes = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if ((partition.leader() == leader && random.nextInt(3) > 0) || rarely()) {
                    changes.add(isrChange(image, topic.id(), partition));
                }
            }
        }
        if (rarely()) {
            changes.add(
                    new IsrChange(
                            new TopicIdPartition(new TopicId(3, 3), 0),
                            new IsrProposal(0, 0, List.of())));
        }
        return new ChangePartitions(leader, bootOf(leader, image), changes);
    }

    private IsrChange isrChange(MetadataImage image, TopicId topic, PartitionImage partition) {
        List<IsrMember> isr = new ArrayList<>();
        for (int replica : partition.replicas()) {
            BrokerImage broker = image.brokers().get(replica);
            boolean alive = broker != null && broker.active();
            boolean wished = alive ? random.nextInt(4) > 0 : rarely();
            if (replica == partition.leader() || wished) {
                isr.add(new IsrMember(replica, bootOf(replica, image)));
            }
        }
        if (rarely()) {
            isr.add(new IsrMember(broker(image), 1));
        }
        Collections.shuffle(isr, random);
        return new IsrChange(
                new TopicIdPartition(topic, partition.partition()),
                new IsrProposal(
                        partition.leaderEpoch() + (rarely() ? random.nextInt(3) - 1 : 0),
                        partition.partitionEpoch() + (rarely() ? random.nextInt(3) - 1 : 0),
                        isr));
    }

    private TopicPartition partition(MetadataImage image) {
        List<TopicImage> topics = image.topicsInOrder();
        if (topics.isEmpty() || rarely()) {
            return new TopicPartition("nope", 0);
        }
        TopicImage topic = topics.get(random.nextInt(topics.size()));
        return new TopicPartition(
                topic.name(), random.nextInt(topic.partitions().size() + (rarely() ? 1 : 0)));
    }

    private int broker(MetadataImage image) {
        return broker(image, any -> true);
    }

    private int broker(MetadataImage image, Predicate<BrokerImage> wanted) {
        List<Integer> brokers =
                image.brokers().values().stream()
                        .filter(wanted)
                        .map(BrokerImage::id)
                        .sorted()
                        .toList();
        return brokers.isEmpty() || rarely()
                ? random.nextInt(9)
                : brokers.get(random.nextInt(brokers.size()));
    }

    private long bootOf(int broker, MetadataImage image) {
        BrokerImage known = image.brokers().get(broker);
        return known == null || rarely() ? random.nextInt(20) : known.bootEpoch();
    }

    private boolean rarely() {
        return random.nextInt(20) == 0;
    }
}
