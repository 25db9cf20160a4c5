package io.mlog.rpc;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.fixtures.FakeBalance;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeConfigs;
import io.mlog.fixtures.FakeGroups;
import io.mlog.fixtures.FakePlacement;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.Unused;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import io.mlog.model.TopicId;
import io.mlog.services.Services;
import io.mlog.services.cluster.HistoryService;
import io.mlog.services.cluster.LeaveProgress;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.replication.ReplicaService;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.SecurityService;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.KeptData;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.transactions.TransactionService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** The fake services of node-1, in a cluster in which node-2 leads one topic and one group. */
final class TwoBrokers {
    /** A topic that this broker learns of only when it catches up with the metadata. */
    static final String CREATED_ELSEWHERE = "created-elsewhere";

    /** The creation of this topic waits for {@link #createSlowTopics}. */
    static final String SLOW = "slow";

    static final String GROUP_ELSEWHERE = "group-elsewhere";

    final ManualRecords records = new ManualRecords();
    final FakeConfigs configs = new FakeConfigs();
    volatile boolean autoCreate = true;
    private final FakeBroker self = new FakeBroker(1, "node-1");
    private final FakeTopics topics = new Topics();
    private final FakePlacement placement = new FakePlacement(topics);
    private final FakeGroups groups =
            new FakeGroups(
                    1,
                    _ -> {
                        throw new AssertionError("the JSON RPC sends no Kafka requests");
                    });
    private final List<Runnable> slowCreations = new CopyOnWriteArrayList<>();

    TwoBrokers() {
        for (int id = 1; id <= 2; id++) {
            topics.register(
                    new BrokerImage(
                            id,
                            "node-" + id,
                            "dir-" + id,
                            1,
                            null,
                            new HostPort("10.0.0." + id, 9094),
                            new HostPort("10.0.0." + id, 9093),
                            null,
                            "0.1.0",
                            false,
                            false));
        }
        addOnNode2(ManualRecords.ELSEWHERE);
        groups.coordinators.putAll(Map.of("me", 1, GROUP_ELSEWHERE, 2));
        placement.leaving.put("node-2", new LeaveProgress(LeaveProgress.Phase.MOVING, 3));
        PeerId peer = new PeerId("node-1", "dir");
        QuorumMember member =
                new QuorumMember(
                        peer,
                        new HostPort("127.0.0.1", 9093),
                        true,
                        OptionalLong.of(100),
                        OptionalLong.of(0));
        self.raftTerm = 4;
        self.quorum =
                CompletableFuture.completedFuture(
                        new QuorumView(
                                new QuorumLeadership(4, Optional.of(peer), true),
                                100,
                                true,
                                List.of(member)));
    }

    /** No request of the JSON RPC may create the topic of transactions, which this broker lacks. */
    Services services() {
        return new Services(
                records,
                Unused.service(ReplicaService.class),
                topics,
                placement,
                new FakeBalance(),
                groups,
                groups,
                Unused.service(TransactionService.class),
                self,
                configs,
                Unused.service(SecurityService.class),
                Unused.service(SchemaService.class),
                Unused.service(HistoryService.class),
                Unused.service(RestoreService.class),
                () -> Unused.service(ShareService.class),
                Unused.workers(),
                Unused.service(KeptData.class));
    }

    void createSlowTopics() {
        slowCreations.forEach(Runnable::run);
    }

    private void addOnNode2(String name) {
        PartitionImage partition = new PartitionImage(0, List.of(2), List.of(2), 2, 3, 0);
        topics.byName.put(
                name,
                new TopicImage(
                        name, new TopicId(7, name.hashCode()), List.of(partition), Map.of()));
    }

    private final class Topics extends FakeTopics {
        Topics() {
            super(1, List.of());
        }

        /** Has acted on everything up to index 100. */
        @Override
        public CompletableFuture<Long> actedOn(long index, long timeoutMs) {
            return index <= 100
                    ? CompletableFuture.completedFuture(100L)
                    : CompletableFuture.failedFuture(
                            new MlogException(ErrorCode.REQUEST_TIMED_OUT, "only 100 by now"));
        }

        @Override
        public CompletableFuture<MetadataImage> caughtUp() {
            addOnNode2(CREATED_ELSEWHERE);
            return super.caughtUp();
        }

        /** Completes on another thread, as a real creation does. */
        @Override
        public CompletableFuture<TopicImage> create(NewTopic topic, boolean validateOnly) {
            return CompletableFuture.supplyAsync(
                            () -> super.create(topic, validateOnly),
                            topic.name().equals(SLOW)
                                    ? slowCreations::add
                                    : Thread.ofVirtual()::start)
                    .thenCompose(Function.identity());
        }

        @Override
        public CompletableFuture<TopicImage> ensureExists(String topic) {
            return autoCreate
                    ? super.ensureExists(topic)
                    : CompletableFuture.failedFuture(
                            new MlogException(
                                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic " + topic));
        }

        @Override
        public CompletableFuture<TopicImage> alterConfigs(
                String topic, List<ConfigChange> changes, boolean validateOnly) {
            if (!byName.containsKey(topic)) {
                throw new IllegalStateException("a bug that the test wants to see");
            }
            if (changes.stream().anyMatch(change -> "invalid".equals(change.value()))) {
                return CompletableFuture.failedFuture(
                        new MlogException(ErrorCode.INVALID_CONFIG, "invalid value"));
            }
            return super.alterConfigs(topic, changes, validateOnly);
        }
    }
}
