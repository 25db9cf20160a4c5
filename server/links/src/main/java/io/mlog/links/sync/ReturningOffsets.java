package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy;
import io.mlog.core.links.OffsetCopy.Offset;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.links.sync.GroupOffsets.Group;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One pass that sets this cluster's group offsets on the source, for a rollback.
 *
 * <p>An application that returns with its output has also read other topics of the link. Its
 * offsets in those are returned too, as far as the source has the records. They only move forward,
 * and only for a group that was used here. One thread; every method blocks.
 */
final class ReturningOffsets {
    private final GroupRound round;
    private final Link link;
    private final Set<String> returning;

    ReturningOffsets(GroupRound round, Link link, Set<String> returning) {
        this.round = round;
        this.link = link;
        this.returning = returning;
    }

    /** Records a failure in the round for each group whose offsets could not be set now. */
    void check(SourceGroups permissions) {
        forEachGroup(
                Set.of(),
                false,
                (group, here, changes) -> {
                    // A group that runs in both clusters would read the returned records twice.
                    boolean reads =
                            round.hasMoved(group.name())
                                    && here.keySet().stream()
                                            .anyMatch(name -> returnsWithRecords(name.topic()));
                    if (changes.isEmpty() && !reads) {
                        return;
                    }
                    round.source().requireSameKind(group);
                    if (round.source().find(group.name()).filter(Group::hasMembers).isPresent()) {
                        throw new MlogException(
                                ErrorCode.NON_EMPTY_GROUP,
                                "group '%s' has members on the source, so its offsets cannot be set: stop these consumers, and wait until their sessions have expired"
                                        .formatted(group.name()));
                    }
                    if (!permissions.mayCommit(group.name())) {
                        throw new MlogException(
                                ErrorCode.POLICY_VIOLATION,
                                "the source must first grant the link's user READ on group '%s', unless you delete that group in this cluster"
                                        .formatted(group.name()));
                    }
                });
    }

    /** Sets the offsets of the groups that are not {@code done}, and adds those groups. */
    void copy(Set<String> done) {
        forEachGroup(
                done,
                true,
                (group, _, changes) -> {
                    if (!changes.isEmpty()) {
                        round.source().requireSameKind(group);
                        round.source().write(group, changes);
                    }
                    done.add(group.name());
                });
    }

    private interface Action {
        void apply(
                Group group, Map<TopicPartition, Offset> here, Map<TopicPartition, Offset> changes);
    }

    private void forEachGroup(Set<String> except, boolean settled, Action action) {
        round.inBatches(
                round.local().from("").stream()
                        .filter(group -> !except.contains(group.name()))
                        .toList(),
                batch -> {
                    var here = round.local().read(batch, settled);
                    var there = round.source().read(batch, false);
                    round.forEach(
                            batch,
                            group -> {
                                Map<TopicPartition, Offset> own = GroupOffsets.of(here, group);
                                if (!own.isEmpty()) {
                                    action.apply(
                                            group,
                                            own,
                                            changes(group, own, GroupOffsets.of(there, group)));
                                }
                            });
                });
    }

    private Map<TopicPartition, Offset> changes(
            Group group, Map<TopicPartition, Offset> here, Map<TopicPartition, Offset> there) {
        boolean moved = round.hasMoved(group.name());
        Map<TopicPartition, Offset> changes = new HashMap<>();
        here.forEach((name, offset) -> {
            long old = there.getOrDefault(name, Offset.ABSENT).offset();
            if (returnsWithRecords(name.topic())) {
                // A group that never moved keeps its progress on the source.
                if (offset.offset() > old || (offset.offset() < old && moved)) {
                    changes.put(name, offset);
                }
            } else if (!returning.contains(name.topic()) && (moved || old == OffsetCopy.NONE)) {
                withinSource(name, offset)
                        .filter(capped -> capped.offset() > old)
                        .ifPresent(capped -> changes.put(name, capped));
            }
        });
        // The source does not know the leader epochs of this cluster.
        changes.replaceAll((_, offset) -> offset.withoutEpoch());
        return changes;
    }

    /** An mlog source copies the offsets in the returning topics through its reverse link. */
    private boolean returnsWithRecords(String topic) {
        return returning.contains(topic) && !link.sourceIsMlog();
    }

    /** The source has a topic that stays in this cluster only up to its cutover. */
    private Optional<Offset> withinSource(TopicPartition name, Offset offset) {
        return round.linked(name.topic())
                .filter(_ -> round.sourceHas(name))
                .map(topic ->
                        topic.state() == LinkState.FOLLOWING
                                ? offset
                                : offset.cappedAt(topic.cutoverOffset(name.partition())));
    }
}
