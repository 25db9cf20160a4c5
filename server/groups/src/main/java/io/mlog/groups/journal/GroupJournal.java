package io.mlog.groups.journal;

import io.mlog.groups.OffsetsTopic;
import io.mlog.services.groups.GroupEvent;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of groups that this broker has seen: the last {@value #MAX_EVENTS} events of the
 * {@value #MAX_GROUPS} groups with the latest events, or of fewer groups when their events are
 * long. Filled by records, in order for each partition of the offsets topic, and by requests, on
 * any thread. Never blocks for long.
 */
public final class GroupJournal {
    static final int MAX_EVENTS = 100;
    static final int MAX_GROUPS = 1_000;

    private final LongSupplier nowMs;
    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final Map<String, GroupHistory> histories = new ConcurrentHashMap<>();
    private final Partition[] partitions = new Partition[OffsetsTopic.PARTITIONS];

    /** One partition of the offsets topic. */
    private static final class Partition {
        private final OffsetTable offsets = new OffsetTable();
        private volatile boolean loading;
    }

    /** An empty journal on that clock, whose events take about {@code maxBytes} at most. */
    public GroupJournal(LongSupplier nowMs, long maxBytes) {
        this.maxBytes = maxBytes;
        this.nowMs = nowMs;
        for (int partition = 0; partition < partitions.length; partition++) {
            partitions[partition] = new Partition();
        }
    }

    /** The events of the group, oldest first. */
    public List<GroupEvent> events(String group) {
        GroupHistory history = histories.get(group);
        return history == null ? List.of() : history.events();
    }

    /** Whether the journal has the group. */
    public boolean knows(String group) {
        return histories.containsKey(group);
    }

    /** The group's generation or epoch, if a record of it was seen. */
    public Optional<Integer> epoch(String group) {
        GroupHistory history = histories.get(group);
        return history == null || history.currentEpoch() < 0
                ? Optional.empty()
                : Optional.of(history.currentEpoch());
    }

    /** The offsets in the partition that keeps the group. */
    public OffsetTable offsets(String group) {
        return partitions[OffsetsTopic.partitionFor(group)].offsets;
    }

    // ---- which partitions are coordinated here

    /** The partition's records will be read from the beginning. */
    public void loading(int partition) {
        partitions[partition].offsets.clear();
        partitions[partition].loading = true;
        ofPartition(partition, GroupHistory::loading);
    }

    /** All records of the partition were read. */
    public void loadingEnds(int partition, int leaderEpoch) {
        partitions[partition].loading = false;
        long atMs = nowMs.getAsLong();
        String what =
                "this broker became the group's coordinator: it leads "
                        + name(partition)
                        + " in epoch "
                        + leaderEpoch;
        ofPartition(partition, history -> history.loaded(atMs, what));
    }

    /** Another broker coordinates the partition's groups. */
    public void givenUp(int partition) {
        partitions[partition].offsets.clear();
        long atMs = nowMs.getAsLong();
        String what =
                "this broker is no longer the group's coordinator: it lost the leadership of "
                        + name(partition);
        ofPartition(partition, history -> history.givenUp(atMs, what));
    }

    private static String name(int partition) {
        return OffsetsTopic.NAME + "-" + partition;
    }

    private void ofPartition(int partition, Consumer<GroupHistory> told) {
        histories.forEach((group, history) -> {
            if (OffsetsTopic.partitionFor(group) == partition) {
                told.accept(history);
            }
        });
    }

    // ---- records, each with its time

    /** A record of a classic group. */
    public void generation(String group, long atMs, Generation generation) {
        history(group).generation(atMs, generation);
    }

    /** A KIP-848 group has a new epoch. */
    public void epoch(String group, int epoch) {
        history(group).epoch(epoch);
    }

    /** A KIP-848 group or a Kafka Streams application has that member, which joined like this. */
    public void member(String group, long atMs, Member member, String how) {
        history(group).member(atMs, member, how);
    }

    /** A KIP-848 group lost a member. */
    public void memberGone(String group, long atMs, String memberId) {
        known(group, history -> history.memberGone(atMs, memberId));
    }

    /** The assignment of a KIP-848 group was computed. */
    public void assigned(String group, long atMs, int epoch) {
        history(group).assigned(atMs, epoch);
    }

    /** The group's record was deleted. */
    public void deleted(String group) {
        if (partitions[OffsetsTopic.partitionFor(group)].loading) {
            known(group, GroupHistory::deleted);
        } else {
            history(group).deleted();
        }
    }

    /** An offset was committed. */
    public void committed(String group, long atMs, String topic, int partition, long offset) {
        long before = offsets(group).put(group, topic, partition, offset, atMs);
        if (before != OffsetTable.NONE && before != offset) {
            GroupHistory history = offset < before ? history(group) : histories.get(group);
            if (history != null && (offset < before || history.setByHand())) {
                history.offsetMoved(topic, partition, before, offset);
            }
        }
    }

    /** A committed offset was deleted. */
    public void offsetDeleted(String group, String topic, int partition) {
        long before = offsets(group).remove(group, topic, partition);
        if (before != OffsetTable.NONE) {
            history(group).offsetDeleted(topic, partition, before);
        }
    }

    /** All records of one batch about that group were passed. */
    public void batchEnds(String group, long atMs) {
        known(group, history -> history.batchEnds(atMs));
        trim();
    }

    private void trim() {
        while (bytes.get() > maxBytes && histories.size() > 1) {
            dropOldest();
        }
    }

    // ---- requests

    /** A member has sent a request. */
    public void seen(String group, String memberId) {
        known(group, history -> history.seen(nowMs.getAsLong(), memberId));
    }

    /** A member asks to join or to rejoin, with a reason. */
    public void joins(String group, String who, String reason) {
        known(group, history -> history.joins(who, reason));
    }

    /** A member asks to leave. */
    public void leaves(String group, String memberId, String instanceId, String reason) {
        known(group, history -> history.leaves(memberId, instanceId, reason));
    }

    /** The member was allowed to leave, or not. */
    public void leaveAnswered(String group, String memberId, String instanceId, boolean letGo) {
        known(
                group,
                history -> history.leaveAnswered(nowMs.getAsLong(), memberId, instanceId, letGo));
    }

    /**
     * A client is about to set offsets of the group back or by hand, or to delete offsets or the
     * group.
     *
     * @param byHand whether the client is not a member of the group
     */
    public void acts(String group, String who, boolean byHand) {
        if (histories.containsKey(group) || offsets(group).has(group)) {
            history(group).acts(who, byHand);
        }
    }

    /**
     * A Kafka Streams application waits for topics, or gives up for want of them.
     *
     * @param what is lacking; empty when nothing is
     */
    public void lacks(String group, String what) {
        known(group, history -> history.lacks(nowMs.getAsLong(), what));
    }

    /**
     * A client has set or deleted start offsets of a share group.
     *
     * @param changes such as {@code orders-0 to 5}, or the topics of a deletion; may be empty
     */
    public void startOffsetsChanged(
            String group, String who, List<String> changes, boolean deletion) {
        if (!changes.isEmpty()) {
            OffsetMoves moves = new OffsetMoves();
            changes.forEach(change -> moves.changed(change, deletion));
            history(group).startOffsetsChanged(nowMs.getAsLong(), who, moves);
            trim();
        }
    }

    /** A client was not allowed to add a topic to a share group. */
    public void topicDenied(String group, String reason) {
        known(group, history -> history.topicDenied(nowMs.getAsLong(), reason));
        trim();
    }

    private void known(String group, Consumer<GroupHistory> told) {
        GroupHistory history = histories.get(group);
        if (history != null) {
            told.accept(history);
        }
    }

    private GroupHistory history(String group) {
        GroupHistory present = histories.get(group);
        if (present != null) {
            return present;
        }
        if (histories.size() >= MAX_GROUPS) {
            dropOldest();
        }
        boolean loading = partitions[OffsetsTopic.partitionFor(group)].loading;
        return histories.computeIfAbsent(
                group, name -> new GroupHistory(MAX_EVENTS, bytes, loading, nowMs.getAsLong()));
    }

    private void dropOldest() {
        @Nullable String oldest =
                histories.entrySet().stream()
                        .min(Comparator.comparingLong(entry -> entry.getValue().lastTouchedMs()))
                        .map(Map.Entry::getKey)
                        .orElse(null);
        GroupHistory dropped = oldest == null ? null : histories.remove(oldest);
        if (dropped != null) {
            dropped.dropped();
        }
    }
}
