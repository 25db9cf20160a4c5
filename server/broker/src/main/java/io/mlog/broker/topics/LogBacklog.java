package io.mlog.broker.topics;

import io.mlog.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The partitions whose logs the reconciler still has to create or delete, divided into short steps.
 * The metadata changes take turns, so a small change does not wait for a large one. Owned by the
 * reconciler's thread.
 */
final class LogBacklog {
    /** Most logs in one step. A leader change waits for at most one step. */
    static final int STEP_LOGS = 64;

    /** Most logs in a step that touches no log's files. */
    static final int STEP_LOGS_WITHOUT_FILES = 512;

    /** The remaining work for the commands after {@code afterIndex}, up to {@code lastIndex}. */
    private record Change(
            long afterIndex, long lastIndex, List<TopicPartition> names, int stepLogs, int done) {}

    private final Deque<Change> changes = new ArrayDeque<>();

    /** Adds the work for these commands, and returns its first step. */
    List<TopicPartition> begin(
            long afterIndex, long lastIndex, List<TopicPartition> names, int stepLogs) {
        return step(new Change(afterIndex, lastIndex, names, stepLogs, 0));
    }

    /** Takes the next step; the backlog must not be empty. */
    List<TopicPartition> next() {
        return step(changes.remove());
    }

    private List<TopicPartition> step(Change change) {
        int end = Math.min(change.names.size(), change.done + change.stepLogs);
        if (end < change.names.size()) {
            changes.add(
                    new Change(
                            change.afterIndex,
                            change.lastIndex,
                            change.names,
                            change.stepLogs,
                            end));
        }
        return change.names.subList(change.done, end);
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    /** Whether work remains that the commands at these indexes, inclusive, may have caused. */
    boolean hasWorkOf(long firstIndex, long lastIndex) {
        return changes.stream()
                .anyMatch(each -> each.afterIndex < lastIndex && firstIndex <= each.lastIndex);
    }

    void clear() {
        changes.clear();
    }
}
