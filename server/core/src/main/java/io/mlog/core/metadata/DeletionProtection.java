package io.mlog.core.metadata;

import static io.mlog.core.metadata.image.TopicConfigs.CLEANUP_POLICY;

import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.ConfigChanged;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicBackups;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.List;

/**
 * The rules of the topic config {@code deletion.protection}. They read the config as it was before
 * a command, so one command cannot both remove the protection and delete records. The checks throw
 * {@link MlogException} POLICY_VIOLATION.
 */
public final class DeletionProtection {
    private DeletionProtection() {}

    /** Whether the rules apply to this topic. */
    public static boolean covers(MetadataImage image, TopicImage topic) {
        return image.level() >= MetadataLevel.KEPT_TOPICS && TopicConfigs.isProtected(topic);
    }

    /** Rejects a change of a protected topic, with a clause such as "it cannot be deleted". */
    public static void requireNone(MetadataImage image, TopicImage topic, String rejected) {
        if (covers(image, topic)) {
            throw rejection(topic.name(), rejected);
        }
    }

    /** The error for a change of a protected topic that the request has named. */
    public static MlogException rejection(String topic, String rejected) {
        return new MlogException(
                ErrorCode.POLICY_VIOLATION,
                "topic '%1$s' has deletion.protection=true, so %2$s: first remove the protection in a separate request, such as 'mlog topic alter %1$s --config deletion.protection=false'"
                        .formatted(topic, rejected));
    }

    /** Checks a change of a topic's own configs. */
    static void checkConfigs(MetadataImage image, TopicImage before, TopicImage after) {
        if (!covers(image, before)) {
            return;
        }
        for (String policy : List.of("delete", "compact")) {
            if (has(after, policy) && !has(before, policy)) {
                throw rejection(before.name(), "its cleanup.policy cannot gain '" + policy + "'");
            }
        }
        if (RetentionPolicy.of(image, after).isShorterThan(RetentionPolicy.of(image, before))) {
            throw rejection(before.name(), "its retention cannot be shortened");
        }
        if (TopicConfigs.enablesTiering(before.configs())
                && !TopicConfigs.enablesTiering(after.configs())) {
            throw rejection(before.name(), "its remote records cannot be deleted");
        }
        if (TopicBackups.isBackupOnly(before)
                && !TopicBackups.isBackupOnly(after)
                && !TopicConfigs.enablesTiering(after.configs())) {
            throw rejection(before.name(), "its backup cannot be deleted");
        }
    }

    /** Checks a change of settings. The error names no topic, because ACLs may hide it. */
    static void checkSettings(MetadataImage image, MetadataRecord change) {
        if (!keepRetention(image, List.of(change)).isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "the change would shorten the retention of a topic that has deletion.protection=true: first give each protected topic its own retention.ms and retention.bytes, or remove its protection; 'mlog export' shows the configs of all topics");
        }
    }

    /**
     * Stores the former limits in the protected topics whose default retention the change lowers. A
     * broker's startup value needs that, because it cannot be rejected.
     */
    static List<MetadataRecord> keepRetention(MetadataImage image, List<MetadataRecord> change) {
        if (image.level() < MetadataLevel.KEPT_TOPICS) {
            return List.of();
        }
        MetadataImage changed = ImageReplay.replay(image, change);
        if (!RetentionPolicy.byDefault(changed).isShorterThan(RetentionPolicy.byDefault(image))) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            if (covers(image, topic)) {
                RetentionPolicy.of(changed, topic)
                        .configsFor(RetentionPolicy.of(image, topic))
                        .forEach((name, value) ->
                                records.add(new ConfigChanged(topic.name(), name, value)));
            }
        }
        return List.copyOf(records);
    }

    private static boolean has(TopicImage topic, String policy) {
        return topic.configs().getOrDefault(CLEANUP_POLICY, "delete").contains(policy);
    }
}
