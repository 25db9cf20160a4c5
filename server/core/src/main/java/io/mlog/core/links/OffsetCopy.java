package io.mlog.core.links;

import io.mlog.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which committed offsets of one group a link copies in one round.
 *
 * <p>The link copies until the group has <em>moved</em>, which means that it has joined or
 * committed in this cluster. A stored offset does not show who committed it, so a round compares
 * both clusters with the previous round. If a group commits on the source again before the cutover,
 * its local use was a trial, and the link copies again. It also copies again when a rollback makes
 * a promoted topic follow.
 *
 * @param moved the state after this round, which must be recorded before anything is committed
 */
public record OffsetCopy(boolean moved, Map<TopicPartition, Offset> commits) {
    /** The offset of a partition in which the group has not committed. */
    public static final long NONE = -1;

    /** A committed offset, or the start offset of a share group. The epoch is -1 if unknown. */
    public record Offset(long offset, int leaderEpoch, String metadata) {
        public static final Offset ABSENT = new Offset(NONE, -1, "");

        /** The epoch belongs to the record before the offset, so a lower offset has none. */
        public Offset cappedAt(long end) {
            return offset <= end ? this : new Offset(end, -1, metadata);
        }

        public Offset withoutEpoch() {
            return new Offset(offset, -1, metadata);
        }
    }

    /**
     * A partition's offsets after a round.
     *
     * @param attempted differs from {@code local} after a commit whose outcome is unknown
     * @param promoted whether the topic has been promoted since its offsets last followed the
     *     source
     */
    public record Seen(long source, long local, long attempted, boolean promoted) {
        public Seen afterPromotion() {
            return new Seen(source, local, attempted, true);
        }
    }

    /**
     * A partition in which the group has an offset on the source.
     *
     * @param copiedEnd the local high watermark, or the cutover offset of a promoted topic
     * @param previous empty in the first round of a controller
     */
    public record Partition(
            TopicPartition name,
            boolean promoted,
            long copiedEnd,
            Offset source,
            Offset local,
            Optional<Seen> previous) {
        public Offset wanted() {
            return source.cappedAt(copiedEnd);
        }

        /** Whether the local offset is left over from the time in which the topic was promoted. */
        public boolean followsAgain() {
            return !promoted && previous.filter(Seen::promoted).isPresent();
        }

        public boolean changedLocally() {
            long now = local.offset();
            if (now == wanted().offset() || (now == NONE && !promoted) || followsAgain()) {
                return false;
            }
            return previous.map(seen -> now != seen.local() && now != seen.attempted())
                    .orElse(promoted && now > wanted().offset());
        }

        /**
         * What the next round compares with. A commit on the source stays new until a round has
         * acted on it, and for as long as its copy is capped.
         *
         * @param after the local offset that this round has decided
         * @param committed whether that decision has taken effect
         */
        public Seen seen(long after, boolean committed) {
            long there =
                    previous.filter(_ -> !committed && !wanted().equals(local) && !changedLocally())
                            .map(Seen::source)
                            .orElse(after == wanted().offset() ? after : source.offset());
            return new Seen(
                    there,
                    committed ? after : local.offset(),
                    after,
                    promoted || (followsAgain() && !committed));
        }

        private boolean belongsToSource() {
            return !promoted
                    && (local.offset() == NONE
                            || followsAgain()
                            || previous.filter(seen -> seen.source() != source.offset())
                                    .isPresent());
        }
    }

    /**
     * Decides a round.
     *
     * @param joined whether the group has local members, or had some since the previous round
     */
    public static OffsetCopy decide(
            boolean movedBefore, boolean joined, List<Partition> partitions) {
        if (joined || partitions.stream().anyMatch(Partition::changedLocally)) {
            return new OffsetCopy(true, Map.of());
        }
        boolean moved = movedBefore && !hasReturned(partitions);
        Map<TopicPartition, Offset> commits = new HashMap<>();
        for (Partition each : partitions) {
            if ((!moved || each.belongsToSource()) && !each.wanted().equals(each.local())) {
                commits.put(each.name(), each.wanted());
            }
        }
        return new OffsetCopy(moved, commits);
    }

    /** Whether the source has a newer commit, or an operator has deleted the local group. */
    private static boolean hasReturned(List<Partition> partitions) {
        List<Partition> committed =
                partitions.stream().filter(each -> each.local().offset() != NONE).toList();
        return partitions.stream().noneMatch(Partition::promoted)
                && (committed.isEmpty() || committed.stream().anyMatch(Partition::belongsToSource));
    }
}
