package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.write.FoundObjects.Found;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks that all chains of data objects have the same records. Blocks. */
record RivalObjects(RemoteObjects objects, TopicIdPartition id) {
    /**
     * Returns the objects of the chain that have a rival, and may therefore be uncommitted. The
     * objects of the {@code committed} version are certain.
     *
     * @throws NoChainException if a rival has other records
     */
    Set<Found> compare(ObjectChain chain, Version committed) throws IOException {
        List<Extent> extents = chain.objects().stream().map(Found::extent).toList();
        Set<Found> doubtful = new HashSet<>();
        for (Found rival : chain.rivals()) {
            for (int at = Extent.firstAfter(extents, rival.extent().base());
                    at < extents.size() && extents.get(at).base() < rival.extent().end();
                    at++) {
                Found chosen = chain.objects().get(at);
                if (!chosen.version().equals(committed)) {
                    compare(chosen, rival);
                    doubtful.add(chosen);
                }
            }
        }
        return doubtful;
    }

    private void compare(Found chosen, Found rival) throws IOException {
        long from = Math.max(chosen.extent().base(), rival.extent().base());
        long to = Math.min(chosen.extent().end(), rival.extent().end());
        long expected = hash(chosen.extent(), from, to);
        try {
            if (hash(rival.extent(), from, to) != expected) {
                throw new NoChainException(
                        "the data objects %s and %s have different records for offsets %d to %d, and either may be the committed one"
                                .formatted(
                                        chosen.extent().name(),
                                        rival.extent().name(),
                                        from,
                                        to - 1));
            }
        } catch (CorruptObjectException corrupt) {
            // A repair leaves the corrupt object in the store until the collector deletes it.
            if (rival.version().sequence() >= chosen.version().sequence()) {
                throw corrupt;
            }
        }
    }

    /** Covers the offset, the leader epoch, the checksum and the outcome of each batch. */
    private long hash(Extent object, long from, long to) throws IOException {
        Footer footer = objects.footer(id, object);
        long hash = 0;
        for (Footer.Chunk chunk : footer.chunks()) {
            if (chunk.end() > from && chunk.base() < to) {
                var sink = new ChunkHash(hash, from, to, footer.abortedIn(chunk));
                objects.download(id, object, chunk, sink);
                hash = sink.hash;
            }
        }
        return hash;
    }

    private static final class ChunkHash implements RemoteObjects.ChunkSink {
        private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

        private final long before;
        private final long from;
        private final long to;
        private final List<AbortedTransaction> aborted;
        private long hash;

        ChunkHash(long before, long from, long to, List<AbortedTransaction> aborted) {
            this.before = before;
            this.from = from;
            this.to = to;
            this.aborted = aborted;
        }

        @Override
        public void accept(int position, ByteBuffer bytes) {
            if (position == 0) {
                hash = before;
            }
        }

        @Override
        public void batch(ByteBuffer head, int position) {
            long offset = BatchHeader.baseOffset(head, 0);
            if (offset >= from && offset < to) {
                add(offset);
                add(BatchHeader.leaderEpoch(head, 0));
                add(BatchHeader.crc(head, 0));
                add(isAborted(BatchHeader.producerId(head, 0), offset) ? 1 : 0);
            }
        }

        private boolean isAborted(long producerId, long offset) {
            for (AbortedTransaction each : aborted) {
                if (each.producerId() == producerId
                        && each.firstOffset() <= offset
                        && offset < each.markerOffset()) {
                    return true;
                }
            }
            return false;
        }

        private void add(long value) {
            hash = Long.rotateLeft((hash + value + 1) * MULTIPLIER, Integer.SIZE);
        }
    }
}
