package io.mlog.services.topics;

import static io.mlog.core.metadata.image.TopicConfigs.CLEANUP_POLICY;
import static io.mlog.core.metadata.image.TopicConfigs.DELETE_RETENTION_MS;
import static io.mlog.core.metadata.image.TopicConfigs.MAX_COMPACTION_LAG_MS;
import static io.mlog.core.metadata.image.TopicConfigs.MIN_COMPACTION_LAG_MS;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_BACKUP_ENABLE;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_STORAGE_ENABLE;
import static io.mlog.core.metadata.image.TopicConfigs.RETENTION_BYTES;
import static io.mlog.core.metadata.image.TopicConfigs.RETENTION_MS;
import static io.mlog.core.metadata.image.TopicConfigs.UNCLEAN_LEADER_ELECTION;

import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.model.ByteSize;
import io.mlog.services.text.DurationWords;
import io.mlog.services.text.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Explains how a change of effective configs can discard records. */
public record RecordLoss(Map<String, String> before, Map<String, String> after) {
    public static final String ACCEPTS_DEAD_LETTERS = "errors.deadletterqueue.group.enable";

    /** The configs that {@link #ofTopic} compares. */
    public static final Set<String> TOPIC_CONFIGS =
            Set.of(
                    CLEANUP_POLICY,
                    RETENTION_MS,
                    RETENTION_BYTES,
                    DELETE_RETENTION_MS,
                    MIN_COMPACTION_LAG_MS,
                    MAX_COMPACTION_LAG_MS,
                    REMOTE_STORAGE_ENABLE,
                    UNCLEAN_LEADER_ELECTION);

    private static final String DELIVERY_LIMIT = "share.delivery.count.limit";
    private static final String WAIT = "errors.deadletterqueue.wait.enable";

    /** The reasons for a topic; empty if no record is at risk. */
    public List<String> ofTopic() {
        return Stream.of(ofRetention(), ofCompaction(), ofTiering(), ofRisks())
                .flatMap(List::stream)
                .toList();
    }

    /** Why retention deletes more records of a topic. */
    public List<String> ofRetention() {
        List<String> reasons = new ArrayList<>();
        if (cleans(after, "delete")) {
            if (!cleans(before, "delete")) {
                reasons.add("retention starts to delete records" + keptLimits());
            }
            Stream.of(RETENTION_MS, RETENTION_BYTES)
                    .filter(this::falls)
                    .forEach(name -> reasons.add(fall(name) + ", which deletes older records"));
        }
        return reasons;
    }

    /** Why compaction deletes more records of a topic. */
    public List<String> ofCompaction() {
        List<String> reasons = new ArrayList<>();
        if (cleans(after, "compact")) {
            if (!cleans(before, "compact")) {
                reasons.add("compaction starts to delete all but the latest record of each key");
            }
            Stream.of(DELETE_RETENTION_MS, MIN_COMPACTION_LAG_MS, MAX_COMPACTION_LAG_MS)
                    .filter(this::falls)
                    .forEach(name ->
                            reasons.add(fall(name) + ", so compaction deletes records sooner"));
        }
        return reasons;
    }

    /** Why the remote records of a topic are deleted. */
    public List<String> ofTiering() {
        return turnsOff(REMOTE_STORAGE_ENABLE)
                ? List.of("disabling tiering deletes the records in the remote store")
                : List.of();
    }

    /** The reasons that delete nothing now, but can lose records of a topic later. */
    public List<String> ofRisks() {
        List<String> reasons = new ArrayList<>();
        if (turnsOff(ACCEPTS_DEAD_LETTERS)) {
            reasons.add("share groups discard the dead letters that this topic no longer accepts");
        }
        if (turnsOff(REMOTE_BACKUP_ENABLE)
                && !isOn(before, REMOTE_STORAGE_ENABLE)
                && !isOn(after, REMOTE_STORAGE_ENABLE)) {
            reasons.add("the topic's backup is deleted, so a restore brings the topic back empty");
        }
        if (!isOn(before, UNCLEAN_LEADER_ELECTION) && isOn(after, UNCLEAN_LEADER_ELECTION)) {
            reasons.add("an unclean election can lose acknowledged records");
        }
        return reasons;
    }

    /** The reasons for a share group. */
    public List<String> ofGroup() {
        List<String> reasons = new ArrayList<>();
        boolean hadDeadLetters = new DeadLetterConfigs(before).topic().isPresent();
        boolean hasDeadLetters = new DeadLetterConfigs(after).topic().isPresent();
        boolean discards = !hasDeadLetters && !isOn(after, WAIT);
        if (discards && falls(DELIVERY_LIMIT)) {
            reasons.add(fall(DELIVERY_LIMIT) + ", so failed records are discarded sooner");
        }
        if (discards && (hadDeadLetters || isOn(before, WAIT))) {
            reasons.add("without a dead-letter topic, failed records are discarded");
        }
        if (hasDeadLetters && turnsOff(DeadLetterConfigs.COPY)) {
            reasons.add("dead letters no longer keep the key and value");
        }
        if (hasDeadLetters && turnsOff(WAIT)) {
            reasons.add("records that the dead-letter topic rejects are discarded");
        }
        return reasons;
    }

    /** For the settings that are not defaults of topic configs. */
    public List<String> ofSettings() {
        String prefix = "dead-letter-topic-prefix";
        boolean narrower =
                !before.getOrDefault(prefix, "").startsWith(after.getOrDefault(prefix, ""));
        return narrower || turnsOff("dead-letter-auto-create")
                ? List.of(
                        "share groups discard failed records if their dead-letter topic is missing or lacks the prefix")
                : List.of();
    }

    private static boolean cleans(Map<String, String> configs, String policy) {
        return configs.getOrDefault(CLEANUP_POLICY, "delete").contains(policy);
    }

    private boolean turnsOff(String name) {
        return isOn(before, name) && !isOn(after, name);
    }

    private static boolean isOn(Map<String, String> configs, String name) {
        return Boolean.parseBoolean(configs.getOrDefault(name, "").strip());
    }

    /** The new value of a limit; {@link Long#MAX_VALUE} if there is no limit. */
    public long limitAfter(String name) {
        return limit(after, name);
    }

    private boolean falls(String name) {
        return limit(after, name) < limit(before, name);
    }

    private String fall(String name) {
        long from = limit(before, name);
        long to = limit(after, name);
        boolean unlimited = from == Long.MAX_VALUE;
        return "%s falls from %s to %d%s"
                .formatted(
                        name,
                        unlimited ? "unlimited" : Long.toString(from),
                        to,
                        inWords(name, to)
                                .map(words ->
                                        unlimited
                                                ? words
                                                : inWords(name, from).orElseThrow()
                                                        + " to "
                                                        + words)
                                .map(words -> " (" + words + ")")
                                .orElse(""));
    }

    /** The limits that had no effect without the policy {@code delete}, and do not fall. */
    private String keptLimits() {
        StringJoiner limits = new StringJoiner(" and ", " by ", "").setEmptyValue("");
        for (String name : List.of(RETENTION_MS, RETENTION_BYTES)) {
            long limit = limit(after, name);
            if (limit < Long.MAX_VALUE && !falls(name)) {
                limits.add("%s=%d (%s)".formatted(name, limit, inWords(name, limit).orElseThrow()));
            }
        }
        return limits.toString();
    }

    private static Optional<String> inWords(String name, long value) {
        return Unit.of(name)
                .map(unit -> unit == Unit.BYTES ? ByteSize.of(value) : DurationWords.of(value));
    }

    /**
     * A negative value means no limit. The broker's validation reports a value that is no number.
     */
    private static long limit(Map<String, String> configs, String name) {
        try {
            long value = Long.parseLong(configs.getOrDefault(name, "-1").strip());
            return value < 0 ? Long.MAX_VALUE : value;
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }
}
