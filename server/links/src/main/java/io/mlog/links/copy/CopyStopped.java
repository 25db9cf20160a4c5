package io.mlog.links.copy;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.LinkedTopic.StopCause;
import io.mlog.model.OffsetAndEpoch;

/** Continuing the copy of a partition would lose or falsify records, so an operator must decide. */
final class CopyStopped extends Exception {
    private static final long serialVersionUID = 1;

    private final StopCause stopCause;
    private final long offset;
    private final String reason;

    CopyStopped(StopCause stopCause, long offset, String reason) {
        super(reason, null, false, false);
        this.stopCause = stopCause;
        this.offset = offset;
        this.reason = reason;
    }

    /** {@code epochEnd} has no epoch if the source cannot tell where the logs begin to differ. */
    static CopyStopped diverged(FetchCursor cursor, OffsetAndEpoch epochEnd) {
        long offset = cursor.position().logStartOffset();
        if (epochEnd.leaderEpoch() >= 0) {
            offset = cursor.partition().local().linked().divergence(epochEnd);
        }
        return new CopyStopped(
                StopCause.DIVERGED,
                offset,
                "the source has lost records of %s, and this cluster may have the only copy of offsets %d to %d"
                        .formatted(cursor.name(), offset, cursor.position().logEndOffset() - 1));
    }

    String reason() {
        return reason;
    }

    LinkStep toStep(FetchCursor cursor) {
        return cursor.partition().stop(cursor.position(), stopCause, offset, reason);
    }
}
