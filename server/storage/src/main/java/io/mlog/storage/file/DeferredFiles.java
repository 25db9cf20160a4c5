package io.mlog.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The store of one new log. It creates the log's directory, {@code partition.metadata} and first
 * segment when the log first changes a file. Until then, the segment reads as empty.
 *
 * <pre>
 * state    next state
 * absent   created, by the first change. That runs no fsync, since it may be on an event loop.
 * created  durable, by the log's first flush
 * durable  none
 * </pre>
 *
 * <p>The log is in {@link DeferredLogs} until it is durable. Any thread; the monitor guards the
 * creation, and is not held during an fsync.
 */
public final class DeferredFiles implements FileStore {
    private final FileStore store;
    private final DeferredLogs list;
    private final PartitionName name;
    private final Path directory;
    private final Path segmentPath;

    /** Null while the files are absent. */
    private volatile @Nullable StoreFile segment;

    private volatile boolean durable;
    private volatile long directoryNumber;
    private boolean segmentOpened; // guarded by this
    private volatile boolean segmentForced;
    private volatile boolean closed;

    /** Whether an attempt has begun, so that an existing directory is this log's. */
    private boolean begun; // guarded by this

    DeferredFiles(FileStore store, DeferredLogs list, PartitionName name, Path segmentPath) {
        this.store = store;
        this.list = list;
        this.name = name;
        this.directory = list.directory(name);
        this.segmentPath = segmentPath;
    }

    /** The store of a log whose recovery makes its files durable, but may leave it listed. */
    static DeferredFiles recovered(FileStore store, DeferredLogs list, PartitionName name) {
        // No file has the directory's path, so every segment is opened directly.
        DeferredFiles files = new DeferredFiles(store, list, name, list.directory(name));
        files.durable = true;
        return files;
    }

    public boolean isAbsent() {
        return segment == null && !durable;
    }

    public boolean isDurable() {
        return durable;
    }

    /** Whether a start may still create the first segment from the journal. Does not block. */
    public boolean isListed() {
        return list.mayBeSaved(name);
    }

    /** Makes the directory and its two files durable, but not the latest records. */
    public void makeDurable() throws IOException {
        if (!durable) {
            syncFiles();
        }
    }

    private void syncFiles() throws IOException {
        StoreFile first = created();
        try {
            if (!segmentForced) {
                first.force(); // A sync of the directory may not write the inode.
            }
        } catch (IOException e) {
            if (!closed) {
                throw e; // Otherwise retention has deleted the segment.
            }
        }
        Path nameFile = directory.resolve(PartitionName.FILE);
        if (!store.exists(nameFile)) {
            writeName();
        }
        try (StoreFile file = store.open(nameFile, Open.WRITE)) {
            file.force();
        }
        store.syncDirectory(directory);
        list.syncRoot(directoryNumber);
        durable = true;
        list.remove(name);
    }

    /** As {@link #makeDurable}, and durably removes the log from {@link DeferredLogs}. */
    public void withdraw() throws IOException {
        makeDurable();
        list.withdraw(name);
    }

    /** Creates the files unless they exist. May be repeated after a failure. */
    void create() throws IOException {
        if (isAbsent()) {
            var _ = created();
        }
    }

    private StoreFile created() throws IOException {
        StoreFile present = segment;
        return present != null ? present : createFiles();
    }

    private synchronized StoreFile createFiles() throws IOException {
        StoreFile file = segment;
        if (file != null) {
            return file;
        }
        if (closed) {
            throw new ClosedChannelException();
        }
        if (!begun && store.exists(directory)) {
            throw new FileAlreadyExistsException(
                    directory.toString(), null, "this broker has not created it");
        }
        begun = true;
        store.createDirectories(directory);
        directoryNumber = list.directoryCreated();
        writeName();
        file = store.openCached(segmentPath, Open.CREATE);
        segment = file;
        return file;
    }

    private void writeName() throws IOException {
        CheckedFile.replaceLazily(
                store,
                directory.resolve(PartitionName.FILE),
                FileKind.PARTITION_METADATA,
                name.encode());
    }

    /** Files that are absent now are never created. */
    synchronized void close() {
        closed = true;
    }

    /** The first file that a new log opens is its first segment. */
    @Override
    public StoreFile openCached(Path file, Open how) throws IOException {
        synchronized (this) {
            if (!segmentOpened && file.equals(segmentPath)) {
                segmentOpened = true;
                return new FirstSegment();
            }
        }
        create();
        return store.openCached(file, how);
    }

    @Override
    public StoreFile open(Path file, Open how) throws IOException {
        if (how != Open.READ) {
            create();
        }
        return store.open(file, how);
    }

    @Override
    public boolean exists(Path path) {
        return (isAbsent() && path.equals(segmentPath)) || store.exists(path);
    }

    @Override
    public List<Path> list(Path path) throws IOException {
        return isAbsent() && path.equals(directory) ? List.of() : store.list(path);
    }

    @Override
    public void createDirectories(Path path) throws IOException {
        create();
        store.createDirectories(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        create();
        store.rename(from, to);
    }

    /** A caller that syncs the directory relies on a file in it, so the directory must survive. */
    @Override
    public void syncDirectory(Path path) throws IOException {
        if (durable || !path.equals(directory)) {
            store.syncDirectory(path);
        } else {
            syncFiles();
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        if (!isAbsent()) {
            store.delete(path);
        }
    }

    @Override
    public void deleteGradually(Path file) throws IOException {
        store.deleteGradually(file);
    }

    @Override
    public ByteBuffer readFirst(Path file, int mostBytes) throws IOException {
        return store.readFirst(file, mostBytes);
    }

    @Override
    public ByteBuffer allocateBlocks(int bytes) {
        return store.allocateBlocks(bytes);
    }

    @Override
    public boolean isOutOfDescriptors() {
        return store.isOutOfDescriptors();
    }

    @Override
    public boolean isDirectory(Path path) {
        return store.isDirectory(path);
    }

    @Override
    public boolean isWritable(Path path) {
        return store.isWritable(path);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return store.lastModifiedMs(file);
    }

    @Override
    public void lastModifiedMs(Path file, long timeMs) throws IOException {
        create();
        store.lastModifiedMs(file, timeMs);
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return store.usableBytes(path);
    }

    @Override
    public long totalBytes(Path path) throws IOException {
        return store.totalBytes(path);
    }

    @Override
    public long usedBytes(Path path) throws IOException {
        return store.usedBytes(path);
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        return store.lock(file);
    }

    @Override
    public Closeable lockForReading(Path file) throws IOException {
        return store.lockForReading(file);
    }

    @Override
    public long uptimeMs() {
        return store.uptimeMs();
    }

    private final class FirstSegment implements StoreFile {
        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            created().write(source, position);
        }

        @Override
        public void force() throws IOException {
            created().force();
            segmentForced = true;
        }

        @Override
        public ByteBuffer map(long size) throws IOException {
            return created().map(size);
        }

        @Override
        public long size() throws IOException {
            StoreFile file = segment;
            return file == null ? 0 : file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            StoreFile file = segment;
            return file == null ? 0 : file.read(target, position);
        }

        @Override
        public boolean readCached(ByteBuffer target, long position) throws IOException {
            StoreFile file = segment;
            return file != null && file.readCached(target, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            StoreFile file = segment;
            if (file != null) {
                file.truncate(size);
            }
        }

        @Override
        public boolean startWriteback(long position, long bytes) {
            StoreFile file = segment;
            return file != null && file.startWriteback(position, bytes);
        }

        @Override
        public boolean isInMemory(long position, int bytes) throws IOException {
            StoreFile file = segment;
            return file == null || file.isInMemory(position, bytes);
        }

        @Override
        public @Nullable FileChannel channel() {
            StoreFile file = segment;
            return file == null ? null : file.channel();
        }

        @Override
        public void releaseChannel() {
            StoreFile file = segment;
            if (file != null) {
                file.releaseChannel();
            }
        }

        @Override
        public void releaseDescriptor() {
            StoreFile file = segment;
            if (file != null) {
                file.releaseDescriptor();
            }
        }

        @Override
        public void close() throws IOException {
            DeferredFiles.this.close();
            StoreFile file = segment;
            if (file != null) {
                file.close();
            }
        }
    }
}
