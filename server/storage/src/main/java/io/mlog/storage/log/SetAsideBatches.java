package io.mlog.storage.log;

import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the files {@code OFFSET-cut-N.log} of a log for a repair. Guarded by its monitor. */
final class SetAsideBatches {
    private record Known(long sizeBytes, long modifiedMs, IntactBatches intact) {}

    private final LogState log;
    private final Map<Path, Known> known = new HashMap<>();

    SetAsideBatches(LogState log) {
        this.log = log;
    }

    /** See {@link BatchSource.Reader#read}. Blocks. */
    synchronized ByteBuffer read(long offset, int leaderEpoch, Room room) throws IOException {
        List<Path> paths =
                log.store().list(log.directory()).stream().filter(SegmentFiles::isCutFile).toList();
        known.keySet().retainAll(paths);
        ByteBuffer later = ByteBuffer.allocate(0);
        for (Path path : paths) {
            try (StoreFile file = log.store().open(path, FileStore.Open.READ)) {
                ByteBuffer batches = LogRepair.read(file, intact(path, file), offset, room);
                if (!batches.hasRemaining()) {
                    continue;
                }
                long base = BatchHeader.baseOffset(batches, 0);
                if (base <= offset && BatchHeader.leaderEpoch(batches, 0) == leaderEpoch) {
                    return batches;
                }
                if (base > offset
                        && (!later.hasRemaining() || base < BatchHeader.baseOffset(later, 0))) {
                    later = batches;
                }
            }
        }
        return later;
    }

    private IntactBatches intact(Path path, StoreFile file) throws IOException {
        Known before = known.get(path);
        long size = file.size();
        long modifiedMs = log.store().lastModifiedMs(path);
        if (before != null && before.sizeBytes == size && before.modifiedMs == modifiedMs) {
            return before.intact;
        }
        IntactBatches intact = IntactBatches.ofSetAside(file, SegmentFiles.cutOffset(path));
        known.put(path, new Known(size, modifiedMs, intact));
        return intact;
    }
}
