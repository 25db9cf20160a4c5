package io.mlog.tiering.objects;

import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.Page;
import io.mlog.storage.remote.RemoteFormat;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Keeps the bytes of manifests and pages that this broker has written or checked, so that it can
 * upload them again. A partition has at most one manifest here. At the memory limit, the copies
 * that were least recently used are dropped. Guarded by its monitor; does not block.
 */
public final class IndexCopies {
    private static final int ENTRY_BYTES = 400;

    /** Further partitions wait for the periodic audit. */
    private static final int MAX_UNREADABLE = 1000;

    private final LongSupplier limitBytes;
    private final LinkedHashMap<Slot, Copy> copies = new LinkedHashMap<>(16, 0.75f, true);
    private final Set<TopicIdPartition> unreadable = new HashSet<>();
    private volatile long bytes;

    /** {@code page} is empty for the manifest. */
    private record Slot(TopicIdPartition partition, String page) {}

    private record Copy(String name, ByteBuffer content) {
        long heapBytes() {
            return (long) ENTRY_BYTES + content.capacity();
        }
    }

    public IndexCopies(LongSupplier limitBytes) {
        this.limitBytes = limitBytes;
    }

    public void keep(TopicIdPartition partition, Manifest manifest) {
        if (find(partition, manifest.name()).isEmpty()) {
            keep(partition, manifest.name(), RemoteFormat.encode(manifest));
        }
    }

    public void keep(TopicIdPartition partition, Page page) {
        if (find(partition, page.name()).isEmpty()) {
            keep(partition, page.name(), RemoteFormat.encode(page));
        }
    }

    private void keep(TopicIdPartition partition, String name, ByteBuffer content) {
        Copy copy = new Copy(name, content);
        if (copy.heapBytes() > limitBytes.getAsLong()) {
            return;
        }
        synchronized (this) {
            Copy replaced = copies.put(slot(partition, name), copy);
            bytes += copy.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
        }
        shrink();
    }

    /** The bytes of the manifest or page with this name. */
    public synchronized Optional<ByteBuffer> find(TopicIdPartition partition, String name) {
        return Optional.ofNullable(copies.get(slot(partition, name)))
                .filter(copy -> copy.name.equals(name))
                .map(copy -> copy.content.duplicate());
    }

    private static Slot slot(TopicIdPartition partition, String name) {
        return new Slot(partition, name.endsWith(".page") ? name : "");
    }

    /** A manifest or page of the partition was missing or corrupt when it was read. */
    synchronized void unreadable(TopicIdPartition partition) {
        if (unreadable.size() < MAX_UNREADABLE) {
            unreadable.add(partition);
        }
    }

    /** The partitions with an unreadable manifest or page since the last call. */
    public synchronized Set<TopicIdPartition> takeUnreadable() {
        Set<TopicIdPartition> taken = Set.copyOf(unreadable);
        unreadable.clear();
        return taken;
    }

    public long heapBytes() {
        return bytes;
    }

    /** Evicts until the copies are within their limit. */
    public void shrink() {
        long maxBytes = Math.max(0, limitBytes.getAsLong());
        synchronized (this) {
            for (Iterator<Copy> oldest = copies.values().iterator();
                    bytes > maxBytes;
                    oldest.remove()) {
                bytes -= oldest.next().heapBytes();
            }
        }
    }
}
