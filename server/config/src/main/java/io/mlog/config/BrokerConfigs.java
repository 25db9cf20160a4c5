package io.mlog.config;

import io.mlog.config.KafkaBrokerConfigs.Known;
import io.mlog.config.LiveConfig.Layer;
import io.mlog.config.Setting.Trait;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.topics.ConfigEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This broker's settings as configs, under mlog's names and those that Kafka's tools ask for: lists
 * them, and checks what is to be changed.
 */
public final class BrokerConfigs {
    private final int brokerId;
    private final LiveConfig live;
    private final List<BoundListener> listeners;

    public BrokerConfigs(int brokerId, LiveConfig live, List<BoundListener> listeners) {
        this.listeners = listeners;
        this.brokerId = brokerId;
        this.live = live;
    }

    /**
     * The values in force.
     *
     * @param stored what was set for this broker while it ran
     * @param storedForAll what was set for all brokers
     * @param replicas of a topic that is created without a number
     */
    public List<ConfigEntry> inForce(
            Map<String, String> stored, Map<String, String> storedForAll, int replicas) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (Setting<?> setting : Settings.all()) {
            if (setting.equals(Settings.LISTENERS)) {
                continue; // Kafka has the same name, and its value includes the client port.
            }
            entries.add(
                    entry(
                            setting.name(),
                            setting,
                            ConfigEntry.Type.STRING,
                            setting.meaning(),
                            UnaryOperator.identity()));
        }
        for (Known known : KafkaBrokerConfigs.KNOWN) {
            entries.add(
                    entry(
                            known.name(),
                            known.setting(),
                            known.type(),
                            "Kafka's name for the setting " + known.setting().name() + ".",
                            text -> forKafka(known, text, replicas)));
        }
        for (Setting<Long> each : KafkaBrokerConfigs.WITHOUT_EFFECT) {
            String own = stored.get(each.name());
            String value = own != null ? own : storedForAll.get(each.name());
            entries.add(
                    new ConfigEntry(
                            each.name(),
                            value != null ? value : each.defaultText().orElse(null),
                            own != null
                                    ? ConfigEntry.Source.THIS_BROKER
                                    : value != null
                                            ? ConfigEntry.Source.ALL_BROKERS
                                            : ConfigEntry.Source.DEFAULT,
                            false,
                            ConfigEntry.Type.LONG,
                            each.meaning()));
        }
        entries.addAll(DerivedConfigs.of(brokerId, live.now(), listeners));
        return entries;
    }

    private ConfigEntry entry(
            String name,
            Setting<?> setting,
            ConfigEntry.Type type,
            String documentation,
            UnaryOperator<Optional<String>> shown) {
        List<Layer> layers = live.layers(setting);
        return new ConfigEntry(
                name,
                text(layers.getFirst(), shown),
                source(layers.getFirst().source()),
                !setting.is(Trait.DYNAMIC),
                type,
                documentation,
                layers.stream()
                        .skip(1)
                        .map(layer ->
                                new ConfigEntry.Fallback(
                                        text(layer, shown), source(layer.source())))
                        .toList());
    }

    /** Tools such as Debezium create topics with the values that they read, so these must work. */
    private static Optional<String> forKafka(Known known, Optional<String> text, int replicas) {
        if (known.setting().equals(ClusterDefaultSettings.DEFAULT_REPLICATION_FACTOR)) {
            return text.map(value -> Integer.toString(Math.min(Integer.parseInt(value), replicas)));
        }
        return known.name().equals(TopicConfigs.MIN_INSYNC_REPLICAS) && text.isEmpty()
                ? Optional.of(Integer.toString(TopicConfigs.defaultMinIsr(replicas)))
                : text.map(known::toKafka);
    }

    private static @Nullable String text(Layer layer, UnaryOperator<Optional<String>> shown) {
        return shown.apply(layer.text()).orElse(null);
    }

    public static ConfigEntry.Source source(SettingValues.Source source) {
        return switch (source) {
            case THIS_BROKER -> ConfigEntry.Source.THIS_BROKER;
            case ALL_BROKERS -> ConfigEntry.Source.ALL_BROKERS;
            case AGREED, FLAG, ENVIRONMENT, FILE -> ConfigEntry.Source.BROKER;
            case DEFAULT -> ConfigEntry.Source.DEFAULT;
        };
    }

    /** What was set for all brokers, under both names. */
    public static List<ConfigEntry> setForAll(Map<String, String> stored) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (Setting<?> setting : Settings.with(Trait.DYNAMIC)) {
            String text = stored.get(setting.name());
            if (text != null) {
                entries.add(
                        forAll(setting.name(), text, ConfigEntry.Type.STRING, setting.meaning()));
                KafkaBrokerConfigs.KNOWN.stream()
                        .filter(known -> known.setting().equals(setting))
                        .map(known ->
                                forAll(
                                        known.name(),
                                        known.toKafka(text),
                                        known.type(),
                                        "Kafka's name for the setting " + setting.name() + "."))
                        .forEach(entries::add);
            }
        }
        for (Setting<Long> each : KafkaBrokerConfigs.WITHOUT_EFFECT) {
            String text = stored.get(each.name());
            if (text != null) {
                entries.add(forAll(each.name(), text, ConfigEntry.Type.LONG, each.meaning()));
            }
        }
        return entries;
    }

    private static ConfigEntry forAll(
            String name, String value, ConfigEntry.Type type, String documentation) {
        return new ConfigEntry(
                name, value, ConfigEntry.Source.ALL_BROKERS, false, type, documentation);
    }

    /** The name under which the metadata keeps a config that may be one of Kafka's. */
    public static String storedName(String name) {
        return KafkaBrokerConfigs.find(name).map(known -> known.setting().name()).orElse(name);
    }

    /**
     * The value as the metadata keeps it. Only the broker that it is for knows whether it fits
     * beside its other settings.
     *
     * @throws MlogException INVALID_REQUEST for a config that cannot be changed, INVALID_CONFIG for
     *     a value that is not allowed
     */
    public String checked(ConfigOwner owner, String name, String value) {
        Setting<?> setting =
                KafkaBrokerConfigs.findWithoutEffect(name)
                        .<Setting<?>>map(each -> each)
                        .orElseGet(() -> changeable(name));
        if (setting.is(Trait.SHARED) && !owner.equals(ConfigOwner.ALL_BROKERS)) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "%s cannot be set for one broker: set it for all brokers, without --node or with kafka-configs --entity-default"
                            .formatted(name));
        }
        try {
            String text =
                    KafkaBrokerConfigs.find(name)
                            .map(known -> known.fromKafka(value))
                            .orElse(value);
            String canonical = setting.canonical(text, "the requested change");
            if (owner.equals(ConfigOwner.ALL_BROKERS)
                    || owner.equals(ConfigOwner.broker(brokerId))) {
                live.check(setting, text);
            }
            // An older broker could not read a number with a unit.
            return setting.is(Trait.STORED) || setting.kind() instanceof ValueKind.WholeNumber
                    ? canonical
                    : text;
        } catch (ConfigRefusedException refused) {
            throw new MlogException(ErrorCode.INVALID_CONFIG, String.valueOf(refused.getMessage()));
        }
    }

    private Setting<?> changeable(String name) {
        return Settings.named(storedName(name))
                .filter(each -> each.is(Trait.DYNAMIC))
                .orElseThrow(() -> refusal(name));
    }

    private MlogException refusal(String name) {
        boolean known =
                Settings.named(storedName(name)).isPresent()
                        || DerivedConfigs.of(brokerId, live.now(), listeners).stream()
                                .anyMatch(each -> each.name().equals(name));
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "%s; these settings can be changed while a broker runs: %s"
                        .formatted(
                                known
                                        ? "'" + name + "' can only be set when the broker starts"
                                        : "there is no setting '" + name + "'",
                                Settings.with(Trait.DYNAMIC).stream()
                                        .map(Setting::name)
                                        .collect(Collectors.joining(", "))));
    }
}
