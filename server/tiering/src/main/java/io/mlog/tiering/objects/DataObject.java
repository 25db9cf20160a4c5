package io.mlog.tiering.objects;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.RemoteFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A data object that is put together from batches and then uploaded. The batches stay where they
 * are: they are read once here, for their checksums and the footer, and again by the store. One
 * thread.
 */
public final class DataObject implements ObjectStore.Content {
    /** A chunk ends with the batch that reaches this size. */
    public static final int CHUNK_BYTES = 4 << 20;

    private final RemoteObjects objects;
    private final Consumer<ByteBuffer> headers;
    private final TreeMap<Long, ObjectStore.Content> pieces = new TreeMap<>();
    private final List<Footer.Chunk> chunks = new ArrayList<>();

    /**
     * By marker offset. Clients expect one entry for a transaction, although it may span segments.
     */
    private final TreeMap<Long, AbortedTransaction> aborted = new TreeMap<>();

    private final Scan scan = new Scan();
    private final BatchStream stream = new BatchStream(scan);
    private long size;
    private long end = -1;
    private int lastEpoch = -1;

    /**
     * Passes the header of each batch, at index 0, to {@code headers}; a marker is passed whole.
     */
    public DataObject(RemoteObjects objects, Consumer<ByteBuffer> headers) {
        this.objects = objects;
        this.headers = headers;
    }

    /** Adds whole batches, which continue the earlier ones. */
    public void add(ObjectStore.Content batches, List<AbortedTransaction> abortedThere)
            throws IOException {
        ByteBuffer buffer = objects.buffers().take();
        try {
            for (long at = 0; at < batches.size(); at += buffer.limit()) {
                batches.read(at, buffer.clear());
                stream.feed(buffer.flip());
            }
        } finally {
            objects.buffers().giveBack(buffer);
        }
        if (!stream.isAtBoundary()) {
            throw new IOException("the batch at offset " + end + " is incomplete");
        }
        append(batches);
        abortedThere.forEach(each ->
                aborted.merge(
                        each.markerOffset(),
                        each,
                        (one, other) -> one.firstOffset() <= other.firstOffset() ? one : other));
    }

    /** Adds batches without records for the offsets from {@code from} up to {@code to}. */
    public void addGap(long from, long to, int leaderEpoch) throws IOException {
        for (long base = from; base < to; base += Integer.MAX_VALUE) {
            ByteBuffer gap = ByteBuffer.allocate(BatchHeader.SIZE);
            GapBatch.put(gap, 0, base, (int) Math.min(Integer.MAX_VALUE, to - base), leaderEpoch);
            add(ObjectStore.Content.of(gap), List.of());
        }
    }

    private void append(ObjectStore.Content piece) {
        if (piece.size() > 0) {
            pieces.put(size, piece);
            size += piece.size();
        }
    }

    /** The offset after the last batch; -1 before the first one. */
    public long end() {
        return end;
    }

    public int lastEpoch() {
        return lastEpoch;
    }

    public List<AbortedTransaction> aborted() {
        return List.copyOf(aborted.values());
    }

    /** Adds the footer and stores the object, which has at least one batch. */
    public Extent upload(
            TopicPartition name,
            TopicIdPartition id,
            RemoteLog.Version version,
            long firstUploadMs,
            long nowMs)
            throws IOException {
        scan.endChunk();
        long base = chunks.getFirst().base();
        long batchBytes = size;
        String key = Keys.data(version, base);
        ByteBuffer footer = RemoteFormat.encode(new Footer(key, name, chunks, aborted()));
        append(ObjectStore.Content.of(footer));
        objects.put(id, key, this);
        long maxTimestampMs =
                chunks.stream().mapToLong(Footer.Chunk::maxTimestampMs).max().orElseThrow();
        return new Extent(
                objects.cluster(),
                key,
                base,
                end,
                batchBytes,
                footer.remaining(),
                maxTimestampMs,
                firstUploadMs,
                nowMs);
    }

    /** Stores the object to replace a lost one. Returns false if it differs from that one. */
    public boolean uploadAs(TopicPartition name, TopicIdPartition id, Extent lost)
            throws IOException {
        scan.endChunk();
        ByteBuffer footer = RemoteFormat.encode(new Footer(lost.name(), name, chunks, aborted()));
        boolean same =
                chunks.getFirst().base() == lost.base()
                        && end == lost.end()
                        && size == lost.bytes()
                        && footer.remaining() == lost.footerBytes()
                        && chunks.stream()
                                        .mapToLong(Footer.Chunk::maxTimestampMs)
                                        .max()
                                        .orElseThrow()
                                == lost.maxTimestampMs();
        if (same) {
            append(ObjectStore.Content.of(footer));
            objects.put(id, lost.name(), this);
        }
        return same;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        long at = position;
        while (at < size && target.hasRemaining()) {
            Map.Entry<Long, ObjectStore.Content> piece =
                    Objects.requireNonNull(pieces.floorEntry(at));
            int before = target.position();
            piece.getValue().read(at - piece.getKey(), target);
            at += target.position() - before;
        }
    }

    /** Checks each batch, and divides the batches into chunks. */
    private final class Scan implements BatchStream.Listener {
        private final CRC32C ofChunk = new CRC32C();
        private final CRC32C ofBatch = new CRC32C();
        private long base;
        private int position;
        private int bytes;
        private long maxTimestampMs = Long.MIN_VALUE;

        @Override
        public void bytes(int from, ByteBuffer piece) {
            ofChunk.update(piece);
            ofBatch.update(
                    piece.position(
                            Math.clamp((long) BatchHeader.CRC_START - from, 0, piece.limit())));
        }

        @Override
        public void batch(ByteBuffer head, int at) throws IOException {
            long offset = BatchHeader.baseOffset(head, 0);
            if (ofBatch.getValue() != BatchHeader.crc(head, 0) || (end >= 0 && offset != end)) {
                throw new IOException(
                        "the local batch at offset " + (end >= 0 ? end : offset) + " is corrupt");
            }
            ofBatch.reset();
            base = bytes == 0 ? offset : base;
            bytes += BatchHeader.sizeBytes(head, 0);
            end = BatchHeader.lastOffset(head, 0) + 1;
            lastEpoch = BatchHeader.leaderEpoch(head, 0);
            maxTimestampMs = Math.max(maxTimestampMs, BatchHeader.maxTimestamp(head, 0));
            headers.accept(head);
            if (bytes >= CHUNK_BYTES) {
                endChunk();
            }
        }

        void endChunk() {
            if (bytes > 0) {
                chunks.add(
                        new Footer.Chunk(
                                base,
                                end,
                                position,
                                bytes,
                                maxTimestampMs,
                                (int) ofChunk.getValue()));
                position += bytes;
                bytes = 0;
                maxTimestampMs = Long.MIN_VALUE;
                ofChunk.reset();
            }
        }
    }
}
