package io.mlog.core.tiering;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.model.InternalTopics;
import java.util.Map;

/** The part that a topic has in the cluster's backup. */
public enum Coverage {
    /** Its records are uploaded before the group state that was written after them. */
    RECORDS,
    /** Committed offsets or share state, which must not be newer than the uploaded records. */
    GROUP_STATE,
    /** It delays its uploads on purpose, so group state does not wait for it. */
    DELAYED,
    /** Its new records are not uploaded. */
    NONE;

    public static Coverage of(TopicImage topic, String schemasTopic) {
        TierPolicy policy =
                TierPolicy.of(
                        topic.name(), TopicSettings.of(topic, Map.of()), true, schemasTopic, 0);
        if (!policy.uploads()) {
            return NONE;
        }
        if (isGroupState(topic.name())) {
            return GROUP_STATE;
        }
        return TierPlan.isDelayed(policy) ? DELAYED : RECORDS;
    }

    public static boolean isGroupState(String topic) {
        return topic.equals(InternalTopics.CONSUMER_OFFSETS)
                || topic.equals(InternalTopics.SHARE_GROUP_STATE);
    }
}
