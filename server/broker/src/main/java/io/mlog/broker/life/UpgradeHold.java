package io.mlog.broker.life;

import io.mlog.config.BalanceSettings;
import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.Setting;
import io.mlog.config.Settings;
import io.mlog.core.metadata.balance.BalanceMode;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides when the metadata version rises, and reports an upgrade that {@code max-metadata-version}
 * holds back. Any thread.
 */
public record UpgradeHold(LiveConfig live, Supplier<MetadataImage> metadata) implements Feature {
    private static final Setting<Long> LIMIT = Settings.MAX_METADATA_VERSION;

    /**
     * The command that applies a starting broker's hold to all brokers, so that the hold does not
     * depend on which broker is the controller.
     */
    public static Optional<MetadataCommand> toStore(MetadataImage image, BrokerConfig started) {
        long hold = started.settings().of(LIMIT);
        if (hold == 0
                || Math.max(hold, image.level()) >= MetadataLevel.NEWEST
                || image.level() < MetadataLevel.OLDEST) {
            return Optional.empty();
        }
        boolean superseded =
                stored(new LiveConfig(started), LIMIT, image, ConfigOwner.ALL_BROKERS)
                        .filter(limit -> hold < image.level() || (limit > 0 && limit <= hold))
                        .isPresent();
        return superseded
                ? Optional.empty()
                : Optional.of(forAllBrokers(LIMIT, Long.toString(hold)));
    }

    /** The controller's next command toward a newer metadata version; empty if none is due. */
    public Optional<MetadataCommand> nextStep(MetadataImage image) {
        int target =
                Math.min(MetadataLevel.knownToAll(image.brokers().values()), limit(live, image));
        if (target <= image.level()) {
            return Optional.empty();
        }
        // Only a broker knows whether a startup setting has replaced the default.
        BalanceMode mode =
                stored(live, BalanceSettings.BALANCE, image, ConfigOwner.ALL_BROKERS)
                        .orElseGet(() -> live.started().settings().of(BalanceSettings.BALANCE));
        if (mode == BalanceMode.AUTO && mode.in(image) == BalanceMode.ADVISE) {
            return Optional.of(forAllBrokers(BalanceSettings.BALANCE, "advise"));
        }
        return Optional.of(new MetadataCommand.RaiseLevel(target));
    }

    /** The highest metadata version that every broker's setting allows. */
    static int limit(LiveConfig live, MetadataImage image) {
        // A starting broker can be the controller before its settings follow the metadata.
        long common =
                stored(live, LIMIT, image, ConfigOwner.ALL_BROKERS)
                        .orElseGet(() -> live.now().settings().of(LIMIT));
        return (int)
                image.brokers().keySet().stream()
                        .mapToLong(id ->
                                stored(live, LIMIT, image, ConfigOwner.broker(id)).orElse(common))
                        .filter(limit -> limit > 0)
                        .min()
                        .orElse(MetadataLevel.NEWEST);
    }

    private static <T> Optional<T> stored(
            LiveConfig live, Setting<T> setting, MetadataImage image, ConfigOwner owner) {
        return Optional.ofNullable(image.configs(owner).get(setting.name()))
                .map(text -> live.parse(setting, text));
    }

    private static MetadataCommand forAllBrokers(Setting<?> setting, String value) {
        return new MetadataCommand.SetConfigs(
                ConfigOwner.ALL_BROKERS, false, List.of(new ConfigEdit.Put(setting.name(), value)));
    }

    @Override
    public void report(FindingReport report) {
        MetadataImage image = metadata.get();
        int supported = MetadataLevel.knownToAll(image.brokers().values());
        if (supported > image.level() && supported > limit(live, image)) {
            Remedy finish = Remedy.of("cluster finish-upgrade");
            report.cluster(
                    FindingReport.Level.ADVICE,
                    FindingCause.UPGRADE_HELD,
                    "All brokers support metadata version %d, but max-metadata-version holds the cluster at version %d, without the newer features. When you no longer need to roll back, run %s."
                            .formatted(supported, image.level(), finish),
                    finish);
        }
    }
}
