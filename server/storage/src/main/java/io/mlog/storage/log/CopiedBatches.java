package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.Segment;
import java.nio.ByteBuffer;

/**
 * Validates and splits the batches that a follower has fetched from the leader, before they are
 * appended with their offsets and leader epochs.
 */
final class CopiedBatches {
    private CopiedBatches() {}

    /**
     * Rejects batches that do not continue the log: an incomplete batch, a base offset that does
     * not follow the preceding offset, or a leader epoch below the latest one.
     */
    static void check(ByteBuffer batches, TopicPartition target, long endOffset, int latestEpoch) {
        BatchRun.of(batches, target);
        long offset = endOffset;
        int epoch = latestEpoch;
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            long base = BatchHeader.baseOffset(batches, at);
            int batchEpoch = BatchHeader.leaderEpoch(batches, at);
            if (base != offset || batchEpoch < epoch) {
                throw new MlogException(
                        ErrorCode.CORRUPT_MESSAGE,
                        "a batch replicated to %s begins at offset %d in leader epoch %d, but the log ends at offset %d in epoch %d"
                                .formatted(target, base, batchEpoch, offset, epoch));
            }
            offset = BatchHeader.lastOffset(batches, at) + 1;
            epoch = batchEpoch;
        }
    }

    /**
     * The buffer index after the last batch that fits into {@code segment}. The first batch is
     * always included.
     */
    static int fitting(ByteBuffer batches, Segment segment, int segmentBytes) {
        int first = batches.position();
        long remainingBytes = segmentBytes - (long) segment.end().position();
        int to = first + BatchHeader.sizeBytes(batches, first);
        while (to < batches.limit()) {
            int next = to + BatchHeader.sizeBytes(batches, to);
            long relativeOffset = BatchHeader.lastOffset(batches, to) + 1 - segment.baseOffset();
            if (next - first > remainingBytes || relativeOffset > Integer.MAX_VALUE) {
                return to;
            }
            to = next;
        }
        return to;
    }

    /** Adds the leader epochs that begin in the batches. */
    static LeaderEpochs epochs(LeaderEpochs before, ByteBuffer batches) {
        LeaderEpochs epochs = before;
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            epochs =
                    epochs.with(
                            BatchHeader.leaderEpoch(batches, at),
                            BatchHeader.baseOffset(batches, at));
        }
        return epochs;
    }
}
