package io.mlog.simulation;

import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.simulation.CommittedRecords.Batch;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * R10 for a linked partition. Two leaders can copy an offset before and after the source compacts
 * it, so replicas are compared with the source instead of byte for byte with each other.
 *
 * <ol>
 *   <li>A copied batch has the source's bytes. A gap covers only what the source has removed.
 *   <li>Every replica gives a retained offset the epoch in which the source wrote that offset.
 *   <li>A copy never continues across a divergence, and starts no later than the source.
 *   <li>Clients write only from the cutover offset on, and nothing is copied there.
 * </ol>
 */
record CopiedRecords(SourceLog source, CommittedRecords records, Quorum quorum, int partition) {

    /** Checks the offsets that a replica's high watermark has just passed. */
    void verify(String who, PartitionLog log, long from, long to, boolean leads) {
        long start = log.logStartOffset();
        require(
                start <= source.start(),
                who,
                start,
                "is the log start, which is after the source's");
        if (Math.min(start, to) > records.end()) {
            records.copied(Math.min(start, to), -1);
        }
        for (long next = Math.max(from, start); next < to; ) {
            ByteBuffer bytes = ReplicaWatch.bytes(log.read(next, 1, log.logEndOffset(), true));
            Batch batch = Batch.at(bytes, 0);
            if (batch.leaderEpoch() >= LinkedTopic.EPOCH_MARGIN) {
                boolean closing =
                        GapBatch.is(bytes, 0)
                                || MarkerBatch.read(bytes, 0)
                                        .filter(it -> !it.commit())
                                        .isPresent();
                require(
                        closing ? linked().failedOver() : next >= cutoverOffset(),
                        who,
                        next,
                        "was written before the promotion");
                records.exposed(
                        who, records.countBelow(next), bytes.limit(batch.sizeBytes()), leads);
            } else {
                for (long offset = next; offset < Math.min(to, batch.endOffset()); offset++) {
                    verifyCopy(who, offset, batch, GapBatch.is(bytes, 0), leads);
                }
            }
            next = batch.endOffset();
        }
    }

    private void verifyCopy(String who, long offset, Batch batch, boolean gap, boolean leads) {
        int epoch = batch.leaderEpoch();
        require(offset < cutoverOffset(), who, offset, "was copied after the promotion");
        if (offset == records.end()) {
            require(leads, who, offset, "was committed by no leader");
            records.copied(offset + 1, epoch);
        }
        if (offset < source.start()) {
            return;
        }
        Optional<SourceLog.Entry> written = source.written(offset, epoch);
        require(
                written.isPresent() && epochAt(offset) == epoch,
                who,
                offset,
                "has the wrong epoch " + epoch);
        SourceLog.Entry original = written.orElseThrow();
        require(
                gap ? original.everCompacted : batch.equals(original.batch),
                who,
                offset,
                "differs from the source");
        if (offset > source.start() && offset == original.batch.baseOffset()) {
            require(
                    epochAt(offset - 1) == original.precedingEpoch,
                    who,
                    offset,
                    "follows a record that the source has lost");
        }
    }

    private int epochAt(long offset) {
        return records.batch(records.countBelow(offset)).leaderEpoch();
    }

    private long cutoverOffset() {
        return linked().state() == LinkState.PROMOTED
                ? linked().cutoverOffset(partition)
                : Long.MAX_VALUE;
    }

    private LinkedTopic linked() {
        return quorum.image().links().topic(Settings.TOPIC_ID).orElseThrow();
    }

    private void require(boolean valid, String who, long offset, String problem) {
        if (!valid) {
            throw new Violation(
                    "offset %d of partition %d on %s %s"
                            .formatted(offset, partition, who, problem));
        }
    }
}
