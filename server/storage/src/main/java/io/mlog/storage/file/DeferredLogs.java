package io.mlog.storage.file;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code deferred-logs}, which lists the logs whose {@link DeferredFiles} may not be
 * durable. It is the evidence that a missing directory was neither lost nor deleted, so that the
 * journal's replay may create it. {@link DeferredLogsFile} has the format.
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

    /** The logs that were added or removed since the last successful write. Guarded by this. */
    private final Set<PartitionName> unsaved = new LinkedHashSet<>();

    private final Object writing = new Object();
    private final DeferredLogsFile file; // guarded by writing
    private volatile boolean appendsChanges;

    /** Exceeds the content of the file during a write and after its failure. */
    private final Set<PartitionName> possiblySaved = ConcurrentHashMap.newKeySet();

    private final AtomicLong createdDirectories = new AtomicLong();
    private final Object syncingRoot = new Object();
    private long durableDirectories; // guarded by syncingRoot

    /** A listed log; {@code files} is null unless this process has created the log. */
    private record Entry(PartitionName name, @Nullable DeferredFiles files) {}

    public DeferredLogs(FileStore store, Path root) {
        this.store = store;
        this.root = root;
        this.file = new DeferredLogsFile(store, root.resolve(FILE));
    }

    /** Allows the format for long lists, which release 0.4.0 cannot read. */
    public void appendChanges() {
        appendsChanges = true;
    }

    /** Takes over the list of the previous process. Changes no file. */
    public void read() throws IOException {
        List<PartitionName> names;
        try {
            synchronized (writing) {
                names = file.read();
            }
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
        possiblySaved.addAll(names);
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
        if (present == null) {
            unsaved.add(name);
            changed = true;
        }
        return files;
    }

    /** Lists a log of the previous process again in memory, after the loss of the file. */
    public synchronized void restore(PartitionName name) {
        entries.putIfAbsent(key(name), new Entry(name, null));
        unsaved.add(name);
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
            unsaved.add(name);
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
            if (isAnyUnsaved(names)) {
                write();
            }
        }
    }

    private synchronized boolean isAnyUnsaved(List<PartitionName> names) {
        return names.stream().anyMatch(unsaved::contains);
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
        Map<PartitionName, Boolean> changes = new LinkedHashMap<>();
        List<PartitionName> whole;
        synchronized (this) {
            for (PartitionName name : unsaved) {
                boolean listed = contains(name);
                changes.put(name, listed);
                if (listed) {
                    possiblySaved.add(name);
                }
            }
            whole = file.prefersAppending(changes.size(), entries.size()) ? null : names();
            unsaved.clear();
            changed = false;
        }
        try {
            if (whole == null) {
                file.append(changes);
            } else {
                file.replace(whole, appendsChanges);
            }
        } catch (IOException | RuntimeException e) {
            synchronized (this) {
                unsaved.addAll(changes.keySet());
                changed = true;
            }
            throw e;
        }
        changes.forEach((name, listed) -> {
            if (!listed) {
                possiblySaved.remove(name);
            }
        });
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
