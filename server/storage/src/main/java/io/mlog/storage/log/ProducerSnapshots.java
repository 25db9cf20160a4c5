package io.mlog.storage.log;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The saved producer states of a log: files {@code producers-NNN.snapshot}, named by the offset
 * whose state they hold. The last two are kept. A cache: without them the state is rebuilt from the
 * batches, so they are written without waiting for the disk and checked when read.
 *
 * <p>The writer {@link #take takes} a snapshot in memory, the flusher {@link #writeTaken writes}
 * it.
 *
 * <p>A log whose earlier records are only in the remote store also keeps a {@link ProducerBase}.
 *
 * <p>Body of the file: 8 bytes of offset, then the bytes of {@link ProducerState#snapshot}.
 */
public final class ProducerSnapshots {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProducerSnapshots.class);
    public static final String PREFIX = "producers-";
    public static final String ENDING = ".snapshot";

    private static final int KEPT = 2;

    private record Taken(long offset, Supplier<byte[]> bytes) {}

    private final FileStore store;
    private final Path directory;
    private final AtomicReference<@Nullable Taken> taken = new AtomicReference<>();

    /** The offsets of the files, so that nobody has to list a directory for them. */
    private final NavigableSet<Long> saved = new ConcurrentSkipListSet<>();

    /** The offset of the base; -1 if there is none. */
    private volatile long base = -1;

    /** False for a base that was found at the start: it may be any snapshot of the last process. */
    private volatile boolean baseIsConfirmed;

    private volatile boolean incomplete;

    /**
     * @param files that the directory has
     */
    public ProducerSnapshots(FileStore store, Path directory, List<Path> files) {
        this.store = store;
        this.directory = directory;
        for (Path file : files) {
            SegmentFiles.number(file, PREFIX, ENDING).ifPresent(saved::add);
        }
    }

    void take(long offset, Supplier<byte[]> bytes) {
        if (!incomplete) {
            taken.set(new Taken(offset, bytes));
        }
    }

    /** No snapshot is taken of a state that omits corrupt batches, because they may be repaired. */
    void incomplete(boolean yes) {
        incomplete = yes;
    }

    boolean isIncomplete() {
        return incomplete;
    }

    /**
     * Deletes the snapshot that {@link #writeTaken} would delete. Call it before a sync of the
     * directory: on ext4 without a journal, a deleted name that is not synced can return after a
     * power loss, and then refers to whatever has reused its inode.
     */
    void deleteReplaced() throws IOException {
        Taken next = taken.get();
        if (next != null && replaceable().size() >= KEPT && !saved.contains(next.offset())) {
            delete(replaceable().first());
        }
    }

    /** Writes the latest snapshot taken, and deletes the ones that it replaces. */
    void writeTaken() throws IOException {
        Taken next = taken.getAndSet(null);
        // A lazy write must not replace the durable file of the base.
        if (next == null || next.offset() == base) {
            return;
        }
        byte[] state = next.bytes().get();
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES + state.length);
        body.putLong(next.offset()).put(state).flip();
        CheckedFile.replaceLazily(store, path(next.offset()), FileKind.PRODUCERS, body);
        saved.add(next.offset());
        while (replaceable().size() > KEPT) {
            delete(replaceable().first());
        }
    }

    private NavigableSet<Long> replaceable() {
        return saved.tailSet(base, false);
    }

    /** The offset of a base that is known to be durable and committed; -1 if there is none. */
    long base() {
        return baseIsConfirmed ? base : -1;
    }

    /**
     * After a start, the oldest usable snapshot is kept as the base, since a base replaces older
     * ones. It counts only after {@link #advanceBase}.
     */
    void findBase(long logStartOffset) {
        base = Objects.requireNonNullElse(saved.ceiling(logStartOffset), -1L);
    }

    /** Whether a snapshot at or after {@code offset} is saved, or waits to be written. */
    boolean reaches(long offset) {
        Taken next = taken.get();
        return saved.ceiling(offset) != null || (next != null && next.offset() >= offset);
    }

    /**
     * Makes the newest snapshot up to {@code limitOffset} the base. No flush may be in progress.
     */
    void advanceBase(long limitOffset) throws IOException {
        Long offset = saved.floor(limitOffset);
        ByteBuffer state =
                offset == null || offset < base || offset == base() ? null : read(offset);
        if (offset != null && state != null) {
            writeDurably(offset, state);
            rebase(offset);
        }
    }

    /**
     * Makes a durable snapshot the base, and deletes the older ones. No flush may be in progress.
     */
    void rebase(long offset) throws IOException {
        base = offset;
        baseIsConfirmed = true;
        if (saved.lower(offset) != null) {
            for (long older : saved.headSet(offset, false)) {
                delete(older);
            }
            store.syncDirectory(directory);
        }
    }

    /** Saves a state that no local batch can rebuild. No flush may be in progress. */
    void writeDurably(long offset, ByteBuffer state) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES + state.remaining());
        body.putLong(offset).put(state.duplicate()).flip();
        CheckedFile.replace(store, path(offset), FileKind.PRODUCERS, body);
        saved.add(offset);
    }

    /** Deletes the corrupt snapshots. No flush may be in progress. */
    void scrub() throws IOException {
        for (long offset : saved) {
            var _ = read(offset);
        }
    }

    /** The lowest offset from which a saved state may be brought up to date. */
    long oldestOffset() {
        return saved.stream().findFirst().orElse(Long.MAX_VALUE);
    }

    /**
     * Restores the youngest good snapshot up to {@code end}, where the log ends, and deletes
     * damaged snapshots and those above {@code end}, whose batches are gone.
     *
     * @return the offset of its state; empty when there is none, and the state is reset
     */
    OptionalLong restore(long end, ProducerState state) throws IOException {
        OptionalLong restored = OptionalLong.empty();
        endAt(end);
        for (Long candidate = saved.floor(end);
                candidate != null;
                candidate = saved.lower(candidate)) {
            ByteBuffer body = read(candidate);
            if (body != null && restored.isEmpty()) {
                restored = restored(candidate, body, state);
            }
        }
        if (restored.isEmpty()) {
            state.reset();
        }
        return restored;
    }

    /**
     * Drops the states above {@code end}, durably: one that came back after a crash would pass for
     * the state of other batches at its offset. No flush may be in progress.
     */
    void endAt(long end) throws IOException {
        taken.set(null);
        if (saved.higher(end) != null) {
            for (long offset : saved.tailSet(end, false)) {
                delete(offset);
            }
            store.syncDirectory(directory);
        }
    }

    private OptionalLong restored(long offset, ByteBuffer saved, ProducerState state)
            throws IOException {
        state.reset();
        try {
            state.restore(offset, saved);
            return OptionalLong.of(offset);
        } catch (IllegalArgumentException e) {
            discard(offset, e);
            return OptionalLong.empty();
        }
    }

    /** The state in a snapshot; null when it is damaged. */
    private @Nullable ByteBuffer read(long offset) throws IOException {
        try {
            ByteBuffer body = CheckedFile.read(store, path(offset), FileKind.PRODUCERS);
            if (body.remaining() >= Long.BYTES && body.getLong() == offset) {
                return body.slice();
            }
            throw CheckedFile.damaged(path(offset), 16, "offset " + offset, "another");
        } catch (NoSuchFileException e) {
            saved.remove(offset);
            return null;
        } catch (DamagedFileException | UnreadableFileException e) {
            discard(offset, e);
            return null;
        } catch (IOException e) {
            if (!store.isDirectory(path(offset))) {
                throw e;
            }
            discard(offset, e);
            return null;
        }
    }

    private void discard(long offset, Exception why) throws IOException {
        LOGGER.warn(
                "deleting {} and rebuilding the producer state from an older snapshot and the log: {}",
                path(offset),
                why.getMessage());
        delete(offset);
    }

    private void delete(long offset) throws IOException {
        Path file = path(offset);
        try {
            store.delete(file);
        } catch (DirectoryNotEmptyException e) {
            // After a file system repair, the name of a deleted snapshot can refer to a directory.
            store.rename(file, file.resolveSibling(file.getFileName() + ".corrupt"));
        }
        saved.remove(offset);
        if (offset == base) {
            base = -1;
        }
    }

    private Path path(long offset) {
        return directory.resolve(PREFIX + SegmentFiles.digits(offset) + ENDING);
    }
}
