package io.mlog.tiering.objects;

import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.metrics.Samples;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.Page;
import io.mlog.storage.remote.RemoteFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the objects of partitions. Everything that is read is checked, and read once
 * more if it is wrong. The store is opened by the first call that needs it. Any thread; blocks.
 */
public final class RemoteObjects implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteObjects.class);

    /** Far above any real manifest or page; wrong bytes cannot exhaust the heap. */
    private static final int MOST_INDEX_BYTES = 16 << 20;

    /** Enough for a footer with several hundred aborted transactions. */
    private static final int USUAL_FOOTER_BYTES = 16 << 10;

    private final Opener opener;
    private final Gate gate;
    private final String cluster;
    private final TransferBuffers buffers;
    private final IndexCopies copies;
    private final LongAdder uploadedBytes = new LongAdder();
    private final LongAdder downloadedBytes = new LongAdder();
    private final LongAdder corruptReads = new LongAdder();
    private final LongAdder repairs = new LongAdder();
    private volatile @Nullable ObjectStore store;

    /** Creates the store's client, or fails with the reason why there is none. */
    public interface Opener {
        ObjectStore open() throws IOException;
    }

    /** Decides whether this broker may change a store and rely on it. */
    public interface Gate {
        /** Fails with the reason if it may not. Blocks. */
        void confirm(ObjectStore store) throws IOException;
    }

    /** Receives the bytes of a chunk. They are valid only if the download returns normally. */
    public interface ChunkSink extends BatchStream.Listener {
        /** Position 0 starts the chunk, possibly for the second time. */
        void accept(int position, ByteBuffer bytes) throws IOException;

        /** A batch is complete. {@code head} has its header at index 0. */
        @Override
        default void batch(ByteBuffer head, int position) {}
    }

    private interface Attempt<T> {
        T run() throws IOException;
    }

    /** With a gate that is always open. */
    public RemoteObjects(Opener opener, String cluster, TransferBuffers buffers) {
        this(opener, any -> {}, cluster, buffers);
    }

    /** Without copies of manifests and pages. */
    public RemoteObjects(Opener opener, Gate gate, String cluster, TransferBuffers buffers) {
        this(opener, gate, cluster, buffers, new IndexCopies(() -> 0));
    }

    public RemoteObjects(
            Opener opener, Gate gate, String cluster, TransferBuffers buffers, IndexCopies copies) {
        this.copies = copies;
        this.gate = gate;
        this.opener = opener;
        this.cluster = cluster;
        this.buffers = buffers;
    }

    /** The ID of the cluster under whose prefix this broker writes. */
    public String cluster() {
        return cluster;
    }

    public TransferBuffers buffers() {
        return buffers;
    }

    public IndexCopies copies() {
        return copies;
    }

    /** The store. Each write and deletion fails unless {@link #confirm} succeeds. */
    public ObjectStore store() throws IOException {
        return new GatedStore(ungatedStore(), gate);
    }

    /** Fails unless the store is this cluster's, and no other copy of the cluster uses it. */
    public void confirm() throws IOException {
        gate.confirm(ungatedStore());
    }

    /** Only for the gate itself. */
    public ObjectStore ungatedStore() throws IOException {
        ObjectStore open = store;
        return open != null ? open : open();
    }

    private synchronized ObjectStore open() throws IOException {
        if (store == null) {
            store = opener.open();
        }
        return store;
    }

    public void put(TopicIdPartition partition, String name, ObjectStore.Content content)
            throws IOException {
        store().put(Keys.directory(cluster, partition) + name, content);
        uploadedBytes.add(content.size());
    }

    public Manifest manifest(TopicIdPartition partition, Version version) throws IOException {
        return manifest(cluster, partition, version);
    }

    /** A manifest of the cluster {@code owner}. */
    public Manifest manifest(String owner, TopicIdPartition partition, Version version)
            throws IOException {
        String name = Keys.manifest(version);
        return index(
                partition,
                Keys.directory(owner, partition) + name,
                bytes ->
                        RemoteFormat.manifest(bytes)
                                .filter(it -> it.name().equals(name) && it.isConsistent()));
    }

    public Page page(TopicIdPartition partition, Extent page) throws IOException {
        return index(
                partition,
                Keys.of(partition, page),
                bytes -> RemoteFormat.page(bytes).filter(it -> it.matches(page)));
    }

    public Footer footer(TopicIdPartition partition, Extent object) throws IOException {
        return decoded(
                Keys.of(partition, object),
                object.bytes(),
                object.footerBytes(),
                bytes -> RemoteFormat.footer(bytes).filter(it -> it.matches(object)));
    }

    /** The footer of a data object of this cluster, and that footer's size. */
    public record Tail(Footer footer, int footerBytes) {}

    /** Finds the footer of a data object without its extent, which is in a manifest or page. */
    public Tail tail(TopicIdPartition partition, String name) throws IOException {
        String key = Keys.directory(cluster, partition) + name;
        return twice(
                key,
                () -> {
                    long size = store().size(key);
                    Footer footer = footerAtEnd(key, size, USUAL_FOOTER_BYTES);
                    if (footer == null && size > USUAL_FOOTER_BYTES) {
                        footer = footerAtEnd(key, size, MOST_INDEX_BYTES);
                    }
                    if (footer == null || footer.chunks().isEmpty()) {
                        throw corrupt(key, 0, size);
                    }
                    Footer.Chunk last = footer.chunks().getLast();
                    return new Tail(footer, (int) (size - last.position() - last.bytes()));
                });
    }

    private @Nullable Footer footerAtEnd(String key, long size, int maxBytes) throws IOException {
        int length = Math.clamp(size, 1, maxBytes);
        try (ReadableByteChannel in = store().get(key, Math.max(0, size - length), length)) {
            byte[] bytes = Channels.newInputStream(in).readNBytes(length);
            downloadedBytes.add(bytes.length);
            return RemoteFormat.footerAtEnd(ByteBuffer.wrap(bytes)).orElse(null);
        }
    }

    /** Whether a read has failed because the store says that the object does not exist. */
    public static boolean isMissing(IOException failure) {
        return failure.getCause() instanceof NoSuchFileException;
    }

    private <T> T index(
            TopicIdPartition partition, String key, Function<ByteBuffer, Optional<T>> decode)
            throws IOException {
        try {
            return decoded(key, 0, -1, decode);
        } catch (IOException failure) {
            if (failure instanceof CorruptObjectException || isMissing(failure)) {
                copies.unreadable(partition);
            }
            throw failure;
        }
    }

    private <T> T decoded(
            String key, long position, int length, Function<ByteBuffer, Optional<T>> decode)
            throws IOException {
        return twice(
                key,
                () -> {
                    try (ReadableByteChannel in = store().get(key, position, length)) {
                        byte[] bytes =
                                Channels.newInputStream(in)
                                        .readNBytes(length < 0 ? MOST_INDEX_BYTES : length);
                        downloadedBytes.add(bytes.length);
                        return decode.apply(ByteBuffer.wrap(bytes))
                                .orElseThrow(() ->
                                        corrupt(key, position, length < 0 ? bytes.length : length));
                    }
                });
    }

    /** Streams one chunk of a data object. */
    public void download(
            TopicIdPartition partition, Extent object, Footer.Chunk chunk, ChunkSink sink)
            throws IOException {
        String key = Keys.of(partition, object);
        ByteBuffer buffer = buffers.take();
        try {
            var _ = twice(key, () -> stream(key, chunk, buffer, sink));
        } finally {
            buffers.giveBack(buffer);
        }
    }

    private int stream(String key, Footer.Chunk chunk, ByteBuffer buffer, ChunkSink sink)
            throws IOException {
        CRC32C crc = new CRC32C();
        BatchStream batches = new BatchStream(sink);
        int at = 0;
        try (ReadableByteChannel in = store().get(key, chunk.position(), chunk.bytes())) {
            while (at < chunk.bytes()
                    && fill(
                            in,
                            buffer.clear()
                                    .limit(Math.min(buffer.capacity(), chunk.bytes() - at)))) {
                int count = buffer.flip().remaining();
                crc.update(buffer);
                sink.accept(at, buffer.rewind());
                batches.feed(buffer.rewind());
                at += count;
                downloadedBytes.add(count);
            }
        } catch (BatchStream.MalformedException malformed) {
            throw corrupt(key, chunk.position(), chunk.bytes());
        }
        if (at < chunk.bytes() || (int) crc.getValue() != chunk.crc() || !batches.isAtBoundary()) {
            throw corrupt(key, chunk.position(), chunk.bytes());
        }
        return at;
    }

    private static boolean fill(ReadableByteChannel in, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            if (in.read(buffer) < 0) {
                return false;
            }
        }
        return true;
    }

    private <T> T twice(String key, Attempt<T> attempt) throws IOException {
        try {
            return attempt.run();
        } catch (CorruptObjectException | NoSuchFileException first) {
            LOG.debug("reading {} again: {}", key, first.toString());
        }
        try {
            return attempt.run();
        } catch (NoSuchFileException missing) {
            throw new IOException(
                    "the object " + key + " is missing from the remote store", missing);
        }
    }

    private CorruptObjectException corrupt(String key, long position, long length) {
        corruptReads.increment();
        return new CorruptObjectException(
                "the remote store returned corrupt data for bytes %d to %d of %s"
                        .formatted(position, position + length - 1, key));
    }

    /** Counts the upload of a replacement for a corrupt or missing object. */
    public void countRepair() {
        repairs.increment();
    }

    public void collect(Samples samples) {
        samples.counter(
                "mlog_remote_repairs",
                "Corrupt or missing objects for which a replacement was uploaded.",
                (double) repairs.sum());
        samples.counter(
                "mlog_remote_uploaded_bytes",
                "Bytes written to the remote store for partitions.",
                (double) uploadedBytes.sum());
        samples.counter(
                "mlog_remote_downloaded_bytes",
                "Bytes read from the remote store for partitions.",
                (double) downloadedBytes.sum());
        samples.counter(
                "mlog_remote_corrupt_reads",
                "Reads for which the remote store returned wrong bytes.",
                (double) corruptReads.sum());
    }

    @Override
    public void close() {
        ObjectStore open = store;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException failure) {
            LOG.debug("closing the remote store failed", failure);
        }
    }
}
