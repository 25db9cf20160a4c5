package io.mlog.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of {@link DeferredLogs}. The body of {@code deferred-logs} is a count (4) and
 * that many {@link PartitionName}s. For a long list, it instead refers to a file of changes, so
 * that the cost of a change does not depend on the length of the list. Big-endian:
 *
 * <pre>
 * offset size field
 *      0    4 -1
 *      4    1 the file of changes: 0 for deferred-logs.a, 1 for deferred-logs.b
 *      5    4 its valid length in bytes
 *      9    4 CRC-32C of those bytes
 * </pre>
 *
 * <p>A change is one byte, 1 for an addition and 0 for a removal, and a name. Changes are fsynced
 * before the reference includes them, so a torn append is never mistaken for corruption. When most
 * changes are outdated, the other file takes the list.
 *
 * <p>Not thread-safe. After a failed write, the caller includes its changes in the next one.
 */
public final class DeferredLogsFile {
    /** The names of the two files of changes. */
    public static final List<String> CHANGES =
            List.of(DeferredLogs.FILE + ".a", DeferredLogs.FILE + ".b");

    /** A list up to this length takes a few blocks, and replacing it saves an fsync. */
    static final int MAX_SHORT_NAMES = 256;

    private static final int REFERENCE = -1;
    private static final int REFERENCE_BYTES = 13;

    private final FileStore store;
    private final Path path;

    /** The durable changes; null while the list is stored directly. */
    private @Nullable Changes changes;

    /** Whether {@link #path} may still refer to the other file of changes, after a failure. */
    private boolean switching;

    /** The file of changes may be unusable then, so the next write tries the other one. */
    private boolean appendFailed;

    private static final class Changes {
        final int file;
        final CRC32C crc = new CRC32C();
        int bytes;
        int count;

        Changes(int file) {
            this.file = file;
        }

        void add(ByteBuffer encoded, int added) {
            bytes += encoded.remaining();
            count += added;
            crc.update(encoded);
        }
    }

    DeferredLogsFile(FileStore store, Path path) {
        this.store = store;
        this.path = path;
    }

    /** The list in the file {@code path}; fails as {@link #read} does. */
    public static List<PartitionName> names(FileStore store, Path path) throws IOException {
        return new DeferredLogsFile(store, path).read();
    }

    /**
     * Reads the list. Changes no file. Throws {@link DamagedFileException} if the list is corrupt,
     * or its file of changes is missing.
     *
     * @throws NoSuchFileException if no list was written
     * @throws IllegalArgumentException if intact bytes are not a list of names
     */
    List<PartitionName> read() throws IOException {
        ByteBuffer body = CheckedFile.read(store, path, FileKind.DEFERRED_LOGS);
        if (body.remaining() < Integer.BYTES) {
            throw new IllegalArgumentException("the count is missing");
        }
        int count = body.getInt();
        if (count == REFERENCE && body.limit() == REFERENCE_BYTES) {
            return readChanges(body.get(), body.getInt(), body.getInt());
        }
        List<PartitionName> names = new ArrayList<>();
        while (body.hasRemaining()) {
            names.add(PartitionName.take(body));
        }
        if (names.size() != count) {
            throw new IllegalArgumentException(names.size() + " names instead of " + count);
        }
        return names;
    }

    private List<PartitionName> readChanges(int number, int bytes, int crc) throws IOException {
        if (number < 0 || number >= CHANGES.size()) {
            throw new IllegalArgumentException("there is no file of changes number " + number);
        }
        Path source = pathOf(number);
        ByteBuffer encoded = ByteBuffer.allocate(bytes);
        try (StoreFile file = store.open(source, FileStore.Open.READ)) {
            file.read(encoded, 0);
        } catch (NoSuchFileException _) {
            throw CheckedFile.damaged(source, 0, bytes + " bytes", "no file");
        }
        Changes found = new Changes(number);
        found.add(encoded.flip().duplicate(), 0);
        if (found.bytes != bytes || (int) found.crc.getValue() != crc) {
            throw CheckedFile.damaged(
                    source,
                    0,
                    "%d bytes with checksum %08x".formatted(bytes, crc),
                    "%d bytes with checksum %08x".formatted(found.bytes, found.crc.getValue()));
        }
        Set<PartitionName> names = new LinkedHashSet<>();
        for (; encoded.hasRemaining(); found.count++) {
            if (encoded.get() == 0) {
                names.remove(PartitionName.take(encoded));
            } else {
                names.add(PartitionName.take(encoded));
            }
        }
        changes = found;
        return List.copyOf(names);
    }

    /** Whether {@link #append} is to store this many changes, which leave this many names. */
    boolean prefersAppending(int changed, int names) {
        if (changes == null) {
            return false;
        }
        return switching
                || (!appendFailed
                        && names > MAX_SHORT_NAMES
                        && changes.count + changed <= 2L * names);
    }

    /** Durably stores whether each of these logs is listed. Requires {@link #prefersAppending}. */
    void append(Map<PartitionName, Boolean> listed) throws IOException {
        Changes present = Objects.requireNonNull(changes);
        appendFailed = true;
        write(present, listed, FileStore.Open.WRITE);
        appendFailed = false;
        refer(present);
    }

    /**
     * Durably replaces the list.
     *
     * @param mayRefer whether every release that can run here reads a file of changes
     */
    void replace(Collection<PartitionName> names, boolean mayRefer) throws IOException {
        appendFailed = false;
        if (names.size() > MAX_SHORT_NAMES && (mayRefer || changes != null)) {
            Changes next = new Changes(changes == null ? 0 : 1 - changes.file);
            Map<PartitionName, Boolean> listed = new LinkedHashMap<>();
            names.forEach(name -> listed.put(name, true));
            store.delete(pathOf(next.file));
            write(next, listed, FileStore.Open.CREATE);
            store.syncDirectory(Objects.requireNonNull(path.getParent()));
            changes = next;
            switching = true;
            refer(next);
            return;
        }
        // An empty list is written too, so that a missing file is known to be lost.
        int bytes = Integer.BYTES + names.stream().mapToInt(PartitionName::sizeBytes).sum();
        ByteBuffer body = ByteBuffer.allocate(bytes).putInt(names.size());
        names.forEach(name -> name.put(body));
        CheckedFile.replace(store, path, FileKind.DEFERRED_LOGS, body.flip());
        if (changes != null) {
            int outdated = changes.file;
            changes = null;
            store.delete(pathOf(outdated));
        }
    }

    private void write(Changes target, Map<PartitionName, Boolean> listed, FileStore.Open how)
            throws IOException {
        int bytes = listed.keySet().stream().mapToInt(name -> 1 + name.sizeBytes()).sum();
        ByteBuffer encoded = ByteBuffer.allocate(bytes);
        listed.forEach((name, present) -> name.put(encoded.put((byte) (present ? 1 : 0))));
        try (StoreFile file = store.open(pathOf(target.file), how)) {
            file.write(encoded.flip().duplicate(), target.bytes);
            file.force();
        }
        target.add(encoded, listed.size());
    }

    private void refer(Changes target) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(REFERENCE_BYTES).putInt(REFERENCE);
        body.put((byte) target.file).putInt(target.bytes).putInt((int) target.crc.getValue());
        CheckedFile.replace(store, path, FileKind.DEFERRED_LOGS, body.flip());
        if (switching) {
            store.delete(pathOf(1 - target.file));
            switching = false;
        }
    }

    private Path pathOf(int file) {
        return path.resolveSibling(CHANGES.get(file));
    }
}
