package io.mlog.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import io.mlog.storage.Disk;
import io.mlog.storage.Heard;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.log.BatchSource.Kind;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** The steps that the tests of repairs share. */
final class Repairing {
    static final BatchSource UNREACHABLE =
            new BatchSource(
                    "n3",
                    Kind.OUT_OF_SYNC,
                    (_, _) -> {
                        throw new IOException("no response");
                    });

    private Repairing() {}

    static BatchSource source(Kind kind, Disk other) {
        return new BatchSource(
                "n2", kind, (offset, _) -> other.log.repair().read(offset, Room.UNSHARED));
    }

    static BatchSource saved(Disk disk) {
        return new BatchSource(
                "saved",
                Kind.SET_ASIDE,
                (offset, epoch) -> disk.log.repair().readSetAside(offset, epoch, Room.UNSHARED));
    }

    static RepairResult repair(Disk disk, Loss loss, BatchSource... sources) {
        return repair(disk, false, loss, sources);
    }

    /** Scrubs the log, and repeats attempts as a broker does. */
    static RepairResult repair(Disk disk, boolean compacted, Loss loss, BatchSource... sources) {
        disk.log.scrubAll(300, _ -> {});
        var replica =
                new LogRepair.Replica(
                        compacted,
                        0,
                        () -> {
                            disk.log.roll();
                            return true;
                        });
        for (int attempt = 0; attempt < 5; attempt++) {
            var result = disk.log.repair().attempt(replica, List.of(sources), loss);
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw new AssertionError("no attempt has ended");
    }

    /** Flips a bit at this index of the batch with the offset. */
    static void flip(Disk disk, long offset, int index) throws IOException {
        Path file = fileOf(disk, offset);
        disk.store.flipBit(file, (long) positionOf(disk, file, offset) + index, 0);
    }

    /** Overwrites the whole batch with the offset. */
    static void zero(Disk disk, long offset) throws IOException {
        Path file = fileOf(disk, offset);
        int position = positionOf(disk, file, offset);
        write(
                disk,
                file,
                position,
                ByteBuffer.allocate(BatchHeader.sizeBytes(content(disk, file), position)));
    }

    static void write(Disk disk, Path path, int position, ByteBuffer bytes) throws IOException {
        try (StoreFile file = disk.store.open(path, FileStore.Open.WRITE)) {
            file.write(bytes, position);
            file.force();
        }
    }

    static Path fileOf(Disk disk, long offset) throws IOException {
        return SegmentFiles.list(disk.store, Disk.LOG_DIR, "").stream()
                .filter(each -> each.baseOffset() <= offset)
                .toList()
                .getLast()
                .log();
    }

    private static int positionOf(Disk disk, Path file, long offset) throws IOException {
        ByteBuffer bytes = content(disk, file);
        int at = 0;
        while (BatchHeader.lastOffset(bytes, at) < offset) {
            at += BatchHeader.sizeBytes(bytes, at);
        }
        return at;
    }

    static ByteBuffer content(Disk disk, Path file) throws IOException {
        return disk.store.readFirst(file, (int) disk.sizeOf(file));
    }

    static List<Path> savedFiles(Disk disk) throws IOException {
        return disk.store.list(Disk.LOG_DIR).stream().filter(SegmentFiles::isCutFile).toList();
    }

    /** The log is intact for the broker, for {@code mlog verify}, and after a restart. */
    static void assertIntact(Disk disk) throws IOException {
        assertThat(disk.log.corruptions()).isEmpty();
        disk.stopCleanly();
        assertThat(Heard.checking(disk).findings).isEmpty();
        disk.reopen();
        disk.log.scrubAll(300, _ -> {});
        assertThat(disk.log.corruptions()).isEmpty();
    }
}
