package io.mlog.broker;

import io.mlog.broker.life.ClusterMembers;
import io.mlog.broker.life.LeadersQuorum;
import io.mlog.broker.topics.ProducerIds;
import io.mlog.config.BrokerConfig;
import io.mlog.config.BrokerConfigs;
import io.mlog.config.LiveConfig;
import io.mlog.config.TopicDefaultConfigs;
import io.mlog.core.membership.Member;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.ResolvedConfig;
import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.HostPort;
import io.mlog.services.BrokerService;
import io.mlog.services.ConfigEntry;
import io.mlog.services.FindingReport;
import io.mlog.services.Health;
import io.mlog.services.LogDirectory;
import io.mlog.services.ProducerIdentity;
import io.mlog.storage.file.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
    private final TopicDefaultConfigs topicDefaults;
    private final BrokerPorts ports;
    private final DiskSpace disk;
    private final SelfCheck selfCheck;
    private final Features features;

    LocalBroker(
            LiveConfig live,
            int brokerId,
            MetadataLog log,
            ClusterMembers clusterMembers,
            LeadersQuorum quorum,
            ProducerIds producerIds,
            TopicDefaultConfigs topicDefaults,
            BrokerPorts ports,
            DiskSpace disk,
            SelfCheck selfCheck,
            Features features) {
        this.features = features;
        this.config = live.now();
        this.live = live;
        this.brokerId = brokerId;
        this.log = log;
        this.clusterMembers = clusterMembers;
        this.quorum = quorum;
        this.producerIds = producerIds;
        this.topicDefaults = topicDefaults;
        this.ports = ports;
        this.disk = disk;
        this.selfCheck = selfCheck;
    }

    @Override
    public String clusterId() {
        return log.image().clusterId();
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
        List<ConfigEntry> entries = new ArrayList<>();
        for (TopicConfig each : TopicConfigs.all()) {
            ResolvedConfig resolved = resolve(each, topic.configs(), topicDefaults.get(), topic);
            entries.add(
                    new ConfigEntry(
                            each.name(),
                            resolved.value(),
                            source(resolved),
                            false,
                            type(each.values()),
                            each.documentation(),
                            fallbacks(resolved, topic)));
        }
        new TreeMap<>(topic.configs())
                .forEach((name, value) -> {
                    if (TopicConfigs.find(name).isEmpty()) {
                        entries.add(foreign(name, value));
                    }
                });
        return entries;
    }

    private static ConfigEntry foreign(String name, String value) {
        return new ConfigEntry(
                name,
                value,
                ConfigEntry.Source.TOPIC,
                false,
                ConfigEntry.Type.STRING,
                "Has no effect: mlog does not know this config, and stores it only for other tools.");
    }

    private List<ConfigEntry.Fallback> fallbacks(ResolvedConfig holds, TopicImage topic) {
        List<ConfigEntry.Fallback> fallbacks = new ArrayList<>();
        ResolvedConfig last = holds;
        while (last.source() != ResolvedConfig.Source.DEFAULT) {
            Map<String, String> defaults =
                    last.source() == ResolvedConfig.Source.TOPIC ? topicDefaults.get() : Map.of();
            last = resolve(holds.config(), Map.of(), defaults, topic);
            fallbacks.add(new ConfigEntry.Fallback(last.value(), source(last)));
        }
        return fallbacks;
    }

    private static ResolvedConfig resolve(
            TopicConfig config,
            Map<String, String> configs,
            Map<String, String> defaults,
            TopicImage topic) {
        return TopicConfigs.resolve(config, configs, defaults, topic.replicationFactor());
    }

    private ConfigEntry.Source source(ResolvedConfig resolved) {
        return switch (resolved.source()) {
            case TOPIC -> ConfigEntry.Source.TOPIC;
            case BROKER -> BrokerConfigs.source(topicDefaults.sourceOf(resolved.config().name()));
            case DEFAULT -> ConfigEntry.Source.DEFAULT;
        };
    }

    private static ConfigEntry.Type type(TopicConfig.Values values) {
        return switch (values) {
            case TopicConfig.Values.Int32 number -> ConfigEntry.Type.INT;
            case TopicConfig.Values.Int64 number -> ConfigEntry.Type.LONG;
            case TopicConfig.Values.Decimal number -> ConfigEntry.Type.DOUBLE;
            case TopicConfig.Values.ListOf list -> ConfigEntry.Type.LIST;
            case TopicConfig.Values.OneOf word -> ConfigEntry.Type.STRING;
            case TopicConfig.Values.Flag flag -> ConfigEntry.Type.BOOLEAN;
            case TopicConfig.Values.Replicas list -> ConfigEntry.Type.LIST;
        };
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
    public boolean autoCreateTopics() {
        return live.now().topics().autoCreate();
    }

    @Override
    public void report(FindingReport report) {
        features.report(report);
    }
}
