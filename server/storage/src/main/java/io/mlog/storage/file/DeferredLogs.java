package io.mlog.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code deferred-logs}, which lists the logs whose {@link DeferredFiles} may not be
 * durable. It is the evidence that a missing directory was neither lost nor deleted, so that the
 * journal's replay may create it. The body is a count (4) and that many {@link PartitionName}s.
 *
 * <p>A log is in the file before it takes records. It may stay there after its files are durable,
 * but only while a replay of its entries would restore all of its durable records.
 *
 * <p>Any thread. The monitor guards the list in memory, and is not held during I/O.
 */
public final class DeferredLogs {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredLogs.class);

    public static final String FILE = "deferred-logs";

    private final FileStore store;
    private final Path root;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private volatile boolean changed;

    private final Object writing = new Object();

    // These differ during a write and after its failure. They are replaced, never changed.
    private volatile Set<PartitionName> surelySaved = Set.of();
    private volatile Set<PartitionName> possiblySaved = Set.of();

    private final AtomicLong createdDirectories = new AtomicLong();
    private final Object syncingRoot = new Object();
    private long durableDirectories; // guarded by syncingRoot

    /** A listed log; {@code files} is null unless this process has created the log. */
    private record Entry(PartitionName name, @Nullable DeferredFiles files) {}

    public DeferredLogs(FileStore store, Path root) {
        this.store = store;
        this.root = root;
    }

    /** Takes over the list of the previous process. Changes no file. */
    public void read() throws IOException {
        List<PartitionName> names;
        try {
            names = decode(CheckedFile.read(store, root.resolve(FILE), FileKind.DEFERRED_LOGS));
        } catch (NoSuchFileException _) {
            return;
        } catch (DamagedFileException | UnreadableFileException corrupt) {
            changed = true;
            throw corrupt;
        } catch (IllegalArgumentException e) {
            changed = true;
            throw CheckedFile.damaged(
                    root.resolve(FILE), CheckedFile.HEADER_BYTES, "partition names", e);
        }
        synchronized (this) {
            names.forEach(name -> entries.put(key(name), new Entry(name, null)));
        }
        surelySaved = new HashSet<>(names);
        possiblySaved = surelySaved;
    }

    /**
     * Reads the body of the file.
     *
     * @throws IllegalArgumentException if it is not a list of names
     */
    public static List<PartitionName> decode(ByteBuffer body) {
        int count = body.remaining() < Integer.BYTES ? -1 : body.getInt();
        List<PartitionName> names = new ArrayList<>();
        while (body.hasRemaining()) {
            names.add(PartitionName.take(body));
        }
        if (names.size() != count) {
            throw new IllegalArgumentException(names.size() + " names instead of " + count);
        }
        return names;
    }

    /** The directory of a listed log, which always has the name {@code TOPIC-PARTITION}. */
    public Path directory(PartitionName name) {
        return root.resolve(name.topicPartition().toString());
    }

    /** Names that differ only in letter case can mean the same directory. */
    private static String key(PartitionName name) {
        return name.topicPartition().toString().toLowerCase(Locale.ROOT);
    }

    private synchronized @Nullable Entry entry(PartitionName name) {
        Entry entry = entries.get(key(name));
        return entry != null && entry.name.equals(name) ? entry : null;
    }

    public boolean contains(PartitionName name) {
        return entry(name) != null;
    }

    public synchronized List<PartitionName> names() {
        return entries.values().stream().map(Entry::name).toList();
    }

    /**
     * Creates the directory of a log whose name differs from this one only in letter case. Call it
     * before choosing a directory, because only the file system knows whether the names collide.
     */
    public void revealSimilar(PartitionName name) throws IOException {
        Entry similar;
        synchronized (this) {
            similar = entries.get(key(name));
        }
        if (similar != null && similar.files != null && !similar.name.equals(name)) {
            similar.files.create();
        }
    }

    /**
     * Lists a new log in memory. Call {@link #saveAdded} before it takes records.
     *
     * @return null if a log with a similar name is listed, so that this one needs its files now
     */
    public synchronized @Nullable DeferredFiles add(PartitionName name, Path firstSegment) {
        Entry present = entries.get(key(name));
        if (present != null && !present.name.equals(name)) {
            return null;
        }
        DeferredFiles files = new DeferredFiles(store, this, name, firstSegment);
        entries.put(key(name), new Entry(name, files));
        changed |= present == null;
        return files;
    }

    /** Lists a log of the previous process again in memory, after the loss of the file. */
    public synchronized void restore(PartitionName name) {
        entries.putIfAbsent(key(name), new Entry(name, null));
        changed = true;
    }

    /**
     * The store for opening an existing log. A full disk can keep a recovered log in the file, so
     * it needs the same precautions as a new one.
     */
    public FileStore storeFor(PartitionName name) {
        return mayBeSaved(name) ? DeferredFiles.recovered(store, this, name) : store;
    }

    /** Ensures that the log creates no directory from now on. It stays listed. */
    public void close(PartitionName name) {
        Entry entry = entry(name);
        if (entry != null && entry.files != null) {
            entry.files.close();
        }
    }

    /** Removes a log from the list in memory. The next write removes it from the file. */
    public synchronized void remove(PartitionName name) {
        if (contains(name)) {
            entries.remove(key(name));
            changed = true;
        }
    }

    /** Whether the next start may find this log in the file. Does not block. */
    boolean mayBeSaved(PartitionName name) {
        return possiblySaved.contains(name);
    }

    /** Removes a log durably. Concurrent calls share a write. */
    public void withdraw(PartitionName name) throws IOException {
        remove(name);
        if (mayBeSaved(name)) {
            synchronized (writing) {
                if (mayBeSaved(name)) {
                    write();
                }
            }
        }
    }

    /** Makes the listing of these logs durable, with at most one write. */
    public void saveAdded(List<PartitionName> names) throws IOException {
        synchronized (writing) {
            if (!surelySaved.containsAll(names)) {
                write();
            }
        }
    }

    /** Writes the list if it has changed. After a failure, the next call tries again. */
    public void saveChanges() {
        if (!changed) {
            return;
        }
        try {
            synchronized (writing) {
                write();
            }
        } catch (IOException e) {
            LOG.debug("cannot write {} yet: {}", root.resolve(FILE), e.toString());
        }
    }

    private void write() throws IOException {
        List<PartitionName> names;
        synchronized (this) {
            names = names();
            changed = false;
        }
        Set<PartitionName> next = new HashSet<>(names);
        if (!possiblySaved.containsAll(next)) {
            Set<PartitionName> either = new HashSet<>(possiblySaved);
            either.addAll(next);
            possiblySaved = either;
        }
        try {
            replaceFile(names);
        } catch (IOException e) {
            changed = true;
            next.retainAll(surelySaved);
            surelySaved = next;
            throw e;
        }
        surelySaved = next;
        possiblySaved = next;
    }

    private void replaceFile(List<PartitionName> names) throws IOException {
        // An empty list is written too, so that a missing file is known to be lost.
        int bytes = Integer.BYTES + names.stream().mapToInt(PartitionName::sizeBytes).sum();
        ByteBuffer body = ByteBuffer.allocate(bytes).putInt(names.size());
        names.forEach(name -> name.put(body));
        CheckedFile.replace(store, root.resolve(FILE), FileKind.DEFERRED_LOGS, body.flip());
    }

    /** Notes a new directory, and returns its number for {@link #syncRoot}. */
    long directoryCreated() {
        return createdDirectories.incrementAndGet();
    }

    /** Makes the name of that directory durable. One fsync serves all that exist by then. */
    void syncRoot(long directoryNumber) throws IOException {
        synchronized (syncingRoot) {
            if (durableDirectories < directoryNumber) {
                long created = createdDirectories.get();
                store.syncDirectory(root);
                durableDirectories = created;
            }
        }
    }
}
