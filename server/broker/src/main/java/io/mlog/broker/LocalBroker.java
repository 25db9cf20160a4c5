package io.mlog.broker;

import io.mlog.broker.disk.DiskHealth;
import io.mlog.broker.life.ClusterMembers;
import io.mlog.broker.life.LeadersQuorum;
import io.mlog.broker.topics.ProducerIds;
import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.Settings;
import io.mlog.config.TopicConfigEntries;
import io.mlog.core.membership.Member;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.features.clock.ClusterClock;
import io.mlog.model.HostPort;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.Health;
import io.mlog.services.cluster.LogDirectory;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.storage.file.DiskSpace;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** This broker's data about itself: its configuration, its number, its place in the quorum. */
final class LocalBroker implements BrokerService {
    private final BrokerConfig config;
    private final LiveConfig live;
    private final int brokerId;
    private final MetadataLog log;
    private final ClusterMembers clusterMembers;
    private final LeadersQuorum quorum;
    private final ProducerIds producerIds;
    private final BrokerPorts ports;
    private final DiskSpace disk;
    private final SelfCheck selfCheck;
    private final Features features;
    private final DiskHealth diskHealth;
    private final ClusterClock clock;

    LocalBroker(
            LiveConfig live,
            int brokerId,
            MetadataLog log,
            ClusterMembers clusterMembers,
            LeadersQuorum quorum,
            ProducerIds producerIds,
            BrokerPorts ports,
            DiskSpace disk,
            SelfCheck selfCheck,
            Features features) {
        this.features = features;
        this.diskHealth = features.service(DiskHealth.class);
        this.clock = features.service(ClusterClock.class);
        this.config = live.now();
        this.live = live;
        this.brokerId = brokerId;
        this.log = log;
        this.clusterMembers = clusterMembers;
        this.quorum = quorum;
        this.producerIds = producerIds;
        this.ports = ports;
        this.disk = disk;
        this.selfCheck = selfCheck;
    }

    @Override
    public String clusterId() {
        return log.image().clusterId();
    }

    @Override
    public Optional<String> clusterName() {
        return live.now().settings().find(Settings.CLUSTER_NAME);
    }

    @Override
    public int brokerId() {
        return brokerId;
    }

    @Override
    public Optional<HostPort> advertisedAddress(String listener) {
        return ports.advertised(listener);
    }

    @Override
    public Optional<String> raftLeaderNodeId() {
        return log.leadership().leaderNodeId();
    }

    @Override
    public long raftTerm() {
        return log.leadership().term();
    }

    @Override
    public List<String> raftVoters() {
        return log.leadership().voters();
    }

    @Override
    public CompletableFuture<QuorumView> quorum(boolean mayAsk) {
        return quorum.view(mayAsk);
    }

    @Override
    public boolean isThere(String nodeId) {
        List<Member> members = clusterMembers.members();
        return members.isEmpty()
                || members.stream().anyMatch(member -> member.nodeId().equals(nodeId));
    }

    @Override
    public CompletableFuture<ProducerIdentity> newProducerId() {
        return producerIds.next();
    }

    @Override
    public List<ConfigEntry> topicConfigs(TopicImage topic) {
        return TopicConfigEntries.of(topic, live);
    }

    @Override
    public long trustedTimeMs() {
        return clock.trustedMs();
    }

    @Override
    public LogDirectory logDirectory() {
        DiskSpace.Capacity capacity = disk.capacity();
        return new LogDirectory(
                config.storage().dataDir().toAbsolutePath().normalize().toString(),
                capacity.totalBytes(),
                capacity.usableBytes());
    }

    @Override
    public Health health() {
        return selfCheck.health();
    }

    @Override
    public CompletableFuture<Boolean> slowDiskReported(int sender, boolean avoid) {
        return diskHealth.slowDiskReported(sender, avoid);
    }

    @Override
    public boolean autoCreateTopics() {
        return live.now().topics().autoCreate();
    }

    @Override
    public void report(FindingReport report) {
        features.report(report);
    }
}
