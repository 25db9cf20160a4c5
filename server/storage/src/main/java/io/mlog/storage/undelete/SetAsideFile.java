package io.mlog.storage.undelete;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The intact batches of a segment or truncation file that was set aside. It may be corrupt
 * anywhere.
 *
 * @param lastEpoch the highest leader epoch of the batches
 */
record SetAsideFile(Path path, long sizeBytes, long modifiedMs, List<Run> runs, int lastEpoch) {
    /** Reads the whole file. Blocks. */
    static SetAsideFile read(FileStore store, Path path) throws IOException {
        long modifiedMs = store.lastModifiedMs(path);
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            List<Run> runs = IntactBatches.ofSetAside(file, firstOffset(path, file)).runs();
            int epoch = 0;
            for (Run run : runs) {
                for (ByteBuffer batch : batches(file, run)) {
                    epoch = Math.max(epoch, BatchHeader.leaderEpoch(batch, 0));
                }
            }
            return new SetAsideFile(path, file.size(), modifiedMs, runs, epoch);
        }
    }

    /** The offset in the name can be in the middle of the first batch. */
    private static long firstOffset(Path path, StoreFile file) throws IOException {
        long named = SegmentFiles.cutOffset(path);
        ByteBuffer header = IntactBatches.bytes(file, 0, BatchHeader.SIZE);
        long base = BatchHeader.baseOffset(header, 0);
        return base >= 0 && base < named && named <= BatchHeader.lastOffset(header, 0)
                ? base
                : named;
    }

    /** The batches of a run, each in its own buffer. */
    static List<ByteBuffer> batches(StoreFile file, Run run) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(run.sizeBytes());
        file.read(bytes, run.from().position());
        List<ByteBuffer> batches = new ArrayList<>();
        for (int at = 0; at < bytes.limit(); at += batches.getLast().limit()) {
            int left = bytes.limit() - at;
            int size = left < BatchHeader.SIZE ? 0 : BatchHeader.sizeBytes(bytes, at);
            if (size < BatchHeader.SIZE || size > left) {
                throw new IOException("a file that was set aside has changed while it was read");
            }
            batches.add(bytes.slice(at, size));
        }
        return batches;
    }

    /** Whether the file is still the one that was read. */
    boolean isCurrent(FileStore store) throws IOException {
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            return file.size() == sizeBytes && store.lastModifiedMs(path) == modifiedMs;
        }
    }

    long intactBytes() {
        return runs.stream().mapToLong(Run::sizeBytes).sum();
    }

    boolean isCorrupt() {
        return intactBytes() < sizeBytes;
    }

    long startOffset() {
        return runs.getFirst().from().offset();
    }

    long endOffset() {
        return runs.getLast().to().offset();
    }
}
