package io.mlog.tiering.read;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.Page;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the chunks of a remote log through its manifest, pages and footers. These never change, so
 * the most recently used ones stay in memory. Any thread; blocks on the store.
 */
public final class RemoteIndex {
    private static final int EXTENT_BYTES = 200;
    private static final int ROW_BYTES = 56;
    private static final int ENTRY_BYTES = 500;

    private final RemoteObjects objects;
    private final LongSupplier limitBytes;
    private final LinkedHashMap<String, Kept> kept =
            new LinkedHashMap<>(16, 0.75f, true); // guarded by this
    private volatile long bytes; // changed under the monitor

    private record Kept(String key, Object value, long bytes) {}

    private interface Load<T> {
        T run() throws IOException;
    }

    /**
     * Receives data objects in the order of their offsets, and returns null to get the next one.
     */
    interface Search<T> {
        @Nullable T in(Extent object) throws IOException;
    }

    public RemoteIndex(RemoteObjects objects, LongSupplier limitBytes) {
        this.objects = objects;
        this.limitBytes = limitBytes;
    }

    public long heapBytes() {
        return bytes;
    }

    /** The data object that contains {@code offset}. */
    Extent objectOf(TopicIdPartition partition, RemoteLog log, long offset) throws IOException {
        Extent found = search(partition, log, offset, Long.MIN_VALUE, object -> object);
        if (found == null || found.base() > offset) {
            throw new IOException(
                    "the remote log has offsets %d to %d, and not offset %d"
                            .formatted(log.start(), log.end(), offset));
        }
        return found;
    }

    /** See {@link io.mlog.partitions.RemoteTier#findObject}. */
    public Optional<Extent> findObject(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs)
            throws IOException {
        return Optional.ofNullable(search(partition, log, offset, timestampMs, object -> object));
    }

    /** See {@link io.mlog.partitions.RemoteTier#findChunk}. */
    public Optional<Footer.Chunk> findChunk(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs)
            throws IOException {
        return Optional.ofNullable(
                search(
                        partition,
                        log,
                        offset,
                        timestampMs,
                        object ->
                                footer(partition, object).chunks().stream()
                                        .filter(chunk ->
                                                chunk.end() > offset
                                                        && chunk.maxTimestampMs() >= timestampMs)
                                        .findFirst()
                                        .orElse(null)));
    }

    /**
     * See {@link io.mlog.partitions.RemoteTier#maxTimestamp}. Reads at most one page and one
     * footer.
     */
    public long maxTimestamp(TopicIdPartition partition, RemoteLog log, long offset)
            throws IOException {
        Manifest manifest = manifest(partition, log);
        long largest = largest(partition, manifest.objects(), offset);
        for (Extent page : after(manifest.pages(), offset)) {
            largest =
                    Math.max(
                            largest,
                            page.base() >= offset
                                    ? page.maxTimestampMs()
                                    : largest(partition, page(partition, page).objects(), offset));
        }
        return largest;
    }

    private long largest(TopicIdPartition partition, List<Extent> objects, long offset)
            throws IOException {
        long largest = Long.MIN_VALUE;
        for (Extent object : after(objects, offset)) {
            if (object.base() >= offset) {
                largest = Math.max(largest, object.maxTimestampMs());
                continue;
            }
            for (Footer.Chunk chunk : footer(partition, object).chunks()) {
                largest =
                        chunk.end() > offset ? Math.max(largest, chunk.maxTimestampMs()) : largest;
            }
        }
        return largest;
    }

    /**
     * Searches the data objects that end after {@code offset} and have a timestamp of at least
     * {@code timestampMs}.
     */
    <T> @Nullable T search(
            TopicIdPartition partition,
            RemoteLog log,
            long offset,
            long timestampMs,
            Search<T> search)
            throws IOException {
        if (log.isEmpty()) {
            return null;
        }
        Manifest manifest = manifest(partition, log);
        T found =
                first(
                        manifest.pages(),
                        offset,
                        timestampMs,
                        page ->
                                first(
                                        page(partition, page).objects(),
                                        offset,
                                        timestampMs,
                                        search));
        return found != null ? found : first(manifest.objects(), offset, timestampMs, search);
    }

    private static <T> @Nullable T first(
            List<Extent> extents, long offset, long timestampMs, Search<T> search)
            throws IOException {
        for (Extent extent : after(extents, offset)) {
            T found = extent.maxTimestampMs() >= timestampMs ? search.in(extent) : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static List<Extent> after(List<Extent> extents, long offset) {
        return extents.subList(Extent.firstAfter(extents, offset), extents.size());
    }

    /** Each upload writes a new manifest, which takes the slot of the partition's previous one. */
    private Manifest manifest(TopicIdPartition partition, RemoteLog log) throws IOException {
        return cached(
                partition.toString(),
                Keys.manifest(log.version()),
                Manifest.class,
                () -> objects.manifest(partition, log.version()).withoutProducers(),
                it -> (long) EXTENT_BYTES * (it.pages().size() + it.objects().size()));
    }

    private Page page(TopicIdPartition partition, Extent page) throws IOException {
        return cached(
                Keys.of(partition, page),
                Page.class,
                () -> objects.page(partition, page),
                it -> (long) EXTENT_BYTES * it.objects().size());
    }

    Footer footer(TopicIdPartition partition, Extent object) throws IOException {
        return cached(
                Keys.of(partition, object),
                Footer.class,
                () -> objects.footer(partition, object),
                it -> (long) ROW_BYTES * (it.chunks().size() + it.aborted().size()));
    }

    private <T> T cached(String key, Class<T> type, Load<T> load, ToLongFunction<T> size)
            throws IOException {
        return cached(key, key, type, load, size);
    }

    private <T> T cached(
            String slot, String key, Class<T> type, Load<T> load, ToLongFunction<T> size)
            throws IOException {
        synchronized (this) {
            Kept known = kept.get(slot);
            if (known != null && known.key.equals(key)) {
                return type.cast(known.value);
            }
        }
        T value = load.run();
        keep(slot, new Kept(key, value, ENTRY_BYTES + size.applyAsLong(value)));
        return value;
    }

    private synchronized void keep(String slot, Kept entry) {
        if (entry.bytes > limitBytes.getAsLong()) {
            return;
        }
        Kept replaced = kept.put(slot, entry);
        bytes += entry.bytes - (replaced == null ? 0 : replaced.bytes);
        shrink();
    }

    /** Evicts until the index is within its limit. */
    public synchronized void shrink() {
        long mostBytes = limitBytes.getAsLong();
        for (Iterator<Kept> oldest = kept.values().iterator(); bytes > mostBytes; oldest.remove()) {
            bytes -= oldest.next().bytes;
        }
    }
}
