package io.mlog.storage.log;

import io.mlog.model.MlogException;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces old segments by the compacted one made from them, so that a crash at any moment leaves
 * the old ones or the new one. One thread at a time; blocks.
 *
 * <p>B is the base offset of the first old segment, and of the new one; the others' are above it
 * and below the new one's end.
 *
 * <pre>
 * step                                             a crash behind it leaves        the next start
 * 1 B.log.cleaned is written and forced            old ones, B.log.cleaned         deletes B.log.cleaned
 * 2 renamed to B.log.swap, directory synced        old ones, B.log.swap            goes on at 3
 * 3 old ones renamed to .deleted, their indexes
 *   deleted, in order of offsets, then synced      some or no old ones, B.log.swap goes on at 3
 * 4 B.log.swap renamed to B.log, directory synced  B.log, the new one              deletes *.deleted
 * 5 the list of segments is changed, the index
 *   written                                        the same                        makes the index again
 * </pre>
 *
 * <p>The next start continues from B.log.swap alone ({@link
 * io.mlog.storage.recovery.UnfinishedSwaps}): the old segments are those with base offsets from B
 * up to the end of its last batch. When B.log.swap cannot be read, though it was forced, and no old
 * segment is gone yet, the old ones stay.
 */
final class SegmentSwap {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentSwap.class);
    private final LogState log;
    private final JournalLink journal;

    SegmentSwap(LogState log, JournalLink journal) {
        this.log = log;
        this.journal = journal;
    }

    /**
     * Swaps in a segment written to {@link SegmentFiles#CLEANED} files.
     *
     * @param written forced and sealed; its file is closed here
     * @param keepOld whether the old files stay as {@code OFFSET-cut-N.log}
     * @return false when the old segments do not belong to the log any more: nothing was done
     * @throws IOException when it failed before anything was done
     * @throws MlogException STORAGE_ERROR: it failed half-way, and the log is offline
     */
    boolean swap(List<Segment> old, Segment written, boolean keepOld) throws IOException {
        log.segments().closed().lock();
        try {
            if (log.health().offlineReason().isPresent() || !log.segments().holdsClosed(old)) {
                return false;
            }
            // The file of recovery points may still name an old segment as the place to scan from.
            log.context().recoveryPoints().write();
            // The new segment takes the name of an old one, so no entry may be replayed into it.
            journal.withoutEntries(() -> old.forEach(each -> each.retire(true)));
            long modifiedMs = 0;
            for (Segment each : old) {
                modifiedMs = Math.max(modifiedMs, each.lastAppendMs());
            }
            log.store().lastModifiedMs(written.path(), modifiedMs);
            SegmentFiles swap = written.files().at(SegmentFiles.SWAP);
            log.store().rename(written.path(), swap.log());
            try {
                persistIndex(DescriptorWait.call(() -> replace(old, written, swap, keepOld)));
            } catch (IOException e) {
                throw log.health().fail("replacing compacted segments failed partway", e);
            }
            return true;
        } finally {
            old.forEach(each -> each.retire(!log.segments().holdsClosed(List.of(each))));
            log.segments().closed().unlock();
        }
    }

    private Segment replace(List<Segment> old, Segment written, SegmentFiles swap, boolean keepOld)
            throws IOException {
        log.store().syncDirectory(log.directory());
        List<Path> renamed = new ArrayList<>();
        for (Segment each : old) {
            if (keepOld) {
                each.files().moveOutOfLog(log.store(), each.files().unusedCutFile(log.store()));
            }
            renamed.add(each.files().renameAway(log.store()));
        }
        log.store().syncDirectory(log.directory());
        SegmentFiles files = swap.at("");
        log.store().rename(swap.log(), files.log());
        log.store().syncDirectory(log.directory());
        Segment compacted =
                Segment.compacted(
                        log.store(),
                        files,
                        written,
                        written.index().named(files),
                        old.getFirst().firstAppendMs());
        log.segments().replace(old, compacted);
        for (int i = 0; i < old.size(); i++) {
            log.dropped().addRenamed(old.get(i), renamed.get(i));
        }
        return compacted;
    }

    private static void persistIndex(Segment compacted) {
        try {
            compacted.persistIndex(0);
        } catch (IOException e) {
            LOGGER.warn(
                    "cannot save the index of {}; it will be rebuilt: {}",
                    compacted.path(),
                    e.getMessage());
        }
    }
}
