package io.mlog.services.text;

import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ByteSize;
import io.mlog.model.TopicId;
import java.time.Instant;
import java.util.Optional;
import java.util.StringJoiner;

/** States how long users have to read a topic that comes back, before its retention applies. */
public final class GraceText {
    private GraceText() {}

    /** The sentences about a live topic; empty unless its grace holds back a limit. */
    public static Optional<String> ofTopic(MetadataImage image, TopicImage topic, long nowMs) {
        KeptImage.Grace grace = image.kept().graces().get(topic.id());
        RetentionPolicy policy = RetentionPolicy.of(image, topic);
        if (grace == null || policy.equals(RetentionPolicy.UNLIMITED)) {
            return Optional.empty();
        }
        long untilMs = grace.untilMs(KeptImage.windowMs(image), nowMs);
        return Optional.of(
                spared(topic.name(), "until " + Instant.ofEpochSecond(untilMs / 1000), policy));
    }

    /**
     * The sentences about the entry with this ID, before or after its undeletion as {@code name}.
     */
    public static Optional<String> ofUndeletion(
            MetadataImage image, TopicId id, String name, long nowMs) {
        Optional<TopicImage> live = image.topic(id);
        Optional<RetentionPolicy> policy =
                live.map(topic -> RetentionPolicy.of(image, topic))
                        .or(() ->
                                image.kept()
                                        .topic(id)
                                        .filter(kept -> kept.cause() instanceof KeptTopic.Deletion)
                                        .map(kept -> RetentionPolicy.of(image, kept)))
                        .filter(limits -> !limits.equals(RetentionPolicy.UNLIMITED));
        if (image.level() < MetadataLevel.RETENTION_GRACE) {
            return policy.map(limits ->
                    "The retention of %s (%s) applies at its next check, because a delay needs metadata version %d. To keep older records, raise the retention right after the undeletion."
                            .formatted(name, limits(limits), MetadataLevel.RETENTION_GRACE));
        }
        String period = "for " + DurationWords.of(KeptImage.windowMs(image));
        return live.isPresent()
                ? ofTopic(image, live.get(), nowMs)
                : policy.map(limits -> spared(name, period, limits));
    }

    private static String spared(String topic, String period, RetentionPolicy policy) {
        return "Retention deletes nothing from %s %s, unless a disk fills up. Its limit of %s then applies again. To keep the records longer, raise the retention before that."
                .formatted(topic, period, limits(policy));
    }

    /** The limits in words, such as "7 days or 1.0 GB". */
    public static String limits(RetentionPolicy policy) {
        StringJoiner limits = new StringJoiner(" or ");
        if (policy.ms() >= 0) {
            limits.add(DurationWords.of(policy.ms()));
        }
        if (policy.bytes() >= 0) {
            limits.add(ByteSize.of(policy.bytes()));
        }
        return limits.toString();
    }
}
