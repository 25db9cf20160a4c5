package io.mlog.broker.findings;

import io.mlog.config.ClusterWideSettings;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Setting;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.features.FeatureContext;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cluster-wide settings of the brokers. Each incarnation of another broker is asked
 * once for its startup values; the metadata has the dynamic values.
 *
 * <p>Followers adopt their leader's log start offset, so one broker with a short default retention
 * would delete the records of all replicas. Partitions therefore use the longest default retention
 * of any broker, and no limit while too few brokers have responded. Guarded by its monitor.
 */
public final class PeerSettings implements Feature {
    /** {@code Retry} is not used, because this is the period of a tick that always runs. */
    private static final long RETRY_MS = 1000;

    private static final int TIMEOUT_MS = 5000;
    private static final long PAUSE_WARNING_MS = 60_000;
    private static final String NO_LIMIT = "-1";
    private static final String UNSET = "unset";
    private static final Map<Setting<?>, String> RETENTION =
            Map.of(
                    Settings.RETENTION_MS, TopicConfigs.RETENTION_MS,
                    Settings.RETENTION_BYTES, TopicConfigs.RETENTION_BYTES);

    private final FeatureContext broker;
    private final Supplier<Map<String, String>> ownDefaults;
    private final Map<Integer, Peer> peers = new HashMap<>();
    private final Set<Integer> pending = new HashSet<>();
    private MetadataImage image;
    private SettingValues own;
    private long lastKnownMs;
    private volatile Map<String, String> topicDefaults = Map.of();

    /**
     * The response of another broker.
     *
     * @param started the startup values by name; empty if the broker is too old to describe them
     * @param overridden the settings whose startup value was hidden by a dynamic value
     */
    private record Peer(long bootEpoch, Map<String, String> started, Set<String> overridden) {}

    public PeerSettings(FeatureContext broker, Supplier<Map<String, String>> ownDefaults) {
        this.broker = broker;
        this.ownDefaults = ownDefaults;
        this.image = broker.log().image();
        this.own = broker.config().settings();
        this.lastKnownMs = broker.timer().nowMs();
        broker.timer().every(RETRY_MS, this::askPeers);
    }

    /** The defaults for the topic configs of partitions, from the first published image on. */
    public Map<String, String> topicDefaults() {
        return topicDefaults;
    }

    @Override
    public synchronized void published(MetadataImage newer) {
        image = newer;
        own = broker.config().settings();
        peers.keySet().retainAll(newer.brokers().keySet());
        updateDefaults();
    }

    @Override
    public synchronized void report(FindingReport report) {
        if (!own.ignored().isEmpty()) {
            report.broker(
                    Level.WARNING,
                    FindingCause.SETTING_IGNORED,
                    nodeId() + ": " + String.join(" ", own.ignored()));
        }
        if (others().isEmpty()) {
            return;
        }
        for (BrokerImage other : others()) {
            Peer peer = peers.get(other.id());
            if (peer == null || peer.started.isEmpty() || isOutdated(other)) {
                report.notChecked(
                        "The settings of %s were not checked, because it has not reported them."
                                .formatted(other.nodeId()));
            }
        }
        reportDifferences(report);
        if (!areEnoughKnown() && broker.timer().nowMs() - lastKnownMs > PAUSE_WARNING_MS) {
            RETENTION.keySet().stream()
                    .filter(this::needsAgreement)
                    .forEach(setting -> reportPause(setting, report));
        }
        if (report.coversCluster()) {
            reportSharedMachine(report);
        }
    }

    private void reportPause(Setting<?> retention, FindingReport report) {
        Remedy apply = Remedy.of("config --set").with(retention.name() + "=" + ownValue(retention));
        report.broker(
                Level.WARNING,
                FindingCause.RETENTION_PAUSED,
                "%s does not apply its default retention, because it cannot read the settings of the other brokers. To apply it on all brokers and delete the expired records, run %s."
                        .formatted(nodeId(), apply),
                apply);
    }

    /** A cluster on a single machine is probably meant for development, so it raises no alert. */
    private void reportSharedMachine(FindingReport report) {
        Map<String, String> machines = values(Settings.MACHINE);
        String machine = ownValue(Settings.MACHINE);
        List<String> here =
                machines.keySet().stream()
                        .filter(node -> machine.equals(machines.get(node)))
                        .toList();
        if (here.size() > 1 && !machine.equals(UNSET)) {
            report.add(
                    new FindingReport.Entry(
                            here.size() == machines.size() ? Level.ADVICE : Level.WARNING,
                            FindingCause.SHARED_MACHINE,
                            "cluster",
                            machine,
                            0,
                            "The brokers %s run on the same machine, %s, and fail together. Move all but one of them to other machines."
                                    .formatted(String.join(", ", here), machine)));
        }
    }

    private void reportDifferences(FindingReport report) {
        SettingDifferences differences = new SettingDifferences();
        for (Setting<?> setting : ClusterWideSettings.mustMatch()) {
            Map<String, String> byNode = values(setting);
            if (Set.copyOf(byNode.values()).size() > 1) {
                differences.add(
                        setting, byNode, proposed(setting, byNode.values()), overriding(setting));
            }
        }
        Settings.with(Setting.Trait.STORED).forEach(setting -> addDeclared(setting, differences));
        differences.report(report);
    }

    /** The metadata has these startup values, also those of offline brokers. */
    private void addDeclared(Setting<?> setting, SettingDifferences differences) {
        Map<String, String> byNode = new TreeMap<>();
        for (BrokerImage each : image.brokers().values()) {
            byNode.put(
                    each.nodeId(),
                    image.defaults().declaredBy(each.id()).getOrDefault(setting.name(), UNSET));
        }
        if (Set.copyOf(byNode.values()).size() > 1
                && !image.configs(ConfigOwner.ALL_BROKERS).containsKey(setting.name())) {
            Optional<String> inEffect =
                    Optional.ofNullable(image.defaults().agreed().get(setting.name()))
                            .or(setting::defaultText);
            differences.add(
                    setting,
                    byNode,
                    inEffect.orElseGet(() -> proposed(setting, byNode.values())),
                    overriding(setting));
            differences.addInEffect(inEffect.orElse("the default"));
        }
    }

    private List<String> overriding(Setting<?> setting) {
        return image.brokers().values().stream()
                .filter(each ->
                        image.configs(ConfigOwner.broker(each.id())).containsKey(setting.name()))
                .map(BrokerImage::nodeId)
                .sorted()
                .toList();
    }

    private synchronized void askPeers() {
        if (areEnoughKnown()) {
            lastKnownMs = broker.timer().nowMs();
        }
        for (BrokerImage other : others()) {
            if (!other.fenced() && isOutdated(other) && pending.add(other.id())) {
                var _ =
                        broker.client()
                                .call(
                                        other.rpcAddress(),
                                        new DescribeConfigs.Request(Optional.empty()),
                                        TIMEOUT_MS)
                                .whenComplete((response, _) -> responded(other, response));
            }
        }
    }

    private synchronized void responded(
            BrokerImage other, DescribeConfigs.@Nullable Response response) {
        pending.remove(other.id());
        if (response != null && response.node().equals(other.nodeId())) {
            Map<String, String> started = new HashMap<>();
            Set<String> overridden = new HashSet<>();
            for (DescribeConfigs.Config config : response.configs()) {
                if (config.source().equals("node") || config.source().equals("cluster")) {
                    overridden.add(config.name());
                } else {
                    started.put(config.name(), config.value().orElse(UNSET));
                }
            }
            peers.put(other.id(), new Peer(other.bootEpoch(), started, overridden));
        }
        updateDefaults();
    }

    private void updateDefaults() {
        Map<String, String> defaults = new HashMap<>(ownDefaults.get());
        RETENTION.forEach((setting, config) ->
                defaults.put(
                        config, needsAgreement(setting) ? agreed(setting) : ownValue(setting)));
        topicDefaults = Map.copyOf(defaults);
    }

    private String agreed(Setting<?> retention) {
        return areEnoughKnown() ? longest(values(retention).values()) : NO_LIMIT;
    }

    /** A dynamic value is an operator's explicit request, so it applies even to a single broker. */
    private boolean needsAgreement(Setting<?> retention) {
        SettingValues.Source source = own.sourceOf(retention);
        return source != SettingValues.Source.ALL_BROKERS
                && source != SettingValues.Source.THIS_BROKER
                && !ownValue(retention).equals(NO_LIMIT);
    }

    /** An offline minority does not pause retention, or its failure would fill the other disks. */
    private boolean areEnoughKnown() {
        List<BrokerImage> unknown = others().stream().filter(this::isOutdated).toList();
        return unknown.stream().allMatch(BrokerImage::fenced)
                && 2 * unknown.size() <= others().size();
    }

    private boolean isOutdated(BrokerImage other) {
        Peer peer = peers.get(other.id());
        return peer == null
                || peer.bootEpoch != other.bootEpoch()
                || !peer.overridden.stream().allMatch(name -> dynamicValue(other, name) != null);
    }

    /** The known values that are in effect, by node ID. */
    private Map<String, String> values(Setting<?> setting) {
        Map<String, String> values = new TreeMap<>(Map.of(nodeId(), ownValue(setting)));
        for (BrokerImage other : others()) {
            Peer peer = peers.get(other.id());
            String dynamic = dynamicValue(other, setting.name());
            String started = peer == null ? null : peer.started.get(setting.name());
            if (dynamic != null) {
                values.put(other.nodeId(), canonical(setting, dynamic));
            } else if (started != null) {
                values.put(other.nodeId(), started);
            }
        }
        return values;
    }

    private @Nullable String dynamicValue(BrokerImage other, String setting) {
        String value = image.configs(ConfigOwner.broker(other.id())).get(setting);
        return value != null ? value : image.configs(ConfigOwner.ALL_BROKERS).get(setting);
    }

    /**
     * The metadata stores a value as it was typed. This broker ignores one that it cannot parse.
     */
    private <T> String canonical(Setting<T> setting, String text) {
        try {
            return setting.kind().format(setting.parse(text, "the metadata"));
        } catch (ConfigRefusedException ofNewerVersion) {
            return ownValue(setting);
        }
    }

    private String ownValue(Setting<?> setting) {
        return own.textOf(setting).orElse(UNSET);
    }

    private String nodeId() {
        return broker.config().node().nodeId();
    }

    private List<BrokerImage> others() {
        return image.brokers().values().stream()
                .filter(each -> each.id() != broker.self().brokerId())
                .toList();
    }

    /** The value that does nothing irreversible, or else the most common one. */
    private static String proposed(Setting<?> setting, Collection<String> values) {
        if (setting.equals(Settings.MAX_METADATA_VERSION)) {
            return values.stream()
                    .filter(value -> !value.equals("0"))
                    .min(Comparator.comparingLong(Long::parseLong))
                    .orElseThrow();
        }
        // A setting that only some brokers have, such as the store, was forgotten on the others.
        List<String> set = values.stream().filter(value -> !value.equals(UNSET)).toList();
        return RETENTION.containsKey(setting)
                ? longest(set)
                : Collections.max(
                        set, Comparator.comparingInt(value -> Collections.frequency(set, value)));
    }

    private static String longest(Collection<String> limits) {
        return limits.contains(NO_LIMIT)
                ? NO_LIMIT
                : Collections.max(limits, Comparator.comparingLong(Long::parseLong));
    }
}
