package io.mlog.storage.undelete;

import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.IntactBatches.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One log from the files that a replica has set aside. Files can overlap and diverge, so it uses a
 * file only if no better one has any of its offsets. The others stay for a later undeletion.
 */
final class SetAsideLog {
    /** A corrupt file is never deleted, so it must not keep an intact one from its turn. */
    private static final Comparator<SetAsideFile> BEST_FIRST =
            Comparator.comparing(SetAsideFile::isCorrupt)
                    .thenComparingLong(file -> file.startOffset() - file.endOffset())
                    .thenComparing(SetAsideFile::path);

    private final NavigableMap<Long, SetAsideFile> byStart = new TreeMap<>();
    private final List<SetAsideFile> empty;

    SetAsideLog(Collection<SetAsideFile> files) {
        this.empty = files.stream().filter(file -> file.sizeBytes() == 0).toList();
        for (SetAsideFile file :
                files.stream().filter(it -> !it.runs().isEmpty()).sorted(BEST_FIRST).toList()) {
            Map.Entry<Long, SetAsideFile> before = byStart.lowerEntry(file.endOffset());
            if (before == null || before.getValue().endOffset() <= file.startOffset()) {
                byStart.put(file.startOffset(), file);
            }
        }
    }

    List<UndeletableRange> rangesFrom(long offset) {
        List<UndeletableRange> ranges = new ArrayList<>();
        for (SetAsideFile file : byStart.values()) {
            for (Run run : file.runs()) {
                if (run.to().offset() > offset) {
                    ranges.add(
                            new UndeletableRange(
                                    Math.max(offset, run.from().offset()),
                                    run.to().offset(),
                                    file.lastEpoch(),
                                    run.sizeBytes()));
                }
            }
        }
        return UndeletableRange.joined(ranges);
    }

    long sizeBytes() {
        return byStart.values().stream().mapToLong(SetAsideFile::intactBytes).sum();
    }

    /**
     * Writes the log durably to a directory without segments. Blocks.
     *
     * @return the files of which it has every byte
     */
    List<SetAsideFile> copyTo(FileStore store, Path directory) throws IOException {
        List<SetAsideFile> copied = new ArrayList<>(empty);
        try (SegmentWriter writer = new SegmentWriter(store, directory)) {
            for (SetAsideFile aside : byStart.values()) {
                if (copy(store, aside, writer) == aside.sizeBytes()) {
                    copied.add(aside);
                }
            }
        }
        store.syncDirectory(directory);
        return copied;
    }

    /** Skips the batches after a hole until the hole has room for its markers. */
    private static long copy(FileStore store, SetAsideFile aside, SegmentWriter writer)
            throws IOException {
        long bytes = 0;
        try (StoreFile file = store.open(aside.path(), FileStore.Open.READ)) {
            for (Run run : aside.runs()) {
                for (ByteBuffer batch : SetAsideFile.batches(file, run)) {
                    if (BatchCheck.whole(batch, 0).isWhole()
                            && writer.fillUpTo(BatchHeader.baseOffset(batch, 0))) {
                        writer.append(batch);
                        bytes += batch.limit();
                    }
                }
            }
        }
        return bytes;
    }
}
