package io.mlog.cli.apply;

import static io.mlog.core.metadata.image.TopicConfigs.CLEANUP_POLICY;
import static io.mlog.core.metadata.image.TopicConfigs.DELETE_RETENTION_MS;
import static io.mlog.core.metadata.image.TopicConfigs.MAX_COMPACTION_LAG_MS;
import static io.mlog.core.metadata.image.TopicConfigs.MIN_COMPACTION_LAG_MS;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_STORAGE_ENABLE;
import static io.mlog.core.metadata.image.TopicConfigs.RETENTION_BYTES;
import static io.mlog.core.metadata.image.TopicConfigs.RETENTION_MS;
import static io.mlog.core.metadata.image.TopicConfigs.UNCLEAN_LEADER_ELECTION;

import io.mlog.core.metadata.image.DeadLetterConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Explains how a change of effective configs can discard records. */
record RecordLoss(Map<String, String> before, Map<String, String> after) {
    static final String ACCEPTS_DEAD_LETTERS = "errors.deadletterqueue.group.enable";

    /** The configs that {@link #ofTopic} compares. */
    static final Set<String> TOPIC_CONFIGS =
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
    List<String> ofTopic() {
        List<String> reasons = new ArrayList<>();
        if (cleans(after, "delete")) {
            if (!cleans(before, "delete")) {
                reasons.add("retention starts to delete records");
            }
            Stream.of(RETENTION_MS, RETENTION_BYTES)
                    .filter(this::falls)
                    .forEach(name -> reasons.add(fall(name) + ", which deletes older records"));
        }
        if (cleans(after, "compact")) {
            if (!cleans(before, "compact")) {
                reasons.add("compaction starts to delete all but the latest record of each key");
            }
            Stream.of(DELETE_RETENTION_MS, MIN_COMPACTION_LAG_MS, MAX_COMPACTION_LAG_MS)
                    .filter(this::falls)
                    .forEach(name ->
                            reasons.add(fall(name) + ", so compaction deletes records sooner"));
        }
        if (turnsOff(ACCEPTS_DEAD_LETTERS)) {
            reasons.add("share groups discard the dead letters that this topic no longer accepts");
        }
        if (turnsOff(REMOTE_STORAGE_ENABLE)) {
            reasons.add("disabling tiering deletes the records in the remote store");
        }
        if (!isOn(before, UNCLEAN_LEADER_ELECTION) && isOn(after, UNCLEAN_LEADER_ELECTION)) {
            reasons.add("an unclean election can lose acknowledged records");
        }
        return reasons;
    }

    List<String> ofGroup() {
        List<String> reasons = new ArrayList<>();
        boolean hadDeadLetters = new DeadLetterConfigs(before).topic().isPresent();
        boolean hasDeadLetters = new DeadLetterConfigs(after).topic().isPresent();
        if (!hasDeadLetters && falls(DELIVERY_LIMIT)) {
            reasons.add(fall(DELIVERY_LIMIT) + ", so failed records are discarded sooner");
        }
        if (hadDeadLetters && !hasDeadLetters) {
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
    List<String> ofSettings() {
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

    private boolean falls(String name) {
        return limit(after, name) < limit(before, name);
    }

    private String fall(String name) {
        return "%s falls from %s to %d"
                .formatted(
                        name,
                        limit(before, name) == Long.MAX_VALUE ? "unlimited" : before.get(name),
                        limit(after, name));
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
