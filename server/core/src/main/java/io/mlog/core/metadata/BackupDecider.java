package io.mlog.core.metadata;

import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.TopicBackups;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the cluster's {@link TopicBackups}, and when a topic may begin or end its backup.
 *
 * <p>Invariant: a remote log becomes a mere backup only if no replica depends on it.
 */
final class BackupDecider {
    private BackupDecider() {}

    static Decision backUpAll(MetadataImage image) {
        LevelDecider.require(image, MetadataLevel.TOPIC_BACKUPS);
        return Decision.accept(advance(image, TopicBackups.BY_DEFAULT));
    }

    /** Lets topics opt in, if the image has both a store and the metadata version for that. */
    static List<MetadataRecord> raise(MetadataImage image) {
        return image.level() >= MetadataLevel.TOPIC_BACKUPS
                        && image.remote().identity().isRecorded()
                ? advance(image, TopicBackups.ON_REQUEST)
                : List.of();
    }

    /** A topic whose tiered records are still being deleted opts out. */
    private static List<MetadataRecord> advance(MetadataImage image, TopicBackups next) {
        if (image.defaults().backups().compareTo(next) >= 0) {
            return List.of();
        }
        var change = new MetadataRecord.DefaultsChanged(image.defaults().withBackups(next));
        MetadataImage changed = ImageReplay.replay(image, List.of(change));
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            if (hidesRecords(image, topic, TopicDecider.existing(changed, topic.name()))) {
                records.add(
                        new MetadataRecord.ConfigChanged(
                                topic.name(), TopicConfigs.REMOTE_BACKUP_ENABLE, "false"));
            }
        }
        records.addAll(DefaultsDecider.withEffects(ImageReplay.replay(image, records), change));
        return List.copyOf(records);
    }

    /**
     * Rejects a change of a topic's configs that begins a backup while a replica needs the store.
     */
    static void checkBeginning(MetadataImage image, TopicImage before, TopicImage after) {
        if (hidesRecords(image, before, after)) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "replicas of topic '%s' may still need its tiered records, so its backup cannot begin yet: set remote.backup.enable=false, and change that when 'mlog topic describe' shows no remote records"
                            .formatted(before.name()));
        }
    }

    /**
     * Rejects the deletion of a backup as the side effect of another config, because Kafka's tools
     * expect {@code remote.storage.enable=false} to be harmless on a topic without tiering.
     */
    static void requireConfirmedEnd(TopicImage after) {
        if (TopicBackups.explicitChoice(after.configs()).isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "this change deletes the backup of topic '%s': also set remote.backup.enable=false to confirm that, or remote.backup.enable=true to keep the backup"
                            .formatted(after.name()));
        }
    }

    /** Whether consumers would stop reading remote records that some replica may lack. */
    private static boolean hidesRecords(MetadataImage image, TopicImage before, TopicImage after) {
        return TopicBackups.isBackupOnly(after)
                && !TopicBackups.isBackupOnly(before)
                && image.remote().of(before.id()).keySet().stream()
                        .anyMatch(index ->
                                image.remote().mayServeReplicas(before, index, after.configs()));
    }
}
