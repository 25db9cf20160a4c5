package io.mlog.config;

import io.mlog.config.Setting.Trait;
import io.mlog.config.SettingValues.Source;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration in force: what the broker was started with, and over it what the metadata keeps
 * for all brokers and for this one. Any thread.
 */
public final class LiveConfig {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);

    private final BrokerConfig started;
    private final List<Consumer<BrokerConfig>> listeners = new CopyOnWriteArrayList<>();
    private volatile Stored stored = new Stored(Map.of(), Map.of(), Map.of());
    private volatile BrokerConfig now;
    private long followedIndex; // guarded by this

    /** What the metadata keeps: agreed at startup, set for all brokers, set for this one. */
    private record Stored(
            Map<String, String> agreed, Map<String, String> all, Map<String, String> own) {}

    /** A value of a setting as text, which holds when nothing stronger does. */
    public record Layer(Optional<String> text, Source source) {}

    public LiveConfig(BrokerConfig started) {
        this.started = started;
        this.now = withoutStored(started);
    }

    /** What the broker was started with. */
    public BrokerConfig started() {
        return started;
    }

    public BrokerConfig now() {
        return now;
    }

    /** Calls {@code listener} at once, and after each change; it must not block. */
    public synchronized void listen(Consumer<BrokerConfig> listener) {
        listeners.add(listener);
        listener.accept(now);
    }

    /** Takes over what a newer image has for the broker of that number. */
    public synchronized void follow(MetadataImage image, int brokerId) {
        if (image.appliedIndex() < followedIndex) {
            return; // At startup, two threads deliver images.
        }
        followedIndex = image.appliedIndex();
        Map<String, String> all = image.configs(ConfigOwner.ALL_BROKERS);
        Stored newer =
                new Stored(
                        image.defaults().agreed(),
                        all,
                        image.configs(ConfigOwner.broker(brokerId)));
        if (!newer.equals(stored)) {
            update(newer);
        }
    }

    private void update(Stored newer) {
        BrokerConfig agreed = over(withoutStored(started), newer.agreed, Source.AGREED);
        BrokerConfig changed =
                over(over(agreed, newer.all, Source.ALL_BROKERS), newer.own, Source.THIS_BROKER);
        stored = newer;
        now = changed;
        listeners.forEach(listener -> listener.accept(changed));
    }

    /** This broker's value of a stored setting counts only through the metadata. */
    private static BrokerConfig withoutStored(BrokerConfig config) {
        return config.settings().stored().isEmpty()
                ? config
                : BrokerConfig.from(config.settings().withoutStored());
    }

    /**
     * Checks a value that is to be set while this broker runs.
     *
     * @throws ConfigRefusedException when it is not allowed, or not beside the other settings
     */
    public void check(Setting<?> setting, String text) {
        TieringDefaults.requireWithinRetention(
                now.with(setting, text, Source.THIS_BROKER).settings(), List.of(setting));
    }

    /** The value of a dynamic setting that the metadata stores as {@code text}. */
    public <T> T parse(Setting<T> setting, String text) {
        return over(started, Map.of(setting.name(), text), Source.ALL_BROKERS)
                .settings()
                .of(setting);
    }

    /** A value that does not fit this broker is left out, since its others are to hold anyhow. */
    private static BrokerConfig over(
            BrokerConfig config, Map<String, String> values, Source source) {
        BrokerConfig result = config;
        for (Map.Entry<String, String> value : new TreeMap<>(values).entrySet()) {
            Optional<Setting<?>> setting =
                    Settings.named(value.getKey()).filter(each -> each.is(Trait.DYNAMIC));
            if (setting.isPresent()) {
                try {
                    result = result.with(setting.get(), value.getValue(), source);
                } catch (ConfigRefusedException refused) {
                    LOG.error("this broker ignores a dynamic setting: {}", refused.getMessage());
                }
            }
        }
        return result;
    }

    /** The values that a setting has, the one in force first and the default last. */
    public List<Layer> layers(Setting<?> setting) {
        List<Layer> layers = new ArrayList<>();
        Stored present = stored;
        BrokerConfig inForce = now;
        for (Source source : List.of(Source.THIS_BROKER, Source.ALL_BROKERS)) {
            String text =
                    (source == Source.THIS_BROKER ? present.own : present.all).get(setting.name());
            boolean holds = !layers.isEmpty() || inForce.settings().sourceOf(setting) == source;
            if (text != null && holds) {
                layers.add(new Layer(Optional.of(text), source));
            }
        }
        SettingValues atStart = started.settings();
        String agreed = present.agreed.get(setting.name());
        if (agreed != null) {
            layers.add(new Layer(Optional.of(agreed), Source.AGREED));
        } else if (!setting.is(Trait.STORED) && atStart.sourceOf(setting) != Source.DEFAULT) {
            layers.add(new Layer(atStart.textOf(setting), atStart.sourceOf(setting)));
        }
        // The default of data-dir depends on the user, so the setting has no text for it.
        Optional<String> computed =
                atStart.sourceOf(setting) == Source.DEFAULT
                        ? atStart.textOf(setting)
                        : Optional.empty();
        layers.add(new Layer(setting.defaultText().or(() -> computed), Source.DEFAULT));
        return layers;
    }
}
