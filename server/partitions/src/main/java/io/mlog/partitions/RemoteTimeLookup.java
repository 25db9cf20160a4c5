package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.services.records.OffsetFound;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by their timestamps in a remote log and then in the local log. One use; blocks on
 * the store, so it runs on {@link RemoteTier#lookups}.
 */
final class RemoteTimeLookup {
    private static final long DOWNLOAD_WAIT_MS = 10_000;

    /** A remote log up to this size is read instead of estimated. */
    private static final long SMALL_BYTES = 8 << 20;

    private final Partition partition;
    private final TieredLog tiered;
    private final RemoteLog remote;
    private final TimeLookup local;
    private final long localStart;
    private final Room room;

    RemoteTimeLookup(Partition partition, TimeLookup local, Room room) {
        this.partition = partition;
        this.tiered = partition.tiered();
        this.localStart = partition.log().logStartOffset();
        this.remote = tiered.remote();
        this.local = local;
        this.room = room;
    }

    /** One of the lookups below. */
    interface Question {
        OffsetFound to(RemoteTimeLookup lookup) throws IOException;
    }

    /** A failure is also noted for the partition's status. */
    OffsetFound answer(Question question) throws IOException {
        try {
            return question.to(this);
        } catch (IOException failure) {
            tiered.readFailed(-1, String.valueOf(failure.getMessage()));
            throw failure;
        }
    }

    /** Whether a record at or after this time may be only in the remote store. */
    static boolean isNeeded(Partition partition, long timestampMs) {
        TieredLog tiered = partition.tiered();
        return tiered.isOnlyRemote(tiered.startOffset())
                && timestampMs <= tiered.remote().maxTimestampMs();
    }

    OffsetFound atOrAfter(long timestampMs) throws IOException {
        OffsetFound found = remoteAtOrAfter(timestampMs);
        if (found.offset() >= 0) {
            return found;
        }
        OffsetFound inLocal = local.atOrAfter(timestampMs);
        // Local retention may have removed segments that neither search has covered.
        return partition.log().logStartOffset() == localStart
                ? inLocal
                : new RemoteTimeLookup(partition, local, room).atOrAfter(timestampMs);
    }

    /** Interpolates between the largest timestamps of two objects, which the manifest has. */
    OffsetFound near(long timestampMs) throws IOException {
        Extent object =
                remote.bytes() <= SMALL_BYTES ? null : findObject(remote.start(), timestampMs);
        if (object == null || object.base() >= localStart) {
            return atOrAfter(timestampMs);
        }
        long from = Math.max(object.base(), remote.start());
        Extent before = from > remote.start() ? findObject(from - 1, Long.MIN_VALUE) : null;
        long fromMs = before != null ? before.maxTimestampMs() : atOrAfter(0).timestampMs();
        double part =
                timestampMs <= fromMs
                        ? 0
                        : ((double) timestampMs - (double) fromMs)
                                / ((double) object.maxTimestampMs() - (double) fromMs);
        return new OffsetFound(
                from + (long) (part * (double) (object.end() - 1 - from)), timestampMs, -1);
    }

    private @Nullable Extent findObject(long offset, long timestampMs) throws IOException {
        return tiered.tier().findObject(tiered.id(), remote, offset, timestampMs).orElse(null);
    }

    OffsetFound maxTimestamp() throws IOException {
        OffsetFound inLocal = local.maxTimestamp();
        if (inLocal.timestampMs() > remote.maxTimestampMs()) {
            return inLocal;
        }
        OffsetFound inRemote = remoteAtOrAfter(largestRemote());
        return inRemote.offset() >= 0 && inRemote.timestampMs() >= inLocal.timestampMs()
                ? inRemote
                : inLocal;
    }

    /** The first chunk is read, because its record with the largest timestamp may be deleted. */
    private long largestRemote() throws IOException {
        Footer.Chunk first =
                tiered.tier()
                        .findChunk(tiered.id(), remote, remote.start(), Long.MIN_VALUE)
                        .orElse(null);
        if (first == null || first.base() >= remote.start()) {
            return tiered.tier().maxTimestamp(tiered.id(), remote, remote.start());
        }
        long[] largest = {tiered.tier().maxTimestamp(tiered.id(), remote, first.end())};
        search(
                first,
                largest[0],
                recordMs -> {
                    largest[0] = Math.max(largest[0], recordMs);
                    return false;
                });
        return largest[0];
    }

    private OffsetFound remoteAtOrAfter(long timestampMs) throws IOException {
        long from = remote.start();
        while (from < localStart) {
            Footer.Chunk chunk =
                    tiered.tier().findChunk(tiered.id(), remote, from, timestampMs).orElse(null);
            if (chunk == null || chunk.base() >= localStart) {
                break;
            }
            OffsetFound found = search(chunk, timestampMs, recordMs -> recordMs >= timestampMs);
            if (found.offset() >= 0) {
                return found;
            }
            from = chunk.end();
        }
        return TimeLookup.NOTHING;
    }

    /**
     * The first wanted record of the chunk, among the batches with a timestamp of at least {@code
     * leastMs}.
     */
    private OffsetFound search(Footer.Chunk chunk, long leastMs, LongPredicate wanted)
            throws IOException {
        long end = Math.min(chunk.end(), localStart);
        long offset = Math.max(chunk.base(), remote.start());
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        while (offset < end) {
            RecordsSlice batches = await(offset, end);
            try {
                for (int at = 0; at < batches.sizeBytes(); at += BatchHeader.sizeBytes(header, 0)) {
                    batches.read(at, header.clear());
                    if (BatchHeader.maxTimestamp(header, 0) >= leastMs) {
                        OffsetFound found =
                                TimeLookup.inBatch(
                                        batches,
                                        at,
                                        BatchHeader.sizeBytes(header, 0),
                                        offset,
                                        wanted,
                                        room);
                        if (found.offset() >= 0) {
                            return found;
                        }
                    }
                    offset = BatchHeader.lastOffset(header, 0) + 1;
                }
            } finally {
                batches.release();
            }
        }
        return TimeLookup.NOTHING;
    }

    private RecordsSlice await(long offset, long end) throws IOException {
        RemoteTier.Range range =
                new RemoteTier.Range(tiered.id(), offset, end, Integer.MAX_VALUE, true);
        Semaphore woken = new Semaphore(0);
        Runnable wake = woken::release;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DOWNLOAD_WAIT_MS);
        try {
            do {
                RemoteTier.Read read = tiered.tier().read(range, wake);
                if (read instanceof RemoteTier.Read.Ready ready) {
                    return ready.records();
                }
                if (read instanceof RemoteTier.Read.Failed failed) {
                    throw new IOException(failed.problem());
                }
            } while (woken.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        throw new IOException(
                "offset " + offset + " was not downloaded from the remote store in time; retry");
    }
}
