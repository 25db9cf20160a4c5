package io.mlog.records;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The part of a leader's answer that continues a follower's log: the batches before the first one
 * that is not whole, has a bad checksum, does not begin where the previous one ended, or has an
 * impossible leader epoch.
 *
 * @param end index after the last good batch
 * @param problem the problem of the next batch; empty when there is none, or when that batch is
 *     only cut off by the end of the bytes
 */
public record CopiedRun(int end, String problem) {
    /**
     * Checks the batches from position to limit; changes neither. A leader that has compacted its
     * log may send a {@link GapBatch} that begins below the end of this log: its base offset is
     * then changed to that end, in place. Likewise, a gap's epoch is raised to that of this log: a
     * link gives a gap too low an epoch if its source has deleted those offsets.
     *
     * @param endOffset end of the follower's log
     * @param latestEpoch leader epoch of its last record, -1 when it has none
     * @param askedEpoch leader epoch of the request: no batch may have a later one
     */
    public static CopiedRun check(
            ByteBuffer batches, long endOffset, int latestEpoch, int askedEpoch) {
        int at = batches.position();
        long offset = endOffset;
        int epoch = latestEpoch;
        while (at < batches.limit()) {
            BatchState state = BatchCheck.whole(batches, at);
            if (state instanceof BatchState.Truncated && at > batches.position()) {
                break;
            }
            if (!state.isWhole()) {
                return new CopiedRun(
                        at, "the batch for offset " + offset + " is invalid: " + state.describe());
            }
            if (at == batches.position()) {
                GapBatch.beginAt(batches, at, endOffset);
            }
            int own = BatchHeader.leaderEpoch(batches, at);
            long base = BatchHeader.baseOffset(batches, at);
            if (own >= 0 && own < latestEpoch && GapBatch.is(batches, at)) {
                own = latestEpoch;
                BatchHeader.assign(batches, at, base, own);
            }
            int lastDelta = BatchHeader.lastOffsetDelta(batches, at);
            if (base != offset || own < epoch || own > askedEpoch || lastDelta < 0) {
                return new CopiedRun(
                        at,
                        "the batch has base offset %s, last offset delta %s and leader epoch %s; expected offset %s and a leader epoch from %s to %s"
                                .formatted(base, lastDelta, own, offset, epoch, askedEpoch));
            }
            offset = base + lastDelta + 1;
            epoch = own;
            at += BatchHeader.sizeBytes(batches, at);
        }
        return new CopiedRun(at, "");
    }

    /**
     * Base offset of the first batch, if the batch is whole and contains {@code offset} but begins
     * below it. That happens when the leader has deleted the records below {@code offset}, but only
     * a part of the batch.
     */
    public static OptionalLong beginsBelow(ByteBuffer batches, long offset) {
        int at = batches.position();
        if (!BatchCheck.whole(batches, at).isWhole()) {
            return OptionalLong.empty();
        }
        long base = BatchHeader.baseOffset(batches, at);
        return base < offset && offset <= BatchHeader.lastOffset(batches, at)
                ? OptionalLong.of(base)
                : OptionalLong.empty();
    }

    /** Whether there was a problem. */
    public boolean isRefused() {
        return !problem.isEmpty();
    }
}
