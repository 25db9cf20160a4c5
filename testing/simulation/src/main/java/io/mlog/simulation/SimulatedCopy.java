package io.mlog.simulation;

import io.mlog.core.links.CopyRules;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.partitions.LinkPosition;
import io.mlog.partitions.LinkedLog;
import java.util.List;
import java.util.Objects;

/**
 * One fetch from a link's source and its response, which can arrive after the leadership has ended.
 * {@link CopyRules} decides, and the real partition appends.
 */
final class SimulatedCopy {
    private final BrokerLife life;
    private final int partition;
    private final LinkedLog log;
    private final SourceLog source;
    private final long sourceStart;
    private final OffsetAndEpoch sourceEnd;
    private final OffsetAndEpoch epochEnd;
    private final List<SourceLog.Entry> batches;
    private LinkPosition position;
    private boolean current = true;

    /** Reads the response from the source. */
    SimulatedCopy(BrokerLife life, int partition, SourceLog source, int maxBatches) {
        this.life = life;
        this.partition = partition;
        this.source = source;
        log = Objects.requireNonNull(life.partition(partition)).linked();
        position = log.position().orElseThrow();
        sourceStart = source.start();
        sourceEnd = new OffsetAndEpoch(source.end(), source.epoch());
        epochEnd = source.endOf(Math.max(0, position.lastEpoch()));
        batches = source.fetch(position.logEndOffset(), maxBatches);
    }

    void receive(Counts counts) {
        long first = batches.isEmpty() ? sourceEnd.offset() : batches.getFirst().batch.baseOffset();
        if (CopyRules.compare(localEnd(), sourceStart, sourceEnd, epochEnd)
                == CopyRules.Comparison.DIVERGED) {
            stop(LinkedTopic.StopCause.DIVERGED);
        } else if (CopyRules.isOvertaken(position.logEndOffset(), sourceStart, first)) {
            stop(LinkedTopic.StopCause.OVERTAKEN);
        } else {
            try {
                current = log.sourceStartsAt(position, sourceStart);
                batches.forEach(entry -> append(entry, counts));
                if (batches.isEmpty()) {
                    fillHole(sourceEnd);
                }
            } catch (MlogException failure) {
                if (failure.code() == ErrorCode.CORRUPT_MESSAGE) {
                    throw new Violation(life.name() + ": " + failure.reason(), failure);
                }
            }
        }
    }

    private void append(SourceLog.Entry entry, Counts counts) {
        if (!current) {
            return;
        }
        CommittedRecords.Batch batch = entry.batch;
        switch (CopyRules.place(
                position.logEndOffset(), batch.baseOffset(), batch.endOffset() - 1, false)) {
            case ALREADY_COPIED -> {}
            case NEXT -> advance(log.append(position, Batches.copy(entry.bytes)));
            case OVERLAPS -> stop(LinkedTopic.StopCause.DIVERGED);
            case AFTER_HOLE -> {
                counts.one(Counts.Kind.HOLES_COPIED);
                fillHole(new OffsetAndEpoch(batch.baseOffset(), batch.leaderEpoch()));
                append(entry, counts);
            }
        }
    }

    private void fillHole(OffsetAndEpoch next) {
        // After an election, the source rejects the requests for the ends of its epochs.
        current &= source.epoch() == sourceEnd.leaderEpoch();
        for (CopyRules.Gap gap : CopyRules.gaps(localEnd(), sourceStart, next, source::endOf)) {
            advance(current && log.appendGap(position, gap.endOffset(), gap.leaderEpoch()));
        }
    }

    private void advance(boolean appended) {
        current = appended;
        position = log.position().orElse(position);
    }

    private void stop(LinkedTopic.StopCause cause) {
        // A copy that has only its leading gap may stop needlessly: that gap can end inside a batch
        // which one replica of the source has compacted and another one still has.
        boolean hasRecords = position.logEndOffset() > sourceStart;
        if (cause == LinkedTopic.StopCause.DIVERGED && hasRecords && !source.hasLostRecords()) {
            throw new Violation(
                    "%s finds a divergence at %s from a source that has lost nothing"
                            .formatted(life.name(), position));
        }
        current = false;
        var stop = new LinkedTopic.Stop(cause, position.logEndOffset(), "");
        var _ =
                life.seat()
                        .submit(
                                new MetadataCommand.ChangeLink(
                                        new LinkStep.Stop(
                                                Settings.TOPIC_ID,
                                                partition,
                                                position.leaderEpoch(),
                                                stop)));
    }

    private OffsetAndEpoch localEnd() {
        return new OffsetAndEpoch(position.logEndOffset(), position.lastEpoch());
    }
}
