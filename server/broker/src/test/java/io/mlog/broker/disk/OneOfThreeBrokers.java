package io.mlog.broker.disk;

import io.mlog.broker.topics.InMemoryMetadataLog;
import io.mlog.broker.topics.LogReports;
import io.mlog.broker.topics.Reconciler;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionContext;
import io.mlog.partitions.ProducerBudget;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.WakeUps;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Broker 1 of three, with real logs on a disk in memory, for tests of what it makes of the
 * metadata.
 */
public abstract class OneOfThreeBrokers {
    protected static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    protected static final TopicId ORDERS_ID = new TopicId(7, 8);

    protected final ManualTimer time = new ManualTimer();
    final List<TopicPartition> fetchable = new CopyOnWriteArrayList<>();

    /** The size of {@link #fetchable} at each moment when a fetcher would have been woken. */
    final List<Integer> fetchableAtWakeUp = new CopyOnWriteArrayList<>();

    final List<MetadataImage> acted = new CopyOnWriteArrayList<>();
    final List<MetadataImage> images = new ArrayList<>();
    protected final InMemoryMetadataLog metadata = new InMemoryMetadataLog(images::add);
    final List<IsrProposal> proposed = new ArrayList<>();

    /** Each runs once, after the reconciler's next step. */
    final Queue<Runnable> betweenSteps = new ArrayDeque<>();

    protected MemoryFileStore disk = new MemoryFileStore(time::millis);
    int metadataVersion = MetadataLevel.NEWEST;
    String brokerVersion = "1";
    protected DataDirectory directory;
    Map<String, String> topicDefaults = Map.of();
    protected HostedPartitions hosted = new HostedPartitions();
    Reconciler reconciler;

    @BeforeEach
    void start() throws IOException {
        submit(new MetadataCommand.CreateCluster("cluster", metadataVersion));
        for (int id = 1; id <= 3; id++) {
            register(id, 10L * id);
            unfence(id, 10L * id, List.of());
        }
        open(10);
    }

    @AfterEach
    void stop() {
        reconciler.close();
        directory.close();
    }

    protected final void open(long boot) throws IOException {
        directory =
                DataDirectory.open(
                        disk,
                        Path.of("/data"),
                        0,
                        Clock.fixed(time.instant(), ZoneOffset.UTC),
                        new Random(1));
        hosted = new HostedPartitions();
        PartitionContext context =
                new PartitionContext(
                        new IsrMember(1, boot),
                        target -> {},
                        time,
                        time,
                        new IsrLimits(100, 3000),
                        (name, topicId, proposal) -> {},
                        followed -> {
                            fetchable.add(followed.name());
                            WakeUps.fetch(() -> fetchableAtWakeUp.add(fetchable.size()));
                        },
                        (question, epoch) -> new CompletableFuture<>());
        reconciler =
                new Reconciler(
                        new IsrMember(1, boot),
                        hosted,
                        new DiskPartitionStore(
                                directory,
                                new DiskPartitionStore.Tuning(
                                        new ProducerBudget(
                                                new MemoryBudget(1 << 30),
                                                metadata::image,
                                                86_400_000),
                                        () -> topicDefaults),
                                context,
                                Runnable::run,
                                (done, total, log) -> {}),
                        new LogReports(new IsrMember(1, boot), metadata, time),
                        image -> {
                            acted.add(image);
                            Optional.ofNullable(betweenSteps.poll()).ifPresent(Runnable::run);
                        },
                        Runnable::run,
                        bug -> {
                            throw new AssertionError(bug);
                        });
        reconciler.published(metadata.image());
    }

    protected void restart(Crash crash, long boot) throws IOException {
        reconciler.close();
        disk = disk.crash(crash, new Random(1));
        open(boot);
    }

    protected void submit(MetadataCommand command) {
        CommandResult result = metadata.submit(command).join();
        if (result instanceof CommandResult.Refused refused) {
            throw new AssertionError(refused.message());
        }
    }

    void register(int id, long boot) {
        submit(
                new MetadataCommand.RegisterBroker(
                        "node-" + id,
                        "dir-" + id,
                        boot,
                        null,
                        new HostPort("127.0.0.1", 9090 + id),
                        new HostPort("127.0.0.1", 9190 + id),
                        null,
                        brokerVersion));
    }

    void unfence(int id, long boot, List<TopicIdPartition> suspects) {
        submit(new MetadataCommand.UnfenceBroker(id, boot, suspects));
    }

    /** Makes deletions final. */
    void keepNothing() {
        submit(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS,
                        false,
                        List.of(new ConfigEdit.Put(KeptImage.WINDOW, "0"))));
    }

    protected void create(String name, TopicId id, List<List<Integer>> assignments) {
        submit(new MetadataCommand.CreateTopic(name, id, -1, -1, assignments, Map.of()));
        act();
    }

    /** Waits until the newest image is acted on. */
    protected void act() {
        MetadataImage image = metadata.image();
        reconciler.published(image);
        reconciler.actedOn(image.appliedIndex()).join();
    }

    protected Partition hosted(TopicPartition name) {
        return Objects.requireNonNull(hosted.find(name), name + " is not hosted");
    }

    protected void append(int epoch) {
        RecordBatchBuilder builder = new RecordBatchBuilder(100, 1000);
        builder.reset(Codec.NONE);
        builder.appendValue(1, new byte[] {1}, 0, 1);
        ByteBuffer batch = builder.build();
        hosted(ORDERS)
                .log()
                .append(
                        ByteBuffer.allocateDirect(batch.remaining()).put(batch).flip(),
                        epoch,
                        time.millis());
    }

    PartitionImage decided() {
        return metadata.image().partition(ORDERS).orElseThrow();
    }
}
