package io.mlog.broker;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.PartitionView;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.MemorySlice;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.LocalRecords;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionContext;
import io.mlog.partitions.PartitionSettings;
import io.mlog.partitions.RemoteTier;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.transactions.MarkerCommand;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic of real partitions on a disk in memory. Each batch has one record. Time passes and
 * downloads end when a test says so.
 */
final class FetchedTopic implements AutoCloseable {
    static final String NAME = "orders";

    final ManualTimer timer = new ManualTimer();
    final HostedPartitions hosted = new HostedPartitions();
    final MemoryBudget memory = MemoryBudget.ofWholeHeap();
    final LocalRecords records = new LocalRecords(hosted, timer, Runnable::run, timer, memory);
    final TopicId id;
    MetadataImage image;

    /** The partitions whose log start offset was looked up, as every read does. */
    final Set<Integer> visited = ConcurrentHashMap.newKeySet();

    private final MetadataImage withTopic;
    private final Map<Integer, RemoteLog> remote = new HashMap<>();
    private final Map<Integer, Runnable> downloads = new HashMap<>();
    private final Set<Integer> cached = new HashSet<>();
    private final Map<Integer, Long> transactions = new HashMap<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final DataDirectory directory;
    private final PartitionContext context;
    private long producers;
    private int epoch;

    FetchedTopic(int size) throws IOException {
        FakeTopics topics = new FakeTopics(1, List.of());
        id = topics.add(NAME, size).id();
        withTopic = topics.metadata();
        image = withTopic;
        directory =
                DataDirectory.open(
                        new MemoryFileStore(timer::millis),
                        Path.of("/data"),
                        0,
                        Clock.systemUTC(),
                        new Random(1));
        context =
                new PartitionContext(
                        new IsrMember(1, 10),
                        _ -> {},
                        timer,
                        timer,
                        new IsrLimits(100, 3000),
                        (_, _, _) -> {},
                        _ -> {},
                        (_, _) -> CompletableFuture.allOf(),
                        tier());
        for (int i = 0; i < size; i++) {
            ProducerStates states = new ProducerStates(1000, Long.MAX_VALUE / 2);
            partitions.add(
                    host(
                            i,
                            directory.createLog(
                                    name(i),
                                    id,
                                    LogConfig.DEFAULT,
                                    new ReplayedProducers(states, timer)),
                            states));
            lead(i);
        }
    }

    private Partition host(int index, PartitionLog log, ProducerStates states) {
        var settings = TestSettings.of(Map.of("flush", "os", "retention.bytes", "1"));
        Partition partition =
                new Partition(
                        name(index), id, log, states, new PartitionSettings(settings), 0, context);
        hosted.add(partition);
        return partition;
    }

    private RemoteTier tier() {
        return (RemoteTier)
                Proxy.newProxyInstance(
                        RemoteTier.class.getClassLoader(),
                        new Class<?>[] {RemoteTier.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "log" -> remoteLog((int) arguments[1]);
                                    case "read" ->
                                            read(
                                                    (RemoteTier.Range) arguments[0],
                                                    (Runnable) arguments[1]);
                                    default -> method.invoke(RemoteTier.NONE, arguments);
                                });
    }

    private RemoteLog remoteLog(int index) {
        visited.add(index);
        return remote.getOrDefault(index, RemoteLog.NONE);
    }

    private RemoteTier.Read read(RemoteTier.Range range, Runnable wake) {
        if (cached.contains(range.partition().partition())) {
            return new RemoteTier.Read.Ready(new MemorySlice(new byte[70]), List.of());
        }
        downloads.put(range.partition().partition(), wake);
        return new RemoteTier.Read.Pending();
    }

    private static TopicPartition name(int index) {
        return new TopicPartition(NAME, index);
    }

    void produce(int index) {
        produce(index, new RecordBatchBuilder(128, 1024), null);
    }

    private void produce(
            int index,
            RecordBatchBuilder batch,
            ProduceCommand.@Nullable InTransaction transaction) {
        batch.append(timer.millis(), null, null, List.of());
        var batches = new ProduceCommand.PartitionBatches(name(index), batch.build(), 1);
        records.produce(
                new ProduceCommand(Acks.LEADER, 5000, List.of(batches), transaction), _ -> {});
    }

    /** Begins a transaction, or ends the open one. */
    void transact(int index, boolean commit) {
        if (!leads(index)) {
            return;
        }
        Long open = transactions.remove(index);
        if (open == null) {
            transactions.put(index, ++producers);
            RecordBatchBuilder batch = new RecordBatchBuilder(128, 1024);
            batch.producer(producers, (short) 0, 0);
            batch.transactional();
            produce(index, batch, new ProduceCommand.InTransaction("tx", false));
        } else {
            var marker =
                    new MarkerCommand(
                            name(index),
                            open,
                            (short) 0,
                            commit,
                            0,
                            false,
                            MarkerCommand.NO_SERIAL);
            var _ = partitions.get(index).writer().mark(marker, 5000);
        }
    }

    boolean leads(int index) {
        return partitions.get(index).leading().isPresent();
    }

    /** Leads in a new epoch, and first hosts the replica again if it was removed. */
    void lead(int index) {
        if (hosted.find(name(index)) == null) {
            transactions.remove(index);
            partitions.set(
                    index,
                    host(
                            index,
                            partitions.get(index).log(),
                            new ProducerStates(1000, Long.MAX_VALUE / 2)));
        }
        apply(index, 1, ++epoch, List.of(1));
    }

    /** Follows broker 2. The leader epoch stays the same if the last change was such a call too. */
    void follow(int index, boolean inSync) {
        apply(index, 2, leads(index) ? ++epoch : epoch, inSync ? List.of(1, 2) : List.of(2));
    }

    private void apply(int index, int leader, int leaderEpoch, List<Integer> isr) {
        partitions
                .get(index)
                .apply(
                        new PartitionView(
                                leader,
                                leaderEpoch,
                                leaderEpoch,
                                List.of(1, 2),
                                isr,
                                1,
                                Map.of(1, 10L, 2, 20L)));
    }

    void remove(int index) {
        hosted.remove(partitions.get(index));
    }

    /** Changes only the metadata, as before the reconciler has acted. */
    void deleted(boolean deleted) {
        image = deleted ? MetadataImage.EMPTY : withTopic;
    }

    void deleteRecords(int index) {
        if (leads(index)) {
            var _ = partitions.get(index).writer().deleteBefore(-1, 5000);
        }
    }

    void applyRetention(int index) {
        if (!remote.containsKey(index)) {
            partitions.get(index).log().roll();
            partitions.get(index).log().flush();
            partitions.get(index).maintenance().clean();
        }
    }

    /** Gives an empty partition records that are only in the remote store. */
    void upload(int index, int count) {
        for (int i = 0; i < count; i++) {
            produce(index);
        }
        deleteRecords(index);
        remote.put(
                index,
                new RemoteLog(
                        0,
                        count,
                        -1,
                        1,
                        0,
                        0,
                        new RemoteLog.Version(1, 0, 0),
                        RemoteLog.Oldest.NONE));
    }

    void deleteRemoteBefore(int index, long offset) {
        remote.put(index, remoteLog(index).startingAt(offset));
    }

    /** Ends the partition's download, or else evicts its records from the cache. */
    void downloadOrEvict(int index) {
        Runnable wake = downloads.remove(index);
        if (wake == null) {
            cached.remove(index);
        } else {
            cached.add(index);
            wake.run();
        }
    }

    @Override
    public void close() {
        directory.close();
    }
}
