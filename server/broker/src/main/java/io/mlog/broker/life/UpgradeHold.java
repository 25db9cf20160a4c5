package io.mlog.broker.life;

import io.mlog.broker.config.LiveConfig;
import io.mlog.broker.config.Settings;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.services.Feature;
import io.mlog.services.FindingReport;
import java.util.stream.Stream;

/** Applies {@code max-metadata-version}, and reports an upgrade that it holds back. Any thread. */
public record UpgradeHold(LiveConfig live, int brokerId, MetadataLog log) implements Feature {
    /** The highest metadata version to which this broker, as controller, may raise the image. */
    public int limit(MetadataImage image) {
        // A starting broker can be the controller before its settings follow the metadata.
        String name = Settings.MAX_METADATA_VERSION.name();
        long limit =
                Stream.of(ConfigOwner.broker(brokerId), ConfigOwner.ALL_BROKERS)
                        .flatMap(owner -> Stream.ofNullable(image.configs(owner).get(name)))
                        .findFirst()
                        .map(text -> live.parse(Settings.MAX_METADATA_VERSION, text))
                        .orElseGet(() -> live.now().settings().of(Settings.MAX_METADATA_VERSION));
        return limit == 0 ? MetadataLevel.NEWEST : (int) limit;
    }

    @Override
    public void report(FindingReport report) {
        MetadataImage image = log.image();
        int supported = MetadataLevel.knownToAll(image.brokers().values());
        if (supported > image.level() && supported > limit(image)) {
            report.cluster(
                    FindingReport.Level.ADVICE,
                    "UPGRADE_HELD",
                    "All brokers support metadata version %d, but max-metadata-version holds the cluster at version %d, without the newer features. When you no longer need to roll back, run mlog cluster finish-upgrade."
                            .formatted(supported, image.level()));
        }
    }
}
