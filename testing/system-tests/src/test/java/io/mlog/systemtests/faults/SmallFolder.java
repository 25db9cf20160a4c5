package io.mlog.systemtests.faults;

import io.mlog.systemtests.disk.SmallFileStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A data directory whose broker counts bytes as if there were a small disk below, with {@link
 * SmallFileStore}: for machines on which nothing can be mounted. The metadata log does not notice.
 * It cannot hang. One thread.
 */
final class SmallFolder implements NodeDisk {
    private static final long CAPACITY_BYTES = 1L << 40;

    /** What the broker's process is told, see {@link io.mlog.systemtests.disk.DiskServer}. */
    static final String KIND = "small:" + CAPACITY_BYTES;

    private final Path dataDir;

    SmallFolder(Path dataDir) {
        this.dataDir = dataDir;
    }

    @Override
    public Path dataDir() {
        return dataDir;
    }

    /** With a file that has a length and no bytes. */
    @Override
    public void fill(long leaves) throws IOException {
        long free = CAPACITY_BYTES - SmallFileStore.sizeOf(dataDir.toFile());
        try (RandomAccessFile file = new RandomAccessFile(filler().toFile(), "rw")) {
            file.setLength(free - leaves);
        }
    }

    @Override
    public void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return dataDir.resolve("filler");
    }

    @Override
    public void hang() {
        throw new UnsupportedOperationException("a folder cannot hang: see FaultyDisk.whyNot()");
    }

    @Override
    public void heal() {
        // It never ails.
    }

    @Override
    public void close() {
        // Its files belong to the test.
    }
}
