package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy.Seen;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the previous round of one link saw of each group. It counts towards the memory for groups.
 * The monitor guards the entries.
 */
final class OffsetHistory {
    private static final int GROUP_BYTES = 200;
    private static final int PARTITION_BYTES = 120;

    /** Held from reading offsets until committing them, so that an older read never wins. */
    final ReentrantLock copying = new ReentrantLock(true);

    /** Another controller's commits would look like those of local consumers. */
    final long term;

    private final MemoryBudget memory;
    private final Map<String, Entry> groups = new HashMap<>();
    private boolean closed;

    /**
     * @param everJoined whether the local group had a protocol type
     */
    record Entry(boolean everJoined, Map<TopicPartition, Seen> offsets) {
        /**
         * A member that joined at an unknown time proves nothing: the link may be a reverse link.
         */
        static final Entry UNKNOWN = new Entry(true, Map.of());
    }

    OffsetHistory(MemoryBudget memory, long term) {
        this.term = term;
        this.memory = memory;
    }

    synchronized Entry of(String group) {
        return groups.getOrDefault(group, Entry.UNKNOWN);
    }

    synchronized void put(String group, Entry entry) {
        if (closed) {
            throw new MlogException(
                    ErrorCode.NOT_READY, "the link was deleted, or the controller has changed");
        }
        long more = bytes(group, entry) - bytes(group, groups.get(group));
        if (more <= 0) {
            memory.add(MemoryKind.GROUPS, more);
        } else if (!memory.tryAdd(MemoryKind.GROUPS, more)) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    MemoryBudget.rejection(
                            MemoryKind.GROUPS,
                            "the copy of group '%s'".formatted(group),
                            memory.limitBytes(MemoryKind.GROUPS)));
        }
        groups.put(group, entry);
    }

    /** The caller holds {@link #copying}, so that no round overwrites the marks. */
    synchronized void markPromoted(Set<String> topics) {
        groups.replaceAll((_, entry) -> {
            Map<TopicPartition, Seen> offsets = new HashMap<>(entry.offsets());
            offsets.replaceAll((partition, seen) ->
                    topics.contains(partition.topic()) ? seen.afterPromotion() : seen);
            return new Entry(entry.everJoined(), offsets);
        });
    }

    synchronized void retain(Predicate<String> wanted) {
        for (String group : groups.keySet().stream().filter(wanted.negate()).toList()) {
            memory.add(MemoryKind.GROUPS, -bytes(group, groups.remove(group)));
        }
    }

    synchronized void close() {
        closed = true;
        retain(_ -> false);
    }

    private static long bytes(String group, @Nullable Entry entry) {
        return entry == null
                ? 0
                : GROUP_BYTES
                        + 2L * group.length()
                        + (long) PARTITION_BYTES * entry.offsets().size();
    }
}
