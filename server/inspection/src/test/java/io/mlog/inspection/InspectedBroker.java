package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.producer.SavedProducer;
import io.mlog.fixtures.FakeBalance;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.Unused;
import io.mlog.model.HostPort;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.Services;
import io.mlog.services.keys.KeyService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.topics.KeptData;
import io.mlog.services.topics.KeptFiles;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Broker 1 of three, with {@link Inspections} over logs in memory. */
final class InspectedBroker extends FakeBroker implements RecordService, AutoCloseable {
    static final long NOW_MS = 1_000_000;
    static final List<Integer> ALL = List.of(1, 2, 3);
    static final String VERSION = MetadataLevel.told("0.2.0", "test");

    final FakeTopics topics = new FakeTopics();
    final FakeKeys keys = new FakeKeys();
    final Set<String> offlineNodes = new HashSet<>();

    /** The topics whose files this broker would drop. */
    final Set<TopicId> withoutSpace = new HashSet<>();

    final Inspections inspections;
    Optional<String> controller = Optional.of("n1");

    /** Each fetch waits for this future. */
    CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

    private final Map<TopicPartition, MemoryLog> logs = new HashMap<>();
    final MemoryBudget memory = new MemoryBudget(256 << 20);

    InspectedBroker() {
        this(Unused.services().schemas());
    }

    InspectedBroker(SchemaService schemas) {
        super(1, "n1");
        ALL.forEach(id -> register(id, "host-" + id, VERSION, false));
        Services unused = Unused.services();
        Services services =
                new Services(
                        this,
                        unused.replicas(),
                        topics,
                        unused.placement(),
                        new FakeBalance(),
                        unused.groups(),
                        unused.remoteOffsets(),
                        unused.transactions(),
                        this,
                        unused.configs(),
                        unused.security(),
                        schemas,
                        unused.history(),
                        unused.restore(),
                        unused.shares(),
                        unused.workers(),
                        new FullDisk());
        inspections =
                new Inspections(
                        services, InstantSource.fixed(Instant.ofEpochMilli(NOW_MS)), memory);
    }

    void register(int id, String advertisedHost, String version, boolean fenced) {
        HostPort own = new HostPort("host-" + id, 9094);
        topics.register(
                new BrokerImage(
                        id,
                        "n" + id,
                        "dir",
                        1,
                        new HostPort(advertisedHost, 9094),
                        own,
                        own,
                        null,
                        version,
                        fenced,
                        false));
    }

    /** Adds a healthy partition that this broker leads. */
    MemoryLog addPartition(String topic) {
        return addPartition(topic, 1, ALL, ALL);
    }

    /** Adds a partition to the topic, which needs two in-sync replicas. */
    MemoryLog addPartition(String topic, int leader, List<Integer> replicas, List<Integer> isr) {
        TopicImage before = topics.metadata().topic(topic).orElseGet(() -> topics.add(topic, 0));
        List<PartitionImage> partitions = new ArrayList<>(before.partitions());
        TopicPartition name = new TopicPartition(topic, partitions.size());
        partitions.add(new PartitionImage(name.partition(), replicas, isr, leader, 0, 0));
        topics.byName.put(
                topic,
                new TopicImage(topic, before.id(), partitions, Map.of("min.insync.replicas", "2")));
        return log(name);
    }

    private final class FullDisk implements KeptData {
        @Override
        public KeptFiles local() {
            return (KeptFiles)
                    Proxy.newProxyInstance(
                            KeptFiles.class.getClassLoader(),
                            new Class<?>[] {KeptFiles.class},
                            (_, method, _) -> {
                                assertThat(method.getName()).isEqualTo("wouldDrop");
                                return CompletableFuture.completedFuture(withoutSpace);
                            });
        }

        @Override
        public CompletableFuture<KeptHoldings> survey(KeptTopic entry) {
            throw new UnsupportedOperationException();
        }
    }

    private MemoryLog log(TopicPartition partition) {
        return logs.computeIfAbsent(partition, MemoryLog::new);
    }

    @Override
    public List<ConfigEntry> topicConfigs(TopicImage topic) {
        return List.of(
                new ConfigEntry(
                        "retention.ms",
                        "1000",
                        ConfigEntry.Source.DEFAULT,
                        false,
                        ConfigEntry.Type.LONG,
                        ""));
    }

    @Override
    public void close() {
        assertThat(logs.values()).allSatisfy(log -> assertThat(log.unreleasedSlices).hasValue(0));
        assertThat(MemoryKind.values()).allMatch(kind -> memory.usedBytes(kind) == 0);
    }

    @Override
    public boolean isThere(String nodeId) {
        return !offlineNodes.contains(nodeId);
    }

    @Override
    public Optional<String> raftLeaderNodeId() {
        return controller;
    }

    @Override
    public List<String> raftVoters() {
        return List.of("n1", "n2", "n3");
    }

    @Override
    public KeyService keys() {
        return keys;
    }

    @Override
    public WaitingFetch fetch(FetchCommand command, Consumer<List<PartitionFetched>> done) {
        PartitionFetch wanted = command.partitions().getFirst();
        PartitionFetched found =
                log(wanted.partition())
                        .read(wanted.offset(), wanted.maxBytes(), command.isolation());
        disk.thenRun(() -> done.accept(List.of(found)));
        return WaitingFetch.NOT_WAITING;
    }

    @Override
    public CompletableFuture<OffsetFound> findOffset(
            TopicPartition partition, OffsetWanted wanted) {
        return CompletableFuture.completedFuture(log(partition).find(wanted));
    }

    @Override
    public Optional<PartitionStatus> status(TopicPartition partition) {
        return Optional.of(log(partition).status());
    }

    @Override
    public void produce(ProduceCommand command, Consumer<List<PartitionProduced>> done) {
        throw new UnsupportedOperationException();
    }

    @Override
    public OffsetAndEpoch endOfEpoch(
            TopicPartition partition, int currentLeaderEpoch, int leaderEpoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<SavedProducer> producers(TopicPartition partition, int most) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> deleteRecords(
            TopicPartition partition, long beforeOffset, long timeoutMs) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Integer> readerOf(TopicPartition partition, long offset, IntPredicate wanted) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<Integer, Long> lags() {
        throw new UnsupportedOperationException();
    }
}
