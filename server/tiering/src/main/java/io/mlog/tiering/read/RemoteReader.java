package io.mlog.tiering.read;

import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.RemoteTier.Range;
import io.mlog.partitions.RemoteTier.Read;
import io.mlog.records.RecordsSlice;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.RemotePointers;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves remote records from the cache, and downloads what is missing there. A download outlives
 * the fetch that started it, and is shared by all readers of its chunk. Any thread; {@link #read}
 * never waits for the store.
 *
 * <p>Each waiting reader is woken by a running download of its partition, by an entry of that
 * partition that leaves the queue, or by the end of a failure. Other partitions do not wake it.
 */
public final class RemoteReader {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteReader.class);

    /** The number of threads that the executor of downloads needs. */
    public static final int THREADS = 16;

    private static final int MOST_DOWNLOADS = 4 * THREADS;

    /** Read-ahead leaves some threads to the readers that wait. */
    private static final int MOST_WITH_READ_AHEAD = THREADS - 4;

    private static final int CHUNKS_AHEAD = 8;
    private static final int FIRST_CHUNKS_AHEAD = 2;

    /** How long a failed download is reported before it is repeated. */
    private static final long FAILURE_MS = 1000;

    /**
     * How long no download starts after the cache had no room, or after a failure under load.
     * {@code Retry} is not used, because the pause applies to all downloads, not to one operation.
     */
    private static final long PAUSE_MS = 100;

    /** The reader of an older queue entry may have left, so it is woken to repeat its read. */
    private static final long QUEUED_MS = 1000;

    private static final long WARNING_MS = 10_000;

    private final RemotePointers pointers;
    private final RemoteObjects objects;
    private final RemoteIndex index;
    private final ChunkCache cache;
    private final Executor downloads;
    private final Timer timer;

    /** Receives each offset whose object was corrupt or missing. */
    private final ObjLongConsumer<TopicIdPartition> damaged;

    private final LongAdder failedDownloads = new LongAdder();

    // Guarded by this, which is taken before the cache's monitor.
    private final Set<Position> running = new HashSet<>();
    private final Map<Position, String> failures = new HashMap<>();
    private final Map<TopicIdPartition, Set<Runnable>> waiting = new HashMap<>();
    private final DownloadQueue queue = new DownloadQueue();
    private boolean paused;
    private boolean aheadPaused;
    private boolean quiet;

    record Position(TopicIdPartition partition, long offset) {}

    /**
     * The download of the chunk at a position.
     *
     * @param ahead how many chunks after it are wanted too
     * @param missed null for read-ahead
     */
    private record Wanted(
            Position at, long limitOffset, int ahead, DownloadQueue.@Nullable Entry missed) {
        Wanted next(long offset) {
            return new Wanted(new Position(at.partition, offset), limitOffset, ahead - 1, null);
        }
    }

    public RemoteReader(
            RemotePointers pointers,
            RemoteObjects objects,
            RemoteIndex index,
            ChunkCache cache,
            Executor downloads,
            Timer timer,
            ObjLongConsumer<TopicIdPartition> damaged) {
        this.damaged = damaged;
        this.pointers = pointers;
        this.objects = objects;
        this.index = index;
        this.cache = cache;
        this.downloads = downloads;
        this.timer = timer;
    }

    /** See {@link io.mlog.partitions.RemoteTier#read}. */
    public Read read(Range range, Runnable wake) {
        ChunkCache.Entry entry;
        synchronized (this) {
            entry = cache.pin(range.partition(), range.offset());
            if (entry == null) {
                return miss(range, wake);
            }
        }
        try {
            return hit(range, entry);
        } catch (IOException unreadable) {
            cache.discard(entry);
            cache.unpin(entry);
            return new Read.Failed(String.valueOf(unreadable.getMessage()));
        }
    }

    private Read miss(Range range, Runnable wake) {
        Position at = new Position(range.partition(), range.offset());
        waiting.computeIfAbsent(at.partition, id -> new LinkedHashSet<>()).add(wake);
        String failure = failures.get(at);
        if (failure != null) {
            return new Read.Failed(failure);
        }
        if (needsDownload(at)) {
            var missed = new DownloadQueue.Entry(at, range.limitOffset(), timer.nowMs());
            if (mayStart()) {
                start(missed);
            } else {
                queue.add(missed);
            }
        }
        return new Read.Pending();
    }

    private boolean needsDownload(Position at) {
        return cache.find(at.partition, at.offset) == null
                && !running.contains(at)
                && !failures.containsKey(at);
    }

    private boolean mayStart() {
        return !paused && running.size() < MOST_DOWNLOADS;
    }

    /** Starts queued downloads up to the limit. Called without the monitor. */
    private void startQueued() {
        while (true) {
            DownloadQueue.Entry next;
            synchronized (this) {
                if (queue.isEmpty() || !mayStart()) {
                    return;
                }
                next = queue.removeFirst();
                if (timer.nowMs() - next.missedMs() < QUEUED_MS && needsDownload(next.at())) {
                    start(next);
                    continue;
                }
            }
            wake(next.at().partition);
        }
    }

    private Read hit(Range range, ChunkCache.Entry entry) throws IOException {
        ChunkFile content = Objects.requireNonNull(entry.content());
        ChunkFile.Boundary from = content.last(range.offset(), Long.MAX_VALUE);
        ChunkFile.Boundary fitting =
                content.last(range.limitOffset(), (long) from.position() + range.maxBytes());
        if (fitting.position() <= from.position() && !range.atLeastOneBatch()) {
            cache.used(entry, false);
            cache.unpin(entry);
            return new Read.Ready(RecordsSlice.EMPTY, List.of());
        }
        ChunkFile.Boundary to =
                fitting.position() > from.position() ? fitting : content.after(from);
        cache.used(entry, to.offset() >= Math.min(entry.chunk.end(), range.limitOffset()));
        readAhead(range, entry, to.position());
        return new Read.Ready(
                new ChunkSlice(
                        content.file(),
                        from.position(),
                        to.position() - from.position(),
                        cache.isFresh(entry),
                        () -> cache.unpin(entry)),
                entry.aborted.stream()
                        .filter(each ->
                                each.firstOffset() < to.offset()
                                        && each.markerOffset() >= from.offset())
                        .toList());
    }

    /** A reader that only looks at the start of one chunk causes no further download. */
    private synchronized void readAhead(Range range, ChunkCache.Entry entry, int reached) {
        boolean sequential = cache.find(entry.partition, entry.chunk.base() - 1) != null;
        int ahead =
                sequential
                        ? CHUNKS_AHEAD
                        : reached >= entry.chunk.bytes() / 2 ? FIRST_CHUNKS_AHEAD : 0;
        startAhead(
                new Wanted(
                                new Position(entry.partition, range.offset()),
                                range.limitOffset(),
                                ahead,
                                null)
                        .next(entry.chunk.end()));
    }

    /**
     * Starts the first of the wanted chunks that the cache lacks. Its download starts the next one.
     */
    private synchronized void startAhead(Wanted first) {
        Wanted next = first;
        while (next.ahead >= 0 && next.at.offset < next.limitOffset) {
            ChunkCache.Entry known = cache.find(next.at.partition, next.at.offset);
            if (known == null) {
                if (!paused
                        && !aheadPaused
                        && running.size() < MOST_WITH_READ_AHEAD
                        && !running.contains(next.at)
                        && !failures.containsKey(next.at)) {
                    start(next);
                }
                return;
            }
            next = next.next(known.chunk.end());
        }
    }

    private void start(DownloadQueue.Entry missed) {
        Position at = missed.at();
        boolean sequential = cache.find(at.partition, at.offset - 1) != null;
        start(new Wanted(at, missed.limitOffset(), sequential ? CHUNKS_AHEAD : 0, missed));
    }

    private void start(Wanted wanted) {
        queue.remove(wanted.at);
        running.add(wanted.at);
        downloads.execute(() -> run(wanted));
    }

    private void run(Wanted wanted) {
        boolean hadRoom = true;
        try {
            hadRoom = download(wanted);
        } catch (IOException | RuntimeException failure) {
            failed(wanted.at, failure);
        }
        synchronized (this) {
            running.remove(wanted.at);
            if (!hadRoom && wanted.missed != null) {
                queue.addFirst(wanted.missed);
                pause();
                return;
            }
            if (!hadRoom) {
                pauseAhead();
            }
        }
        // In this order, the woken readers do not overtake the queue.
        startQueued();
        wake(wanted.at.partition);
    }

    private void wake(TopicIdPartition partition) {
        Set<Runnable> woken;
        synchronized (this) {
            woken = waiting.remove(partition);
        }
        if (woken != null) {
            woken.forEach(Runnable::run);
        }
    }

    /** Returns false if the cache has no room. */
    private boolean download(Wanted wanted) throws IOException {
        TopicIdPartition partition = wanted.at.partition;
        Extent object = index.objectOf(partition, pointers.of(partition), wanted.at.offset);
        if (object.bytes() < DataObject.CHUNK_BYTES) {
            // The object has one chunk, so the next one can begin before the footer is read.
            startAhead(wanted.next(object.end()));
        }
        Footer footer = index.footer(partition, object);
        Footer.Chunk chunk =
                footer.chunks().stream()
                        .filter(each -> each.end() > wanted.at.offset)
                        .findFirst()
                        .orElseThrow();
        ChunkCache.Entry entry =
                cache.reserve(
                        partition,
                        wanted.at.offset,
                        chunk,
                        footer.abortedIn(chunk),
                        wanted.missed == null);
        if (entry == null) {
            // Another download may have the chunk.
            return cache.find(partition, wanted.at.offset) != null;
        }
        startAhead(wanted.next(chunk.end()));
        cache.fill(entry, file -> objects.download(partition, object, chunk, file));
        return true;
    }

    private synchronized void pauseAhead() {
        if (!aheadPaused) {
            aheadPaused = true;
            timer.after(
                    PAUSE_MS,
                    () -> {
                        synchronized (this) {
                            aheadPaused = false;
                        }
                    });
        }
    }

    private synchronized void pause() {
        if (!paused) {
            paused = true;
            timer.after(PAUSE_MS, () -> downloads.execute(this::resume));
        }
    }

    private void resume() {
        synchronized (this) {
            paused = false;
        }
        startQueued();
    }

    private synchronized void failed(Position at, Exception failure) {
        failedDownloads.increment();
        if (failure instanceof CorruptObjectException
                || (failure instanceof IOException read && RemoteObjects.isMissing(read))) {
            damaged.accept(at.partition, at.offset);
        }
        String problem =
                failure instanceof IOException
                        ? String.valueOf(failure.getMessage())
                        : failure.toString();
        failures.put(at, problem);
        if (!queue.isEmpty()) {
            // This limits the rate of requests to a store that fails at once.
            pause();
        }
        timer.after(
                FAILURE_MS,
                () -> {
                    synchronized (this) {
                        failures.remove(at);
                    }
                    // A fetch with a long wait would otherwise not notice that the store is back.
                    downloads.execute(() -> wake(at.partition));
                });
        if (!quiet) {
            quiet = true;
            LOG.warn(
                    "offset {} of partition {} cannot be read from the remote store: {}",
                    at.offset,
                    at.partition,
                    problem);
            timer.after(
                    WARNING_MS,
                    () -> {
                        synchronized (this) {
                            quiet = false;
                        }
                    });
        }
    }

    public void collect(Samples samples) {
        samples.counter(
                "mlog_remote_failed_downloads",
                "Downloads from the remote store that failed.",
                (double) failedDownloads.sum());
        samples.gauge(
                "mlog_remote_cache_bytes",
                "Size of the cached chunks of the remote store.",
                (double) cache.bytes());
    }
}
