package io.mlog.storage.log;

import io.mlog.storage.segment.KeptSegment;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segments that leave the start of a log while {@link LogContext#keepsSegments} is true. The
 * log's writer must not wait for the disk, so it only renames them within the log's directory. They
 * stay there, also across a restart, until another thread calls {@link #handOver}.
 *
 * <p>The offsets and epochs belong to the log's writer. The monitor guards those files.
 */
public final class KeptSegments {
    private static final Logger LOGGER = LoggerFactory.getLogger(KeptSegments.class);

    /** Moves or deletes every one of the files. */
    public interface Receiver {
        void take(List<Path> files) throws IOException;
    }

    private final LogContext context;
    private final Runnable beforeRemoval;
    private volatile boolean mayHaveFiles;

    /** The log start offset before segments were kept. */
    private long startOffset;

    private long excludedEnd;

    /** The epochs before the log start last moved, which removes some of them. */
    private LeaderEpochs formerEpochs = LeaderEpochs.EMPTY;

    KeptSegments(LogContext context, long startOffset, Runnable beforeRemoval) {
        this.context = context;
        this.startOffset = startOffset;
        this.beforeRemoval = beforeRemoval;
        this.mayHaveFiles = isActive();
    }

    /** Whether segments are kept at present. Any thread. */
    public boolean isActive() {
        return context.keepsSegments().getAsBoolean();
    }

    /** Keeps no segment that begins below {@code offset}. The log's writer. */
    public void excludeBelow(long offset) {
        excludedEnd = Math.max(excludedEnd, offset);
    }

    /** Passes the renamed files, if there may be any, to {@code receiver}. Any thread; blocks. */
    public synchronized void handOver(Receiver receiver) throws IOException {
        if (!mayHaveFiles) {
            return;
        }
        mayHaveFiles = false;
        try {
            List<Path> files =
                    context.store().list(context.directory()).stream()
                            .filter(file ->
                                    KeptSegment.of(file, KeptSegment.IN_LOG_DIRECTORY).isPresent())
                            .toList();
            if (!files.isEmpty()) {
                beforeRemoval.run();
                receiver.take(files);
            }
        } catch (IOException | RuntimeException failure) {
            mayHaveFiles = true;
            throw failure;
        }
    }

    void startMoves(long offset, LeaderEpochs epochs) {
        boolean active = isActive();
        formerEpochs = active ? epochs : LeaderEpochs.EMPTY;
        if (!active) {
            startOffset = offset;
        }
    }

    void restartAt(long offset) {
        startOffset = offset;
        excludedEnd = 0;
        formerEpochs = LeaderEpochs.EMPTY;
    }

    /** Renames a segment that is below the log start; returns false if it is not to be kept. */
    boolean add(Segment segment, LeaderEpochs epochs) throws IOException {
        long base = segment.baseOffset();
        long end = segment.end().offset();
        if (end <= Math.max(base, startOffset) || base < excludedEnd || !isActive()) {
            return false;
        }
        int epoch = formerEpochs.epochAt(end - 1);
        KeptSegment kept =
                new KeptSegment(
                        base,
                        Math.max(base, startOffset),
                        end,
                        epoch >= 0 ? epoch : epochs.latest(),
                        segment.newestMs());
        segment.files()
                .moveOutOfLog(
                        context.store(),
                        kept.file(context.directory(), KeptSegment.IN_LOG_DIRECTORY));
        mayHaveFiles = true;
        return true;
    }

    /** Deletes the renamed files once segments are no longer kept. Any thread; blocks. */
    void deleteAbandoned() {
        if (!mayHaveFiles || isActive()) {
            return;
        }
        try {
            handOver(files -> {
                for (Path file : files) {
                    context.store().delete(file);
                }
            });
        } catch (IOException e) {
            LOGGER.warn("cannot delete segments in {}: {}", context.directory(), e.getMessage());
        }
    }
}
