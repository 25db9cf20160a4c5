package io.mlog.broker.shares;

import io.mlog.broker.feature.FeatureContext;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.groups.embed.OwnGroupConfigs;
import io.mlog.services.FindingReport;
import io.mlog.services.text.ShellWord;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that records were deleted before a share group received them. The first such loss is
 * stored as a config of the group, so it outlasts restarts until an operator removes the config.
 * Any thread.
 */
final class DeletedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedRecords.class);
    private static final String CONFIG = OwnGroupConfigs.DELETED_RECORDS;

    private DeletedRecords() {}

    static void note(FeatureContext broker, String group, String offsets) {
        LOG.warn("{} were deleted before share group '{}' received them", offsets, group);
        MetadataImage image = broker.log().image();
        ConfigOwner owner = ConfigOwner.group(group);
        if (image.level() >= MetadataLevel.SAFEGUARDS
                && !image.configs(owner).containsKey(CONFIG)) {
            var _ =
                    broker.log()
                            .submit(
                                    new SetConfigs(
                                            owner,
                                            false,
                                            List.of(new ConfigEdit.Put(CONFIG, offsets))))
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    LOG.warn("cannot set {} of group '{}'", CONFIG, group, failure);
                                }
                            });
        }
    }

    static void report(MetadataImage image, FindingReport report) {
        image.configs()
                .forEach((owner, configs) -> {
                    String offsets = configs.get(CONFIG);
                    if (offsets != null) {
                        report.group(
                                FindingReport.Level.WARNING,
                                "DELETED_BEFORE_DELIVERY",
                                owner.name(),
                                "%s: records were deleted before the group received them, beginning with %s. Raise the topic's retention, or add workers. To acknowledge the loss, run mlog config --group=%s --set %s=."
                                        .formatted(
                                                owner.name(),
                                                offsets,
                                                ShellWord.of(owner.name()),
                                                CONFIG));
                    }
                });
    }
}
