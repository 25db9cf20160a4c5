package io.mlog.storage.file;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The descriptors of the {@link CachedFile}s, never more than a fixed number, and the present names
 * of those files. Any thread; the monitor is never held during I/O.
 *
 * <p>When the cache is nearly full, background tasks close the files that were not used recently
 * (the clock algorithm), and fsync the dirty ones first. A thread that finds the cache full closes
 * a clean file or waits for those tasks. It never runs their fsync, since it may be an event loop.
 */
final class OpenFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(OpenFiles.class);

    /** Longest wait for a place in the cache, except under {@link DescriptorWait}. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Unpinning takes no lock and so wakes nobody: waiting threads look again after this time. */
    private static final long POLL_MS = 10;

    /** Time after a failed attempt during which the shortage is reported. */
    private static final long SHORTAGE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final FileStore store;
    private final int limit;
    private final int target;
    private final Executor background;
    private final NavigableSet<CachedFile> byName =
            new TreeSet<>(
                    Comparator.comparing((CachedFile file) -> file.path)
                            .thenComparingLong(file -> file.serial));

    /** The files with a descriptor, the next candidate for eviction first. */
    private final LinkedHashSet<CachedFile> attached = new LinkedHashSet<>();

    /** Descriptors that are open, being opened or being closed. */
    private int taken;

    private int lent;
    private int evictors;

    /** Files to evict although the cache has room, because the process has no descriptor left. */
    private int wantedByProcess;

    /** A wait has timed out and no place was free since: further waits would only add up. */
    private boolean starved;

    private long serials;
    private long opens;
    private long evictions;
    private long evictionSyncs;
    private long shortages;
    private long lastShortageNanos;

    OpenFiles(FileStore store, int limit, Executor background) {
        this.store = store;
        this.limit = limit;
        this.target = limit - Math.clamp(limit / 8, 1, 256);
        this.background = background;
    }

    // ---- opening

    CachedFile open(Path path, FileStore.Open mode) throws IOException {
        CachedFile file;
        synchronized (this) {
            file = new CachedFile(this, ++serials, path, mode);
            byName.add(file);
        }
        try {
            openPinned(file);
        } catch (IOException | RuntimeException e) {
            close(file);
            throw e;
        }
        file.unpin();
        return file;
    }

    /** Pins the file's descriptor, opening the file unless another thread does. */
    void openPinned(CachedFile file) throws IOException {
        takePlace(file.path);
        boolean placeUsed = false;
        try {
            if (claimUnlessOpen(file)) {
                openClaimed(file);
                placeUsed = true;
            }
        } finally {
            if (!placeUsed) {
                freePlace();
            }
        }
    }

    /** Returns false, with the descriptor pinned, when the file is open already. */
    private synchronized boolean claimUnlessOpen(CachedFile file) throws IOException {
        while (file.busy) {
            pause(file.path);
        }
        if (file.closed) {
            throw new ClosedChannelException();
        }
        file.busy = !file.tryPin();
        return file.busy;
    }

    private void openClaimed(CachedFile file) throws IOException {
        try {
            StoreFile opened = withDescriptor(file.path, () -> store.open(file.path, file.mode));
            synchronized (this) {
                file.attach(opened);
                attached.add(file);
                if (file.mode == FileStore.Open.CREATE) {
                    file.mode = FileStore.Open.WRITE;
                }
                opens++;
            }
        } finally {
            release(List.of(file));
        }
    }

    private void takePlace(Path path) throws IOException {
        StoreFile evicted;
        synchronized (this) {
            long began = System.nanoTime();
            while (true) {
                if (taken < limit) {
                    taken++;
                    evicted = null;
                    break;
                }
                evicted = detachClean();
                if (evicted != null) {
                    break; // The caller takes over its place.
                }
                startEvictors();
                if (starved || System.nanoTime() - began > WAIT_NANOS) {
                    starved = true;
                    shortage(path, "all " + limit + " cached files are in use or dirty", null);
                }
                pause(path);
            }
            starved = false;
            startEvictors();
        }
        closeDescriptor(evicted);
    }

    /**
     * Runs a call that needs a descriptor. When the process has none left, closes cached files
     * until the call succeeds.
     */
    <T> T withDescriptor(Path path, DescriptorWait.Call<T, IOException> call) throws IOException {
        while (true) {
            try {
                return call.run();
            } catch (IOException e) {
                if (!NoDescriptorException.isCauseOf(e)) {
                    throw e;
                }
                makeRoomInProcess(path, e);
            }
        }
    }

    private void makeRoomInProcess(Path path, IOException cause) throws IOException {
        StoreFile evicted;
        synchronized (this) {
            evicted = detachClean();
            if (evicted == null) {
                wantedByProcess = Math.min(attached.size(), limit - target);
                startEvictors();
                shortage(path, "the process has too many open files", cause);
                pause(path);
            }
        }
        closeAndFree(evicted);
    }

    /** Counts a failed attempt, and throws unless the caller waits without limit. */
    private void shortage(Path path, String reason, @Nullable IOException cause)
            throws NoDescriptorException {
        NoDescriptorException failure = new NoDescriptorException(path, reason, cause);
        if (!hasShortage()) {
            LOGGER.warn("{}", failure.getMessage());
        }
        shortages++;
        lastShortageNanos = System.nanoTime();
        if (!DescriptorWait.isUnlimited()) {
            throw failure;
        }
    }

    synchronized boolean hasShortage() {
        return shortages > 0 && System.nanoTime() - lastShortageNanos < SHORTAGE_NANOS;
    }

    @SuppressWarnings("WaitNotInLoop") // Every caller loops.
    private void pause(Path path) throws NoDescriptorException {
        try {
            wait(POLL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoDescriptorException(path, "the wait was interrupted", null);
        }
    }

    // ---- evicting

    /** Detaches the descriptor of a clean file that is not in use; null when there is none. */
    private @Nullable StoreFile detachClean() {
        for (int left = 2 * attached.size(); left > 0; left--) {
            CachedFile file = nextCandidate();
            StoreFile descriptor = file == null || file.isDirty() ? null : detach(file);
            if (descriptor != null) {
                evictions++;
                return descriptor;
            }
        }
        return null;
    }

    /** Advances the clock by one file; null when that file was used since the last round. */
    private @Nullable CachedFile nextCandidate() {
        CachedFile file = attached.iterator().next();
        attached.remove(file);
        attached.add(file);
        boolean used = file.recentlyUsed;
        file.recentlyUsed = false;
        return used ? null : file;
    }

    private @Nullable StoreFile detach(CachedFile file) {
        StoreFile descriptor = file.detach();
        if (descriptor != null) {
            attached.remove(file);
        }
        return descriptor;
    }

    /** How many files the background tasks are to evict. */
    private int surplus() {
        return Math.max(taken - target, wantedByProcess);
    }

    private void startEvictors() {
        if (evictors < FileCache.EVICTORS && surplus() > evictors) {
            evictors++;
            try {
                background.execute(this::evict);
            } catch (RejectedExecutionException stopping) {
                evictors--;
            }
        }
    }

    private void evict() {
        for (CachedFile file = pinVictim(); file != null; file = pinVictim()) {
            boolean dirty = file.isDirty();
            try {
                if (dirty) {
                    file.forcePinned();
                }
            } catch (IOException e) {
                LOGGER.error("the fsync of {} failed before the file was closed", file.path, e);
            } finally {
                file.unpin();
            }
            StoreFile descriptor;
            synchronized (this) {
                descriptor = detach(file);
                evictions += descriptor == null ? 0 : 1;
                evictionSyncs += dirty ? 1 : 0;
            }
            closeAndFree(descriptor);
        }
    }

    /** The next file to evict; null ends the calling task. */
    private synchronized @Nullable CachedFile pinVictim() {
        for (int left = 2 * attached.size(); left > 0 && surplus() > 0; left--) {
            CachedFile file = nextCandidate();
            if (file != null && !file.unlinked && file.tryPinAlone()) {
                wantedByProcess = Math.max(0, wantedByProcess - 1);
                return file;
            }
        }
        wantedByProcess = 0;
        evictors--;
        return null;
    }

    /** Closes the file's descriptor unless it is pinned or still needed. */
    void closeIfIdle(CachedFile file) {
        StoreFile descriptor;
        synchronized (this) {
            descriptor = detach(file);
        }
        closeAndFree(descriptor);
    }

    /** Ends the use of a file; a pinned descriptor is closed when it is unpinned. */
    void close(CachedFile file) {
        synchronized (this) {
            file.closed = true;
            byName.remove(file);
        }
        closeIfIdle(file);
    }

    private void closeAndFree(@Nullable StoreFile descriptor) {
        if (descriptor != null) {
            closeDescriptor(descriptor);
            freePlace();
        }
    }

    private synchronized void freePlace() {
        taken--;
        notifyAll();
    }

    private static void closeDescriptor(@Nullable StoreFile descriptor) {
        try {
            if (descriptor != null) {
                descriptor.close();
            }
        } catch (IOException e) {
            LOGGER.warn("cannot close a segment file: {}", e.toString());
        }
    }

    // ---- sendfile

    /** Slow consumers decide how long a loan lasts, so at most half of the cache is on loan. */
    synchronized boolean lend(CachedFile file) {
        if (file.loans == 0) {
            if (lent >= limit / 2) {
                return false;
            }
            lent++;
        }
        file.loans++;
        return true;
    }

    synchronized void takeBack(CachedFile file) {
        if (--file.loans == 0) {
            lent--;
        }
    }

    // ---- names

    /** Renames a file or directory; the affected files are opened by their new names afterwards. */
    void rename(Path from, Path to) throws IOException {
        unlink(
                to,
                () -> {
                    List<CachedFile> moved = claimUnder(from);
                    try {
                        store.rename(from, to);
                        renamed(moved, from, to);
                    } finally {
                        release(moved);
                    }
                });
    }

    private synchronized void renamed(List<CachedFile> moved, Path from, Path to) {
        for (CachedFile file : moved) {
            if (byName.remove(file)) {
                file.path = to.resolve(from.relativize(file.path));
                byName.add(file);
            }
        }
    }

    /**
     * Runs a change that deletes or replaces {@code path}. A file of that name that is still in use
     * keeps its descriptor from then on, since nothing else leads to its bytes.
     */
    void unlink(Path path, DescriptorWait.Action<IOException> change) throws IOException {
        unlink(inUse(path), change);
    }

    synchronized List<CachedFile> inUse(Path path) {
        return List.copyOf(byName.subSet(probe(path, 0), probe(path, Long.MAX_VALUE)));
    }

    private void unlink(List<CachedFile> losing, DescriptorWait.Action<IOException> change)
            throws IOException {
        if (losing.isEmpty()) {
            change.run();
            return;
        }
        CachedFile file = losing.getFirst();
        List<CachedFile> others = losing.subList(1, losing.size());
        try {
            if (!file.tryPin()) {
                openPinned(file);
            }
        } catch (ClosedChannelException | NoSuchFileException nothingToKeep) {
            unlink(others, change);
            return;
        }
        try {
            unlink(others, change);
            synchronized (this) {
                file.unlinked = true;
                byName.remove(file);
            }
        } finally {
            file.unpin();
        }
    }

    /** Marks the file of that name, or the files in that directory, as busy. */
    private synchronized List<CachedFile> claimUnder(Path path) throws IOException {
        char afterSeparator = (char) (path.getFileSystem().getSeparator().charAt(0) + 1);
        Path bound = path.resolveSibling(String.valueOf(path.getFileName()) + afterSeparator);
        while (true) {
            Stream<CachedFile> near = byName.subSet(probe(path, 0), probe(bound, 0)).stream();
            List<CachedFile> files = near.filter(file -> file.path.startsWith(path)).toList();
            if (files.stream().noneMatch(file -> file.busy)) {
                files.forEach(file -> file.busy = true);
                return files;
            }
            pause(path);
        }
    }

    private synchronized void release(List<CachedFile> claimed) {
        claimed.forEach(file -> file.busy = false);
        notifyAll();
    }

    private CachedFile probe(Path path, long serial) {
        return new CachedFile(this, serial, path, FileStore.Open.READ);
    }

    synchronized FileCache.Stats stats() {
        return new FileCache.Stats(limit, taken, opens, evictions, evictionSyncs, shortages);
    }
}
