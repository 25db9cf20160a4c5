package io.mlog.broker.life;

import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.Settings;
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

/** Applies {@code max-metadata-version}, and reports an upgrade that it holds back. Any thread. */
public record UpgradeHold(LiveConfig live, Supplier<MetadataImage> metadata) implements Feature {
    private static final String NAME = Settings.MAX_METADATA_VERSION.name();

    /**
     * The command that applies a starting broker's hold to all brokers, so that the hold does not
     * depend on which broker is the controller.
     */
    public static Optional<MetadataCommand> toStore(MetadataImage image, BrokerConfig started) {
        long hold = started.settings().of(Settings.MAX_METADATA_VERSION);
        if (hold == 0
                || Math.max(hold, image.level()) >= MetadataLevel.NEWEST
                || image.level() < MetadataLevel.OLDEST) {
            return Optional.empty();
        }
        boolean superseded =
                stored(new LiveConfig(started), image, ConfigOwner.ALL_BROKERS)
                        .filter(limit -> hold < image.level() || (limit > 0 && limit <= hold))
                        .isPresent();
        return superseded
                ? Optional.empty()
                : Optional.of(
                        new MetadataCommand.SetConfigs(
                                ConfigOwner.ALL_BROKERS,
                                false,
                                List.of(new ConfigEdit.Put(NAME, Long.toString(hold)))));
    }

    /** The highest metadata version that every broker's setting allows. */
    public int limit(MetadataImage image) {
        return limit(live, image);
    }

    static int limit(LiveConfig live, MetadataImage image) {
        // A starting broker can be the controller before its settings follow the metadata.
        long common =
                stored(live, image, ConfigOwner.ALL_BROKERS)
                        .orElseGet(() -> live.now().settings().of(Settings.MAX_METADATA_VERSION));
        return (int)
                image.brokers().keySet().stream()
                        .mapToLong(id -> stored(live, image, ConfigOwner.broker(id)).orElse(common))
                        .filter(limit -> limit > 0)
                        .min()
                        .orElse(MetadataLevel.NEWEST);
    }

    private static Optional<Long> stored(LiveConfig live, MetadataImage image, ConfigOwner owner) {
        return Optional.ofNullable(image.configs(owner).get(NAME))
                .map(text -> live.parse(Settings.MAX_METADATA_VERSION, text));
    }

    @Override
    public void report(FindingReport report) {
        MetadataImage image = metadata.get();
        int supported = MetadataLevel.knownToAll(image.brokers().values());
        if (supported > image.level() && supported > limit(image)) {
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
