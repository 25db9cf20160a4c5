package io.mlog.admin;

import io.mlog.client.AdminClient;
import io.mlog.client.ClusterCaller;
import io.mlog.client.LiveNodes;
import io.mlog.client.ShareStart;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.RecordFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sends a share group's dead letters back to their topics. One thread. The methods block, and throw
 * {@link MlogException}.
 *
 * <p>A dead letter is <em>pending</em> until it is replayed or skipped. Progress is committed after
 * the records are stored, so a failure loses nothing and repeats at most 100 records.
 *
 * <pre>{@code
 * Replay replay = new Replay(admin, "workers", Optional.empty(), RecordFilter.ALL);
 * List<Replay.Range> rest = replay.ranges();
 * while (!rest.isEmpty()) {
 *     rest = replay.step(Replay.Action.SEND, rest).rest();
 * }
 * }</pre>
 */
public final class Replay {
    private final AdminClient admin;
    private final String group;
    private final String deadLetterTopic;
    private final Predicate<DeadLetterRecord> selected;
    private final ReplaySender sender;

    /** What a step does with the selected dead letters. */
    public enum Action {
        /** Reports what {@link #SEND} would do, and changes nothing. */
        PREVIEW,
        /** Produces their records again. */
        SEND,
        /** Marks them as handled, and produces nothing. */
        SKIP
    }

    /** Offsets of the dead-letter topic; {@code to} is exclusive. */
    public record Range(int partition, long from, long to) {}

    /**
     * A record in a partition of the dead-letter topic, with what its headers say of the failure.
     */
    public record Entry(
            int partition,
            FetchedRecord record,
            Optional<String> reason,
            OptionalLong deliveries) {}

    /** Dead letters that stay pending for one reason, with the location of the first. */
    public record Problem(String reason, long count, int partition, long offset) {
        /** Adds the count of later dead letters. */
        public Problem plus(Problem later) {
            return new Problem(reason, count + later.count, partition, offset);
        }
    }

    /**
     * The result of a step.
     *
     * @param topics the number of previewed, sent or skipped dead letters, by original topic
     * @param withoutHeaders how many of these have no known headers, because the headers were not
     *     copied and the original is deleted
     * @param unverified how many of these come from an original that only its timestamp identifies
     * @param sample the first 100 dead letters of a preview
     * @param rest the ranges for the next step; empty at the end
     */
    public record Step(
            Map<String, Long> topics,
            long withoutHeaders,
            long unverified,
            List<Problem> problems,
            List<Entry> sample,
            List<Range> rest) {}

    /**
     * Looks up the group's dead-letter topic.
     *
     * @param topic selects the dead letters from this topic. Without it, records go only to topics
     *     that the group reads, because headers can be forged.
     * @param filter selects dead letters by their own contents and timestamps
     */
    public Replay(AdminClient admin, String group, Optional<String> topic, RecordFilter filter) {
        this.admin = admin;
        this.group = group;
        deadLetterTopic =
                admin.describeGroupConfigs(group).configs().stream()
                        .filter(config -> config.name().equals("errors.deadletterqueue.topic.name"))
                        .flatMap(config -> config.value().stream())
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.INVALID_CONFIG,
                                        "group '%s' has no dead-letter topic: 'mlog group list' shows the share groups and their dead-letter topics"
                                                .formatted(group)));
        Predicate<FetchedRecord> matcher = filter.matcher();
        selected =
                letter ->
                        topic.map(letter.origin().topic()::equals).orElse(true)
                                && matcher.test(letter.record());
        sender =
                new ReplaySender(
                        admin,
                        topic.map(Set::of)
                                .orElseGet(() ->
                                        ShareStart.offsets(admin, group).stream()
                                                .map(DescribeShareOffsets.StartOffset::topic)
                                                .collect(Collectors.toSet())));
    }

    /**
     * Records that the dead letters which a topic has already deleted are no loss for a group that
     * starts to use it.
     */
    public static void startAtOldest(AdminClient admin, String group, String topic) {
        ClusterCaller caller = admin.caller();
        new DeliberateLosses(caller, new LiveNodes(caller)).acceptDeadLetters(group, topic);
    }

    /** The topic from which the dead letters are read. */
    public String deadLetterTopic() {
        return deadLetterTopic;
    }

    /** The present offsets of each partition. A record that fails again is written after them. */
    public List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        for (DescribeTopic.Partition each : admin.describeTopic(deadLetterTopic).partitions()) {
            TopicPartition partition = new TopicPartition(deadLetterTopic, each.partition());
            String progress = ReplayGroups.of(group);
            long committed = admin.committedOffset(progress, partition).orElse(0);
            long end = admin.listOffset(partition, new ListOffsets.At.Latest()).offset().orElse(0);
            if (committed > end) {
                throw new MlogException(
                        ErrorCode.OFFSET_OUT_OF_RANGE,
                        ("%s ends at offset %s, but was replayed up to %s, so new dead letters"
                                        + " would be missed: reset the group '%s' with mlog group seek")
                                .formatted(partition, end, committed, progress));
            }
            ranges.add(new Range(each.partition(), 0, end));
        }
        return ranges;
    }

    /** Handles the pending, selected dead letters in the ranges for about two seconds. */
    public Step step(Action action, List<Range> ranges) {
        try (ReplayGroup progress = new ReplayGroup(admin.caller(), group)) {
            if (action != Action.PREVIEW) {
                progress.lock();
            }
            sender.forgetTopics();
            return new ReplayStep(admin, group, selected, sender, progress, action)
                    .run(deadLetterTopic, ranges);
        }
    }

    /** Describes what else a replay to a topic affects, in sentences to show before the replay. */
    public List<String> sideEffects(String topic) {
        Set<String> others = readers(topic);
        others.remove(group);
        List<String> effects = new ArrayList<>();
        effects.add(
                others.isEmpty()
                        ? "No other group that you can see reads %s.".formatted(topic)
                        : "Other groups that read %s will also receive the records again: %s."
                                .formatted(topic, String.join(", ", others)));
        if (admin.describeTopic(topic).configs().stream()
                .anyMatch(config ->
                        config.name().equals("cleanup.policy")
                                && config.value().orElse("").contains("compact"))) {
            effects.add(
                    "Warning: %s is compacted, so a replayed record replaces newer records with the same key."
                            .formatted(topic));
        }
        return effects;
    }

    /**
     * The groups that have offsets in the topic, or a member that is assigned a partition of it.
     */
    private Set<String> readers(String topic) {
        Set<String> readers = new TreeSet<>();
        new Inspector(admin)
                .estimateLags(Optional.of(topic), false)
                .groups()
                .forEach(each -> readers.add(each.group().group()));
        ClusterCaller caller = admin.caller();
        for (ListGroups.Group listed : admin.listGroups()) {
            String name = listed.group();
            if (!listed.state().equals("Empty")
                    && !readers.contains(name)
                    && caller.await(
                            caller.call(new DescribeGroup.Request(name))
                                    .handle((described, failure) ->
                                            failure == null && isAssigned(described, topic)))) {
                readers.add(name);
            }
        }
        return readers;
    }

    private static boolean isAssigned(DescribeGroup.Response group, String topic) {
        return group.members().stream()
                .flatMap(member -> member.assigned().stream())
                .anyMatch(partition -> partition.topic().equals(topic));
    }
}
