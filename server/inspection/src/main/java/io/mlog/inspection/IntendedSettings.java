package io.mlog.inspection;

import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import io.mlog.protocol.PreviewChanges;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.topics.RecordLoss;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** This broker's defaults for topic configs, before and after the settings of a preview. */
final class IntendedSettings {
    private final Map<String, String> before = new HashMap<>();
    private final Map<String, String> after = new HashMap<>();
    private final MetadataImage changed;

    IntendedSettings(BrokerService broker, MetadataImage image, PreviewChanges.Request request) {
        Optional<ConfigOwner> owner =
                request.node().isEmpty()
                        ? Optional.of(ConfigOwner.ALL_BROKERS)
                        : request.node()
                                .flatMap(image::broker)
                                .map(it -> ConfigOwner.broker(it.id()));
        boolean forAll = request.node().isEmpty();
        boolean appliesHere =
                forAll || owner.equals(Optional.of(ConfigOwner.broker(broker.brokerId())));
        Map<String, String> stored = new HashMap<>(owner.map(image::configs).orElse(Map.of()));
        for (ConfigEntry config :
                broker.topicConfigs(new TopicImage("new", TopicId.ZERO, List.of(), Map.of()))) {
            String setting = ClusterDefaults.settingOf(config.name());
            Map<ConfigEntry.Source, String> layers = layers(config);
            before.put(config.name(), layers.values().iterator().next());
            for (String name : List.of(setting, config.defaultName())) {
                if (request.settings().containsKey(name)) {
                    Optional<String> value =
                            request.settings()
                                    .getOrDefault(name, Optional.empty())
                                    .map(String::strip);
                    stored.compute(setting, (_, _) -> value.orElse(null));
                    if (appliesHere) {
                        layers.compute(
                                forAll
                                        ? ConfigEntry.Source.ALL_BROKERS
                                        : ConfigEntry.Source.THIS_BROKER,
                                (_, _) -> value.orElse(null));
                    }
                }
            }
            after.put(config.name(), layers.values().iterator().next());
        }
        request.settings()
                .forEach((name, value) -> {
                    if (name.equals(KeptImage.WINDOW)) {
                        stored.compute(name, (_, _) -> value.orElse(null));
                    }
                });
        changed =
                owner.isEmpty() || request.settings().isEmpty()
                        ? image
                        : ImageReplay.replay(
                                image,
                                List.of(new MetadataRecord.ConfigsReplaced(owner.get(), stored)));
    }

    /** The metadata with the new settings. */
    MetadataImage image() {
        return changed;
    }

    /** Whether a default changes on this broker. */
    boolean changeDefaults() {
        return !before.equals(after);
    }

    /** The change of a topic that has these own configs before and after the changes. */
    RecordLoss lossOf(String topic, Map<String, String> ownBefore, Map<String, String> ownAfter) {
        return new RecordLoss(
                effective(topic, before, ownBefore), effective(topic, after, ownAfter));
    }

    private static Map<String, String> effective(
            String topic, Map<String, String> defaults, Map<String, String> own) {
        Map<String, String> values = new HashMap<>(defaults);
        values.keySet().removeIf(config -> !ClusterDefaults.isInherited(topic, config));
        return KeySettings.effective(values, own);
    }

    /** The sources are declared from the strongest to the weakest. */
    private static Map<ConfigEntry.Source, String> layers(ConfigEntry config) {
        List<ConfigEntry.Fallback> all = new ArrayList<>(config.fallbacks());
        all.add(new ConfigEntry.Fallback(config.value(), config.source()));
        Map<ConfigEntry.Source, String> layers = new EnumMap<>(ConfigEntry.Source.class);
        all.forEach(
                each -> layers.put(each.source(), Objects.requireNonNullElse(each.value(), "")));
        return layers;
    }
}
