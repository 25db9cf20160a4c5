package io.mlog.groups.embed;

import io.mlog.groups.embed.KeptRecord.RecordKey;
import io.mlog.groups.memory.PartitionLedger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;

/**
 * Decides what must be moved, restored or removed in one load of a partition of the offsets topic.
 * It compares the partition's records with the present topics, so it needs no history of deletions.
 * Any thread; guarded by its monitor, which is taken before that of the {@link PartitionLedger}.
 */
final class KeptLedger {
    /** Kept records may take this fraction of the partition's limit, in addition to it. */
    private static final int PARTS_OF_LIMIT = 4;

    private static final int RECORD_BYTES = 160;

    private final PartitionLedger groups;

    /** The topics that the coordinator's records may refer to, except those in {@link #moves}. */
    private final Set<Topic> used = new HashSet<>();

    private final Map<Topic, Move> moves = new HashMap<>();

    /** The values of the kept records. The topic that was moved first comes first. */
    private final Map<Uuid, NavigableMap<RecordKey, byte[]>> kept = new LinkedHashMap<>();

    /** The topics in {@link #kept} that exist again. */
    private final Set<Uuid> undeleted = new HashSet<>();

    private TopicStates topics = TopicStates.NONE;
    private boolean serving;
    private long bytes;
    private long serial;

    /** A topic as a record of the coordinator names it. */
    record Topic(Uuid id, String name) {}

    /**
     * The topic no longer has that name, and these groups may still have offsets under it.
     *
     * @param serial differs after a late commit, which the running attempt may have missed
     */
    record Move(Topic topic, Set<String> groups, long serial) {}

    KeptLedger(PartitionLedger groups) {
        this.groups = groups;
    }

    /** Notes the topics in a record of the coordinator; returns whether that adds a move. */
    synchronized boolean note(CoordinatorRecord record) {
        long before = serial;
        var value = record.value() == null ? null : record.value().message();
        if (record.key() instanceof OffsetCommitKey at
                && value instanceof OffsetCommitValue offset) {
            // An offset with its own retention time is stored without a topic ID.
            Uuid id = offset.topicId();
            note(new Topic(id.equals(Uuid.ZERO_UUID) ? topics.id(at.topic()) : id, at.topic()));
        } else if (value instanceof ShareGroupStatePartitionMetadataValue listed) {
            Stream.concat(listed.initializedTopics().stream(), listed.initializingTopics().stream())
                    .forEach(each -> note(new Topic(each.topicId(), each.topicName())));
        }
        return serial != before;
    }

    private void note(Topic topic) {
        if (topic.id.equals(Uuid.ZERO_UUID) || used.contains(topic)) {
            return;
        }
        if (!serving || exists(topic)) {
            used.add(topic);
        } else {
            addMove(topic);
        }
    }

    /** Takes a kept record that was read from the log or appended to it. */
    synchronized void apply(KeptRecord record) {
        RecordKey key = record.key();
        NavigableMap<RecordKey, byte[]> ofTopic =
                kept.computeIfAbsent(key.topicId(), _ -> new TreeMap<>());
        byte[] value = record.value();
        byte[] before = value == null ? ofTopic.remove(key) : ofTopic.put(key, value);
        bytes += value == null ? 0 : bytesOf(key, value);
        bytes -= before == null ? 0 : bytesOf(key, before);
        if (ofTopic.isEmpty()) {
            kept.remove(key.topicId());
            undeleted.remove(key.topicId());
        } else if (serving && topics.exists(key.topicId())) {
            undeleted.add(key.topicId());
        }
    }

    /**
     * Takes the present topics; the first call ends the load. Offsets of a topic that is unknown at
     * the load stay as they are, because nothing shows that the topic was deleted.
     */
    synchronized void follow(TopicStates next) {
        topics = next;
        moves.keySet().stream().filter(this::exists).forEach(used::add);
        moves.keySet().removeIf(this::exists);
        for (Topic topic : used.stream().filter(each -> !exists(each)).toList()) {
            used.remove(topic);
            if (serving || !topics.isGone(topic.id)) {
                addMove(topic);
            }
        }
        undeleted.clear();
        kept.keySet().stream().filter(topics::exists).forEach(undeleted::add);
        serving = true;
    }

    private boolean exists(Topic topic) {
        return topics.id(topic.name).equals(topic.id);
    }

    private void addMove(Topic topic) {
        Set<String> users = groups.loadedGroupsWith(topic.name, topic.id);
        if (!users.isEmpty()) {
            moves.put(topic, new Move(topic, users, ++serial));
        }
    }

    // ---- requests

    /** Whether a commit could overwrite offsets that must be kept, or a read could miss some. */
    synchronized boolean isUnsettled(String group) {
        for (Move move : moves.values()) {
            Topic topic = move.topic;
            if (move.groups.contains(group)
                    && (topics.exists(topic.id)
                            || (topics.isKept(topic.id) && topics.exists(topic.name)))) {
                return true;
            }
        }
        return !undeleted.isEmpty()
                && undeleted.stream().flatMap(id -> keys(id, group)).findAny().isPresent();
    }

    /** The deleted topics whose offsets the coordinator may still have for the group. */
    synchronized Set<String> hiddenTopics(String group) {
        if (moves.isEmpty()) {
            return Set.of();
        }
        return moves.values().stream()
                .filter(move -> move.groups.contains(group) && !topics.exists(move.topic.name))
                .map(move -> move.topic.name)
                .collect(Collectors.toSet());
    }

    synchronized List<KeptRecord> recordsOf(String group) {
        return kept.keySet().stream().flatMap(id -> keys(id, group)).map(this::record).toList();
    }

    private Stream<RecordKey> keys(Uuid topicId, String group) {
        return recordsOf(topicId).tailMap(new RecordKey(group, topicId, false, 0)).keySet().stream()
                .takeWhile(key -> key.group().equals(group));
    }

    private NavigableMap<RecordKey, byte[]> recordsOf(Uuid topicId) {
        return kept.getOrDefault(topicId, new TreeMap<>());
    }

    // ---- work

    synchronized TopicStates topics() {
        return topics;
    }

    synchronized boolean hasWork() {
        return !moves.isEmpty() || !restorable().isEmpty() || !removable().isEmpty();
    }

    synchronized List<Move> moves() {
        return List.copyOf(moves.values());
    }

    /** The move is committed, except for the {@code remaining} groups. */
    synchronized void moved(Move move, Set<String> remaining) {
        if (moves.remove(move.topic, move) && !remaining.isEmpty()) {
            moves.put(move.topic, new Move(move.topic, remaining, move.serial));
        }
    }

    /** Whether the group must first move offsets of that topic, or offsets under that name. */
    synchronized boolean isMoving(String group, Topic to) {
        return moves.values().stream()
                .filter(move -> move.topic.id.equals(to.id) || move.topic.name.equals(to.name))
                .anyMatch(move -> move.groups.contains(group));
    }

    /** A tombstone if there is no such record. */
    synchronized KeptRecord record(RecordKey key) {
        return new KeptRecord(key, recordsOf(key.topicId()).get(key));
    }

    /** The records of undeleted topics. An unloaded group gets its offsets when it is loaded. */
    synchronized List<RecordKey> restorable() {
        return undeleted.stream()
                .flatMap(id -> recordsOf(id).keySet().stream())
                .filter(key -> !groups.isUnloaded(key.group()))
                .toList();
    }

    /** The topics that can no longer be undeleted, then the oldest ones that exceed the limit. */
    synchronized List<Uuid> removable() {
        List<Uuid> removable = new ArrayList<>();
        kept.keySet().stream().filter(topics::isGone).forEach(removable::add);
        long excess =
                kept.isEmpty()
                        ? 0
                        : bytes - removable.stream().mapToLong(this::bytesOf).sum() - limitBytes();
        for (Uuid id : kept.keySet()) {
            if (excess > 0 && topics.isKept(id)) {
                removable.add(id);
                excess -= bytesOf(id);
            }
        }
        return removable;
    }

    synchronized List<RecordKey> keysOf(Uuid topicId) {
        return List.copyOf(recordsOf(topicId).keySet());
    }

    long limitBytes() {
        return groups.limitBytes() / PARTS_OF_LIMIT;
    }

    private long bytesOf(Uuid topicId) {
        return recordsOf(topicId).entrySet().stream()
                .mapToLong(each -> bytesOf(each.getKey(), each.getValue()))
                .sum();
    }

    private static long bytesOf(RecordKey key, byte[] value) {
        return RECORD_BYTES + 2L * key.group().length() + value.length;
    }
}
