package io.mlog.cli.topic;

import io.mlog.client.DeletedTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.util.List;
import java.util.Optional;

/** Finds what the cluster keeps of a topic that {@code mlog topic delete} has deleted. */
record AfterDeletion(DeletedTopics deleted, String name) {
    /** How to undo the latest deletion of the name; empty if it is final, or if that is unknown. */
    Optional<String> undoHint() {
        ListDeletedTopics.Response listed;
        try {
            listed = deleted.list(Optional.of(name));
        } catch (MlogException unknown) {
            // The deletion has succeeded, so the command must not fail.
            return Optional.empty();
        }
        List<Entry> deletions = deletions(listed.entries());
        if (deletions.isEmpty() || listed.windowMs() == 0) {
            return Optional.empty();
        }
        Entry latest = deletions.getLast();
        if (latest.lost()) {
            return Optional.of(latest.problem());
        }
        return Optional.of(
                "%sTo undo this until %s, run: mlog topic undelete %s%s"
                        .formatted(
                                latest.problem().isEmpty() ? "" : latest.problem() + " ",
                                DeletedText.time(latest.untilMs()).orElseThrow(),
                                name,
                                listed.entries().size() > 1 ? " --id " + latest.topicId() : ""));
    }

    /** The entries of all names, because a topic keeps its ID when it is undeleted and renamed. */
    List<Entry> entries() {
        try {
            return deleted.list(Optional.empty()).entries();
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw failure;
            }
            return List.of();
        }
    }

    /**
     * The deleted topic that an interrupted {@code --permanently} has left behind.
     *
     * @throws MlogException INVALID_REQUEST if several deleted topics have the name
     */
    Optional<Entry> interrupted() {
        List<Entry> deletions = deletions(entries());
        if (deletions.size() > 1) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "topic %s does not exist, and %d deleted topics have that name: list them with 'mlog topic deleted %s', and use 'mlog topic discard'"
                            .formatted(name, deletions.size(), name));
        }
        return deletions.stream().findAny();
    }

    /** Whether the entry is the deleted topic, or has records that its retention has removed. */
    static boolean belongsTo(Entry entry, TopicId id) {
        return !entry.isSetAside()
                && (entry.topicId().equals(id) || entry.sourceId().equals(Optional.of(id)));
    }

    private List<Entry> deletions(List<Entry> entries) {
        return entries.stream()
                .filter(each -> each.topic().equals(name))
                .filter(each -> each.cause().equals(ListDeletedTopics.DELETION))
                .toList();
    }
}
