package io.mlog.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * A store that keeps a bounded number of descriptors for any number of segment files (decision 41).
 * Files from {@link #openCached} are opened on demand. All other files are short-lived and use the
 * process's reserve. Every call that needs a descriptor may throw {@link NoDescriptorException},
 * except under {@link DescriptorWait}. Any thread.
 *
 * <p>All renames and deletions of cached files and their directories must go through this store,
 * with paths that are spelled the same way.
 */
public final class FileCache implements FileStore {
    /** Most background tasks at a time. */
    public static final int EVICTORS = 4;

    private final FileStore store;
    private final OpenFiles files;

    /**
     * The state of the cache, and its counters since the start.
     *
     * @param open descriptors at present
     * @param evictionSyncs fsyncs of dirty files that were to be evicted
     * @param shortages attempts that found no descriptor
     */
    public record Stats(
            int limit, int open, long opens, long evictions, long evictionSyncs, long shortages) {}

    /**
     * An empty cache.
     *
     * @param limit most descriptors of cached files, at least 2
     * @param background runs evictions on other threads, which may block on the disk
     */
    public FileCache(FileStore store, int limit, Executor background) {
        if (limit < 2) {
            throw new IllegalArgumentException("the limit is " + limit + "; it must be at least 2");
        }
        this.store = store;
        this.files = new OpenFiles(store, limit, background);
    }

    public Stats stats() {
        return files.stats();
    }

    @Override
    public long uptimeMs() {
        return store.uptimeMs();
    }

    @Override
    public boolean isOutOfDescriptors() {
        return files.hasShortage();
    }

    @Override
    public StoreFile openCached(Path file, Open how) throws IOException {
        return files.open(file, how);
    }

    @Override
    public StoreFile open(Path file, Open how) throws IOException {
        return files.withDescriptor(file, () -> store.open(file, how));
    }

    @Override
    public ByteBuffer allocateBlocks(int bytes) {
        return store.allocateBlocks(bytes);
    }

    @Override
    public ByteBuffer readFirst(Path file, int mostBytes) throws IOException {
        return files.withDescriptor(file, () -> store.readFirst(file, mostBytes));
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return files.withDescriptor(directory, () -> store.list(directory));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        files.withDescriptor(
                directory,
                () -> {
                    store.syncDirectory(directory);
                    return directory;
                });
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        files.unlink(path, () -> store.delete(path));
    }

    @Override
    public void deleteGradually(Path file) throws IOException {
        if (files.inUse(file).isEmpty()) {
            store.deleteGradually(file);
        } else {
            delete(file); // A fetch still sends records of a deleted topic.
        }
    }

    @Override
    public boolean exists(Path path) {
        return store.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return store.isDirectory(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        store.createDirectories(directory);
    }

    @Override
    public void restrictAccess(Path directory, Predicate<Path> isOwn) {
        store.restrictAccess(directory, isOwn);
    }

    @Override
    public boolean isWritable(Path directory) {
        return store.isWritable(directory);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return store.lastModifiedMs(file);
    }

    @Override
    public void lastModifiedMs(Path file, long timeMs) throws IOException {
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
}
