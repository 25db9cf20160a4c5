package io.mlog.storage.log;

import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The former segments of a log that is being copied again, from its leader or its backup. That
 * source can be corrupt or disappear, so each segment stays as {@code OFFSET-cut-N.log} until its
 * records are back. After a restart of the broker, the remaining files are left to the operator.
 * Any thread.
 */
final class SetAsideSegments {
    private static final Logger LOGGER = LoggerFactory.getLogger(SetAsideSegments.class);

    private record Kept(Path file, long endOffset, int lastEpoch) {}

    private final LogState log;
    private final JournalLink journal;
    private final List<Kept> kept = new ArrayList<>(0);

    SetAsideSegments(LogState log, JournalLink journal) {
        this.log = log;
        this.journal = journal;
    }

    /**
     * Renames a segment that leaves the log.
     *
     * @param epochs the epochs of the log that contained the segment
     */
    synchronized void add(Segment segment, LeaderEpochs epochs) throws IOException {
        Path file = segment.files().unusedCutFile(log.store());
        segment.files().moveOutOfLog(log.store(), file);
        log.dropped().addClosing(segment);
        long end = segment.end().offset();
        kept.removeIf(earlier -> earlier.file().equals(file));
        kept.add(new Kept(file, end, epochs.epochAt(end - 1)));
    }

    /** Deletes the files whose records are durable in the log again, or are below its start. */
    synchronized void deleteReplaced() {
        kept.removeIf(each ->
                !log.store().exists(each.file()) || (isReplaced(each) && delete(each.file())));
    }

    /** Two logs with the same epoch at an offset have the same records up to that offset. */
    private boolean isReplaced(Kept segment) {
        long end = segment.endOffset();
        return end <= log.startOffset()
                || (end <= journal.durable().offset()
                        && !log.health().isDamaged()
                        && log.epochs().epochAt(end - 1) == segment.lastEpoch());
    }

    private boolean delete(Path file) {
        try {
            log.store().delete(file);
            return true;
        } catch (IOException e) {
            LOGGER.warn("cannot delete {}: {}", file, e.getMessage());
            return false;
        }
    }
}
