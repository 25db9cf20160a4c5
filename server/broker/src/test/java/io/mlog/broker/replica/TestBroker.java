package io.mlog.broker.replica;

import static java.util.Objects.requireNonNull;

import io.mlog.broker.net.ConnectionLimits;
import io.mlog.broker.net.ListenAddress;
import io.mlog.broker.net.Listener;
import io.mlog.broker.net.ListenerServices;
import io.mlog.broker.net.RequestServices;
import io.mlog.broker.net.peer.NetworkBrokerClient;
import io.mlog.broker.net.peer.PeerSecurity;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.security.Security;
import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.PartitionView;
import io.mlog.features.client.Lane;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.TestSettings;
import io.mlog.fixtures.Unused;
import io.mlog.kafka.KafkaApi;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.IsrProposals;
import io.mlog.partitions.LocalRecords;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionContext;
import io.mlog.partitions.PartitionSettings;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.partitions.ReplicaSessions;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.partitions.flush.GroupFlusher;
import io.mlog.services.Services;
import io.mlog.services.cluster.BalanceService;
import io.mlog.services.cluster.HistoryService;
import io.mlog.services.cluster.PlacementService;
import io.mlog.services.groups.GroupService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.remote.RemoteOffsets;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.SecurityService;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.ConfigService;
import io.mlog.services.topics.KeptData;
import io.mlog.services.transactions.TransactionService;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Everything of a broker that replicates: real disk, real sockets, real fetchers and sessions. Its
 * metadata is what the test publishes, on which it acts on a thread of its own, as the reconciler
 * does. How long followers lag is measured on a clock that the test moves.
 */
final class TestBroker implements AutoCloseable {
    static final int MIN_ISR = 2;

    /** How long a follower may lag, on the clock that the test moves. */
    static final long LAG_MS = 3000;

    final int id;
    final HostedPartitions hosted = new HostedPartitions();
    final LocalRecords records;
    final ReplicationStats stats = new ReplicationStats();
    final List<Integer> hints = new CopyOnWriteArrayList<>();
    private final List<Throwable> bugs = new CopyOnWriteArrayList<>();
    private final Durability durability;
    private final DataDirectory directory;
    private final RealTimer timer = new RealTimer();
    private final GroupFlusher flusher = new GroupFlusher(4, new FlushMeter(), bugs::add);
    private final ExecutorService reconciler =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("test-reconciler").factory());
    private final ReplicaSessions sessions;
    private final PartitionContext context;
    private final int maxWaitMs;
    private NetworkBrokerClient client;
    private volatile ReplicaFetchers fetchers;
    private Listener listener;
    private volatile MetadataImage image = MetadataImage.EMPTY;

    TestBroker(
            int id,
            Path root,
            Durability durability,
            int maxWaitMs,
            InstantSource clock,
            IsrProposals proposals)
            throws IOException {
        this.id = id;
        this.durability = durability;
        directory =
                DataDirectory.open(new RealFileStore(), root, 0, Clock.systemUTC(), new Random(id));
        directory.claim("cluster", "node-" + id);
        this.maxWaitMs = maxWaitMs;
        client = newClient();
        fetchers = newFetchers();
        sessions =
                new ReplicaSessions(
                        hosted,
                        () -> image,
                        timer,
                        Clock.systemUTC(),
                        5000,
                        new SecureRandom(),
                        bugs::add);
        context =
                new PartitionContext(
                        new IsrMember(id, bootEpoch()),
                        flusher,
                        timer,
                        clock,
                        new IsrLimits(100, LAG_MS),
                        proposals,
                        partition -> fetchers.fetchable(partition),
                        (question, epoch) -> new CompletableFuture<>());
        records =
                new LocalRecords(
                        hosted,
                        timer,
                        Runnable::run,
                        Clock.systemUTC(),
                        MemoryBudget.ofWholeHeap());
        listener = listen();
    }

    private NetworkBrokerClient newClient() {
        return new NetworkBrokerClient(
                Sockets.FASTEST,
                new PeerSecurity(BrokerConfig.ofFlags(), Optional.empty()),
                System::nanoTime,
                MemoryBudget.ofWholeHeap().buffers());
    }

    private ReplicaFetchers newFetchers() {
        FetcherLimits defaults = FetcherLimits.DEFAULTS;
        return new ReplicaFetchers(
                KafkaReplicaLink.transport(
                        client, Lane.kafka("replication", "test-replica-" + id, 100 << 20), 3000),
                Runnable::run,
                new FollowerContext(
                        new ReplicaIdentity(id, bootEpoch()),
                        new FetcherLimits(
                                maxWaitMs,
                                defaults.maxBytes(),
                                defaults.maxPartitionBytes(),
                                defaults.maxAsks(),
                                defaults.leaderPauses(),
                                defaults.partitionPauses()),
                        timer,
                        new SecureRandom(),
                        hints::add,
                        new ReplicationThrottle(ReplicationThrottle.UNLIMITED, System::nanoTime),
                        stats,
                        bugs::add));
    }

    /** Talks again after {@link #goSilent}, on another port. */
    void comeBack() throws IOException {
        client = newClient();
        fetchers = newFetchers();
        listener = listen();
        fetchers.published(image);
        hosted.all().forEach(fetchers::fetchable);
    }

    private Listener listen() throws IOException {
        Metrics metrics = new Metrics();
        RequestMetrics requests = new RequestMetrics();
        Listener bound =
                Listener.bind(
                        List.of(new ListenAddress(new HostPort("127.0.0.1", 0))),
                        Sockets.FASTEST,
                        1,
                        ConnectionLimits.DEFAULT,
                        new ListenerServices(
                                (request, exchange) -> exchange.replyNothing(),
                                pipeline -> {},
                                metrics,
                                requests,
                                new Security(
                                        BrokerConfig.ofFlags(),
                                        Unused.workers(),
                                        MemoryBudget.ofWholeHeap()),
                                Optional.empty(),
                                MemoryBudget.ofWholeHeap()));
        FakeTopics topics =
                new FakeTopics() {
                    @Override
                    public MetadataImage metadata() {
                        return image;
                    }
                };
        Services services =
                new Services(
                        records,
                        sessions,
                        topics,
                        Unused.service(PlacementService.class),
                        Unused.service(BalanceService.class),
                        Unused.service(GroupService.class),
                        Unused.service(RemoteOffsets.class),
                        Unused.service(TransactionService.class),
                        new FakeBroker(id, "node-" + id),
                        Unused.service(ConfigService.class),
                        Unused.service(SecurityService.class),
                        Unused.service(SchemaService.class),
                        Unused.service(HistoryService.class),
                        Unused.service(RestoreService.class),
                        () -> Unused.service(ShareService.class),
                        Unused.workers(),
                        Unused.service(KeptData.class));
        bound.serve(
                new RequestServices(
                        (request, exchange) -> exchange.replyNothing(),
                        new KafkaApi(
                                        services,
                                        KafkaLimits.DEFAULTS,
                                        MemoryBudget.ofWholeHeap(),
                                        timer)
                                ::handle));
        return bound;
    }

    long bootEpoch() {
        return directory.brokerEpoch();
    }

    BrokerImage registration() {
        HostPort address = new HostPort("127.0.0.1", listener.port());
        return new BrokerImage(
                id,
                "node-" + id,
                "dir-" + id,
                bootEpoch(),
                null,
                address,
                address,
                null,
                "test",
                false,
                false);
    }

    Partition partition(String topic, int index) {
        return requireNonNull(
                hosted.find(new TopicPartition(topic, index)), topic + "-" + index + " is missing");
    }

    /** Lets the broker act on an image, soon and after those before it; tells when it has. */
    CompletableFuture<Void> publish(MetadataImage newer) {
        fetchers.published(newer);
        image = newer;
        return CompletableFuture.runAsync(() -> act(newer), reconciler)
                .whenComplete((done, bug) -> {
                    if (bug != null) {
                        bugs.add(bug);
                    }
                });
    }

    private void act(MetadataImage newer) {
        for (TopicImage topic : newer.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.replicas().contains(id)) {
                    host(topic, partition).apply(view(newer, partition));
                }
            }
        }
        sessions.metadataApplied();
    }

    private Partition host(TopicImage topic, PartitionImage partition) {
        TopicPartition name = new TopicPartition(topic.name(), partition.partition());
        Partition present = hosted.find(name);
        if (present != null) {
            return present;
        }
        ProducerStates producers = new ProducerStates(100, 86_400_000);
        try {
            PartitionLog log =
                    directory.createLog(
                            name,
                            topic.id(),
                            LogConfig.DEFAULT,
                            new ReplayedProducers(producers, Clock.systemUTC()));
            Partition fresh =
                    new Partition(
                            name,
                            topic.id(),
                            log,
                            producers,
                            new PartitionSettings(TestSettings.of(durability)),
                            0,
                            context);
            hosted.add(fresh);
            return fresh;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PartitionView view(MetadataImage image, PartitionImage partition) {
        Map<Integer, Long> boots = new HashMap<>();
        image.brokers().forEach((broker, registered) -> boots.put(broker, registered.bootEpoch()));
        return new PartitionView(
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.replicas(),
                partition.isr(),
                MIN_ISR,
                boots);
    }

    /** Its partitions look at the clock. */
    void tick() {
        hosted.all().forEach(each -> each.tick(0));
    }

    /** Ends everything that talks to others, as the death of the process would. */
    void goSilent() {
        fetchers.close();
        client.close();
        listener.close();
    }

    List<Throwable> bugs() {
        return new ArrayList<>(bugs);
    }

    @Override
    public void close() {
        goSilent();
        reconciler.close();
        timer.close();
        flusher.close();
        directory.close();
    }
}
