package io.mlog.broker.topics;

import io.mlog.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The partitions whose logs the reconciler still has to create or delete, divided into short steps.
 * Metadata changes are served round-robin, so a small change does not wait for a large one. Owned
 * by the reconciler's thread.
 */
final class LogBacklog {
    /** The maximum number of logs in one step. A leader change waits for at most one step. */
    static final int STEP_LOGS = 64;

    /** The maximum number of logs in a step that creates or deletes no files. */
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

    /** Removes and returns the next step. The backlog must not be empty. */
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

    /**
     * Whether work remains that a command from {@code firstIndex} to {@code lastIndex}, inclusive,
     * may have caused.
     */
    boolean hasWorkOf(long firstIndex, long lastIndex) {
        return changes.stream()
                .anyMatch(each -> each.afterIndex < lastIndex && firstIndex <= each.lastIndex);
    }

    void clear() {
        changes.clear();
    }
}
