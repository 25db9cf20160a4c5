package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.List;

/**
 * The dead letters of a share group that have been neither replayed nor skipped.
 *
 * @param topic the dead-letter topic
 * @param deleted at most how many were deleted while they were pending
 */
public record PendingDeadLetters(String topic, long count, Accuracy accuracy, long deleted) {
    /** What {@code count} means. */
    public enum Accuracy {
        EXACT,
        /**
         * It may include records that are not pending dead letters of this group, because not all
         * could be read.
         */
        AT_MOST,
        /** It leaves out partitions that could not be examined. */
        UNKNOWN
    }

    /** The count for a table: {@code 12}, {@code <=5000} or {@code ?}. */
    public String text() {
        return switch (accuracy) {
            case EXACT -> Long.toString(count);
            case AT_MOST -> "<=" + count;
            case UNKNOWN -> "?";
        };
    }

    /** The findings about these dead letters of a group. */
    public List<Diagnosis> diagnoses(GroupLag lag) {
        String group = lag.group().group();
        List<Diagnosis> found = new ArrayList<>();
        if (deleted > 0) {
            // A group that discards failed records does not need to keep every one.
            boolean keepsAll =
                    lag.share()
                            .map(share -> share.configs().get("errors.deadletterqueue.wait.enable"))
                            .filter(Boolean::parseBoolean)
                            .isPresent();
            Remedy keep =
                    Remedy.of("topic alter")
                            .topic(topic)
                            .with("--config", "retention.ms=-1", "--config", "retention.bytes=-1");
            found.add(
                    Diagnosis.of(
                            Finding.of(
                                    keepsAll ? Finding.WARNING : Finding.NOTE,
                                    FindingCause.DEAD_LETTERS_DELETED,
                                    "group",
                                    group,
                                    0,
                                    "%s: up to %s deleted from %s before a replay. To keep dead letters and acknowledge the loss, run %s."
                                            .formatted(
                                                    group,
                                                    Plural.of(
                                                            deleted,
                                                            "dead letter was",
                                                            "dead letters were"),
                                                    topic,
                                                    Remedy.line(List.of(keep, acceptLoss(group))))),
                            keep,
                            acceptLoss(group)));
        }
        if (count > 0 || accuracy == Accuracy.UNKNOWN) {
            Remedy replay = Remedy.of("queue replay").option("--group", group);
            String state =
                    accuracy == Accuracy.UNKNOWN
                            ? "the pending dead letters in %s cannot be counted now"
                                    .formatted(topic)
                            : "%s%s pending in %s"
                                    .formatted(
                                            accuracy == Accuracy.AT_MOST ? "up to " : "",
                                            Plural.of(count, "dead letter is", "dead letters are"),
                                            topic);
            found.add(
                    Diagnosis.of(
                            Finding.of(
                                    Finding.NOTE,
                                    FindingCause.DEAD_LETTERS_PENDING,
                                    "group",
                                    group,
                                    0,
                                    "%s: %s. To see the failed jobs and send them again, run %s."
                                            .formatted(group, state, replay)),
                            replay));
        }
        return found;
    }

    private static Remedy acceptLoss(String group) {
        return Remedy.of("group accept-loss").option("--group", group);
    }
}
