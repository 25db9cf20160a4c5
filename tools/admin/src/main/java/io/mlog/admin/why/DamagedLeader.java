package io.mlog.admin.why;

import io.mlog.client.why.Phrases;
import io.mlog.model.OffsetGap;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.DescribeTopic.Partition;
import java.util.List;
import java.util.Optional;

/**
 * Explains the state of a leader that is the only in-sync replica and has a corrupt log, and what
 * an unclean election would lose.
 */
public final class DamagedLeader {
    private DamagedLeader() {}

    /**
     * Describes the followers' logs and the remedy. Returns an empty list if another replica is in
     * sync or the log is not corrupt.
     *
     * @param partition the partition as described by its leader
     */
    public static List<String> sentences(Partition partition) {
        Optional<DescribeTopic.Log> log =
                partition.log().filter(each -> each.problem().isPresent());
        if (log.isEmpty()
                || partition.replicas().size() == 1
                || !partition.isr().equals(partition.leaderNodeId().stream().toList())) {
            return List.of();
        }
        String leader = partition.leaderNodeId().orElseThrow();
        long end = log.get().logEndOffset();
        List<String> others =
                log.get().followers().stream()
                        .map(each ->
                                "%s up to offset %s"
                                        .formatted(
                                                each.nodeId(),
                                                OffsetGap.before(
                                                        partition.gaps(), end, each.lag())))
                        .toList();
        return List.of(
                "%s is the only in-sync replica, and its log, which ends at offset %s, is corrupt: %s."
                        .formatted(leader, end, log.get().problem().orElseThrow()),
                "Records on the followers: %s.".formatted(Phrases.list(others)),
                "The broker repairs its log if a copy exists, and mlog topic accept-loss gives up only the corrupt batches. An unclean election (mlog topic elect --unclean) would replace %s with the follower that has the longest log, and lose any records stored only on %s."
                        .formatted(leader, leader));
    }
}
