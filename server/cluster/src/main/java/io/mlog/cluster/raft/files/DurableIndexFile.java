package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link DurableIndex} of an open log. A write reaches the page cache at once and the
 * disk about a second later, so that no commit waits for a second fsync. Guarded by its monitor.
 */
public final class DurableIndexFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DurableIndexFile.class);
    private static final int SYNC_DELAY_MS = 1000;

    private final Path path;
    private final Path current;

    /** Not a channel, which would be closed when Ratis interrupts a writing thread. */
    private final RandomAccessFile file;

    private @Nullable Path durableSegment;
    private @Nullable Thread syncing;
    private boolean closed;
    private boolean warned;

    /**
     * @param directory of the metadata log
     * @param current the directory of the group's log files
     */
    public DurableIndexFile(Path directory, Path current) throws IOException {
        this.path = directory.resolve(DurableIndex.FILE);
        this.current = current;
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Records entries that Ratis has flushed. After a failure the file only lags behind. */
    public synchronized void write(DurableIndex index) {
        if (closed) {
            return;
        }
        try {
            syncNewSegment();
            overwrite(index);
            if (syncing == null) {
                syncing = Thread.ofPlatform().daemon().name("raft-index").start(this::syncLater);
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    /** Records a change that must precede a change of the log; durable when this returns. */
    public synchronized void writeDurably(DurableIndex index) throws IOException {
        // A truncation can replace the open file with another one of the same name.
        durableSegment = null;
        overwrite(index);
        file.getFD().sync();
    }

    /** Makes a snapshot durable that Ratis has received, which Ratis itself does not. */
    public void syncSnapshots() throws IOException {
        Path snapshots = current.resolveSibling("sm");
        List<Path> files;
        try (Stream<Path> children = Files.list(snapshots)) {
            files = children.toList();
        }
        for (Path each : files) {
            try {
                DurableFile.force(each);
            } catch (NoSuchFileException e) {
                LOG.debug("{} was replaced by a newer snapshot", each);
            }
        }
        DurableFile.forceNames(snapshots);
        DurableFile.forceNames(current.resolveSibling("."));
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (syncing != null) {
            syncing.interrupt();
        }
        try (file) {
            file.getFD().sync();
        } catch (IOException e) {
            warn(e);
        }
    }

    private void overwrite(DurableIndex index) throws IOException {
        file.seek(0);
        file.write(index.toBytes());
    }

    /** Ratis does not fsync the name of a new file, without which its entries are not durable. */
    private void syncNewSegment() throws IOException {
        if ((durableSegment != null && Files.exists(durableSegment)) || !Files.exists(current)) {
            return;
        }
        Path open = null;
        for (RaftFile each : RaftFile.in(current)) {
            if (each instanceof RaftFile.Log log && log.open()) {
                open = log.path();
            }
        }
        DurableFile.forceNames(current);
        durableSegment = open;
    }

    private void syncLater() {
        try {
            Thread.sleep(SYNC_DELAY_MS);
            synchronized (this) {
                syncing = null;
            }
            file.getFD().sync();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            synchronized (this) {
                if (!closed) {
                    warn(e);
                }
            }
        }
    }

    private void warn(IOException failure) {
        if (!warned) {
            warned = true;
            LOG.warn(
                    "cannot update {}, so a loss of the latest metadata entries may go unnoticed: {}",
                    path,
                    failure.toString());
        }
    }
}
