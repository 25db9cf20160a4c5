package io.mlog.transactions;

import io.mlog.core.access.AccessImage;
import io.mlog.core.clock.DeletionClock;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.PartitionView;
import io.mlog.core.transaction.TransactionLimits;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionContext;
import io.mlog.partitions.PartitionSettings;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.SerialTasks;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Broker 1, which leads the one partition of {@code __transaction_state} and {@link #HERE}, on a
 * disk in memory. Time passes, the disk flushes, and broker 2 answers for the partitions of {@code
 * there} when a test says so.
 */
final class CoordinatingBroker implements TransactionPeers, AutoCloseable {
    static final TopicPartition HERE = new TopicPartition("here", 0);
    static final TopicPartition STATE = new TopicPartition(InternalTopics.TRANSACTION_STATE, 0);

    record Sent(MarkerCommand marker, CompletableFuture<Void> answer) {}

    record Submitted(MetadataCommand command, CompletableFuture<CommandResult> result) {}

    final List<Sent> sent = new ArrayList<>();
    final List<Submitted> submitted = new ArrayList<>();
    final CoordinatorContext context;
    final TransactionCoordinator coordinator;
    final MemoryBudget memory = new MemoryBudget(1 << 30);
    long clockAheadMs;
    int handOffs;
    boolean flushes = true;

    private final ManualTimer time = new ManualTimer();
    private final HostedPartitions hosted = new HostedPartitions();
    private final Map<String, TopicImage> topics = new HashMap<>();
    private final List<MetadataRecord> changes = new ArrayList<>();
    private final DataDirectory directory;
    private long nextProducerId;
    private int partitionEpoch;

    CoordinatingBroker() throws IOException {
        directory =
                DataDirectory.open(
                        new MemoryFileStore(time::millis),
                        Path.of("/data"),
                        0,
                        Clock.systemUTC(),
                        new Random(1));
        MarkerWriter markers =
                new MarkerWriter(
                        hosted,
                        marker -> {
                            throw new AssertionError("there are no groups");
                        });
        SerialTasks owner =
                new SerialTasks(task -> {
                    handOffs++;
                    time.after(0, task);
                });
        context =
                new CoordinatorContext(
                        1,
                        TransactionLimits.DEFAULTS,
                        memory,
                        owner,
                        owner.timer(time),
                        () -> time.instant().plusMillis(clockAheadMs),
                        DeletionClock.UNCHECKED,
                        () ->
                                CompletableFuture.completedFuture(
                                        new ProducerIdentity(nextProducerId++, (short) 0)),
                        command -> {
                            submitted.add(new Submitted(command, new CompletableFuture<>()));
                            return submitted.getLast().result();
                        },
                        markers,
                        this);
        coordinator = new TransactionCoordinator(context, hosted);
        host(STATE);
        host(HERE);
        topic("there", 50, 2);
        publish();
    }

    static TopicPartition there(int index) {
        return new TopicPartition("there", index);
    }

    private TopicId topic(String name, int partitions, int leader) {
        TopicId id = new TopicId(1, topics.size());
        topics.put(
                name,
                new TopicImage(
                        name,
                        id,
                        IntStream.range(0, partitions)
                                .mapToObj(index ->
                                        new PartitionImage(
                                                index,
                                                List.of(leader),
                                                List.of(leader),
                                                leader,
                                                0,
                                                0))
                                .toList(),
                        Map.of()));
        return id;
    }

    private void host(TopicPartition name) throws IOException {
        TopicId id = topic(name.topic(), 1, 1);
        ProducerStates producers = new ProducerStates(100, 86_400_000);
        PartitionContext shared =
                new PartitionContext(
                        new IsrMember(1, 10),
                        target -> {},
                        time,
                        time,
                        new IsrLimits(100, 3000),
                        (proposed, topicId, proposal) -> {},
                        followed -> {},
                        new CoordinatorQuestions(context, coordinator));
        hosted.add(
                new Partition(
                        name,
                        id,
                        directory.createLog(
                                name,
                                id,
                                LogConfig.DEFAULT,
                                new ReplayedProducers(producers, time)),
                        producers,
                        new PartitionSettings(TestSettings.of(Durability.GROUP)),
                        0,
                        shared));
        lead(name, 0, 1);
    }

    /** With a {@code minIsr} of 2 nothing can be appended. */
    void lead(TopicPartition name, int leaderEpoch, int minIsr) {
        partition(name)
                .apply(
                        new PartitionView(
                                1,
                                leaderEpoch,
                                ++partitionEpoch,
                                List.of(1, 2),
                                List.of(1),
                                minIsr,
                                Map.of(1, 10L)));
    }

    /** This broker coordinates in a later leader epoch. */
    void elect(int leaderEpoch) {
        lead(STATE, leaderEpoch, 1);
        PartitionImage led = new PartitionImage(0, List.of(1), List.of(1), 1, leaderEpoch, 0);
        topics.put(
                STATE.topic(),
                new TopicImage(STATE.topic(), partition(STATE).topicId(), List.of(led), Map.of()));
        publish();
    }

    void delete(String topic) {
        topics.remove(topic);
        publish();
    }

    /** Changes the metadata that the coordinator sees, but not the hosted partitions. */
    void change(MetadataRecord... records) {
        changes.addAll(List.of(records));
        publish();
    }

    void publish() {
        MetadataImage initial =
                new MetadataImage(
                        1,
                        1,
                        MetadataLevel.NEWEST,
                        "c",
                        topics,
                        topics.values().stream()
                                .collect(Collectors.toMap(TopicImage::id, TopicImage::name)),
                        Map.of(1, broker(1), 2, broker(2)),
                        3,
                        0,
                        Map.of(),
                        AccessImage.EMPTY);
        coordinator.acted(ImageReplay.replay(initial, changes));
        pass(0);
    }

    private static BrokerImage broker(int id) {
        HostPort address = new HostPort("127.0.0.1", id);
        return new BrokerImage(
                id, "node-" + id, "dir", 10, null, address, address, null, "1", false, false);
    }

    Partition partition(TopicPartition name) {
        return Objects.requireNonNull(hosted.find(name));
    }

    /** Lets time pass, and all happen that follows at once. */
    void pass(long ms) {
        time.pass(ms);
        for (int turn = 0; turn < 100; turn++) {
            if (flushes) {
                hosted.all().forEach(each -> each.maintenance().flush());
            }
            time.pass(0);
        }
    }

    /** The call, after all that needs no time. */
    <T> CompletableFuture<T> settled(CompletableFuture<T> call) {
        pass(0);
        return call;
    }

    @Override
    public CompletableFuture<Void> enlist(BrokerImage other, Enlistment enlistment) {
        throw new AssertionError("this broker coordinates all");
    }

    @Override
    public CompletableFuture<Void> write(BrokerImage leader, MarkerCommand marker) {
        sent.add(new Sent(marker, new CompletableFuture<>()));
        return sent.getLast().answer;
    }

    @Override
    public void close() {
        directory.close();
    }
}
