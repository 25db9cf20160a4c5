package io.mlog.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A file of {@link FileCache}. Each call pins the file's descriptor, which {@link OpenFiles} opens
 * when it is needed and closes only while it is neither pinned nor dirty. A call on an open file
 * takes no lock. Any thread.
 *
 * <p>Linux reports a failed writeback once to each descriptor that was open at that time. So fsyncs
 * of one file run one at a time, under its monitor, and the first failure is kept and thrown by
 * every later write and fsync.
 */
final class CachedFile implements StoreFile {
    /** The value of {@link #pins} while there is no descriptor. */
    private static final int DETACHED = -1;

    private static final AtomicIntegerFieldUpdater<CachedFile> PINS =
            AtomicIntegerFieldUpdater.newUpdater(CachedFile.class, "pins");
    private static final AtomicLongFieldUpdater<CachedFile> CHANGES =
            AtomicLongFieldUpdater.newUpdater(CachedFile.class, "changes");

    private final OpenFiles owner;
    private volatile int pins = DETACHED;
    private volatile @Nullable StoreFile descriptor;
    private volatile long changes;
    private volatile long durableChanges;
    private volatile boolean everSynced;
    private volatile @Nullable IOException failure;

    // The remaining fields belong to the owner and are written under its lock.

    /** Orders files of the same name. */
    final long serial;

    volatile Path path;
    FileStore.Open mode;

    /** The file is being opened, renamed or deleted. */
    boolean busy;

    /** The file was deleted or replaced, so it cannot be opened again. */
    boolean unlinked;

    volatile boolean closed;

    /** Number of {@link #channel} calls that were not released yet. */
    int loans;

    /** Set without the lock by every use; a lost update only changes the order of evictions. */
    boolean recentlyUsed;

    CachedFile(OpenFiles owner, long serial, Path path, FileStore.Open mode) {
        this.owner = owner;
        this.serial = serial;
        this.path = path;
        this.mode = mode;
    }

    // ---- the descriptor

    /** Pins the descriptor; false when there is none. */
    boolean tryPin() {
        for (int present = pins; present != DETACHED; present = pins) {
            if (PINS.compareAndSet(this, present, present + 1)) {
                return true;
            }
        }
        return false;
    }

    private StoreFile pin() throws IOException {
        if (!tryPin()) {
            owner.openPinned(this);
        }
        recentlyUsed = true;
        return pinned();
    }

    private StoreFile pinned() {
        return Objects.requireNonNull(descriptor);
    }

    void unpin() {
        if (PINS.decrementAndGet(this) == 0 && closed) {
            owner.closeIfIdle(this);
        }
    }

    /** Takes a new descriptor, pinned once. Called under the owner's lock. */
    void attach(StoreFile opened) {
        descriptor = opened;
        pins = 1;
    }

    /**
     * Gives up the descriptor for the caller to close; null when it is pinned or still needed.
     * Called under the owner's lock.
     */
    @Nullable StoreFile detach() {
        if (!PINS.compareAndSet(this, 0, DETACHED)) {
            return null;
        }
        if (!closed && (unlinked || isDirty())) {
            pins = 0;
            return null;
        }
        StoreFile detached = descriptor;
        descriptor = null;
        return detached;
    }

    /** Whether the file needs an fsync before its descriptor may be closed. */
    boolean isDirty() {
        return durableChanges != changes && failure == null;
    }

    /** Pins the descriptor only if nothing else does. */
    boolean tryPinAlone() {
        return PINS.compareAndSet(this, 0, 1);
    }

    // ---- the file

    @Override
    public long size() throws IOException {
        StoreFile file = pin();
        try {
            return file.size();
        } finally {
            unpin();
        }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        throwKeptFailure();
        StoreFile file = pin();
        try {
            file.write(source, position);
        } finally {
            CHANGES.incrementAndGet(this);
            unpin();
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        StoreFile file = pin();
        try {
            return file.read(target, position);
        } finally {
            unpin();
        }
    }

    /** False without a descriptor, because opening the file may block. */
    @Override
    public boolean readCached(ByteBuffer target, long position) throws IOException {
        if (!tryPin()) {
            return false;
        }
        try {
            recentlyUsed = true;
            return pinned().readCached(target, position);
        } finally {
            unpin();
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        StoreFile file = pin();
        try {
            file.truncate(size);
        } finally {
            CHANGES.incrementAndGet(this);
            unpin();
        }
    }

    @Override
    public void force() throws IOException {
        if (!tryPin()) {
            throwKeptFailure();
            if (everSynced && durableChanges == changes) {
                return;
            }
            owner.openPinned(this);
        }
        try {
            forcePinned();
        } finally {
            unpin();
        }
    }

    synchronized void forcePinned() throws IOException {
        throwKeptFailure();
        long before = changes;
        try {
            pinned().force();
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        durableChanges = before;
        everSynced = true;
    }

    /** A file without a descriptor has no dirty pages. */
    @Override
    public boolean startWriteback(long position, long bytes) {
        if (!tryPin()) {
            return false;
        }
        try {
            return pinned().startWriteback(position, bytes);
        } finally {
            unpin();
        }
    }

    private void throwKeptFailure() throws IOException {
        IOException kept = failure;
        if (kept != null) {
            throw new IOException("an fsync of " + path + " failed: " + kept.getMessage(), kept);
        }
    }

    @Override
    public ByteBuffer map(long size) throws IOException {
        StoreFile file = pin();
        try {
            return file.map(size);
        } finally {
            unpin();
        }
    }

    /** False without a descriptor, because opening the file may block. */
    @Override
    public boolean isInMemory(long position, int bytes) throws IOException {
        if (!tryPin()) {
            return false;
        }
        try {
            return pinned().isInMemory(position, bytes);
        } finally {
            unpin();
        }
    }

    /** Null also without a descriptor, and when too many are on loan: the caller then reads. */
    @Override
    public @Nullable FileChannel channel() {
        if (!tryPin()) {
            return null;
        }
        FileChannel channel = pinned().channel();
        if (channel == null || !owner.lend(this)) {
            unpin();
            return null;
        }
        recentlyUsed = true;
        return channel;
    }

    @Override
    public void releaseChannel() {
        owner.takeBack(this);
        unpin();
    }

    @Override
    public void releaseDescriptor() {
        if (pins == 0) {
            owner.closeIfIdle(this);
        }
    }

    /** Does not fsync: the caller has made the file durable, or does not need its bytes. */
    @Override
    public void close() {
        owner.close(this);
    }
}
