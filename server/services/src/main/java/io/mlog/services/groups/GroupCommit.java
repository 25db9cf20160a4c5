package io.mlog.services.groups;

import io.mlog.model.TopicPartition;
import java.util.Map;
import java.util.Optional;

/**
 * Offsets to commit.
 *
 * @param member the committing member; empty for a client that is not a member, whose commit is
 *     accepted only while the group has no members
 * @param offsets next offset to read, by partition
 */
public record GroupCommit(
        String group,
        Optional<GroupMember> member,
        Map<TopicPartition, Long> offsets,
        GroupCaller caller,
        String metadata) {
    public GroupCommit {
        offsets = Map.copyOf(offsets);
    }

    /** A commit that stores no metadata with its offsets. */
    public GroupCommit(
            String group,
            Optional<GroupMember> member,
            Map<TopicPartition, Long> offsets,
            GroupCaller caller) {
        this(group, member, offsets, caller, "");
    }
}
