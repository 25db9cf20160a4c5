package io.mlog.tiering.read;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.BatchHeader;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Downloads a remote log chunk by chunk, past the cache. One use; blocks. */
public final class WholeLog {
    private static final long MEMORY_WAIT_MS = 20_000;

    private final RemoteObjects objects;
    private final RemoteIndex index;
    private final MemoryBudget memory;
    private final TopicIdPartition partition;

    public WholeLog(
            RemoteObjects objects,
            RemoteIndex index,
            MemoryBudget memory,
            TopicIdPartition partition) {
        this.objects = objects;
        this.index = index;
        this.memory = memory;
        this.partition = partition;
    }

    /** The first chunk may begin below the start of the log. */
    public void download(RemoteLog log, Consumer<ByteBuffer> sink) throws IOException {
        download(log, 0, sink);
    }

    /** Downloads only the chunks that span at least {@code minOffsets}. */
    public void download(RemoteLog log, long minOffsets, Consumer<ByteBuffer> sink)
            throws IOException {
        var _ =
                index.search(
                        partition,
                        log,
                        log.start(),
                        Long.MIN_VALUE,
                        object -> {
                            if (object.end() - object.base() < minOffsets) {
                                return null;
                            }
                            for (Footer.Chunk chunk : objects.footer(partition, object).chunks()) {
                                if (chunk.end() > log.start()
                                        && chunk.end() - chunk.base() >= minOffsets) {
                                    download(object, chunk, sink);
                                }
                            }
                            return null;
                        });
    }

    /** The leader epoch of the batch that contains {@code offset}. Downloads only its chunk. */
    public int epochAt(RemoteLog log, long offset) throws IOException {
        int[] epoch = {-1};
        downloadChunkOf(
                log,
                offset,
                batches -> {
                    for (int at = 0;
                            at < batches.limit() && BatchHeader.baseOffset(batches, at) <= offset;
                            at += BatchHeader.sizeBytes(batches, at)) {
                        epoch[0] = BatchHeader.leaderEpoch(batches, at);
                    }
                });
        return epoch[0];
    }

    /**
     * Whether the chunk of {@code offset} has a record of that leader epoch at or after the offset.
     * Gaps are no evidence.
     */
    public boolean reaches(RemoteLog log, long offset, int leaderEpoch) throws IOException {
        boolean[] found = {false};
        downloadChunkOf(
                log,
                offset,
                batches -> {
                    for (int at = 0;
                            at < batches.limit();
                            at += BatchHeader.sizeBytes(batches, at)) {
                        found[0] |=
                                BatchHeader.lastOffset(batches, at) >= offset
                                        && BatchHeader.leaderEpoch(batches, at) == leaderEpoch
                                        && BatchHeader.recordCount(batches, at) > 0;
                    }
                });
        return found[0];
    }

    private void downloadChunkOf(RemoteLog log, long offset, Consumer<ByteBuffer> sink)
            throws IOException {
        Extent object = index.objectOf(partition, log, offset);
        Footer.Chunk chunk =
                index.footer(partition, object).chunks().stream()
                        .filter(each -> each.end() > offset)
                        .findFirst()
                        .orElseThrow();
        download(object, chunk, sink);
    }

    private void download(Extent object, Footer.Chunk chunk, Consumer<ByteBuffer> sink)
            throws IOException {
        try (WorkMemory room = new WorkMemory(memory, MEMORY_WAIT_MS)) {
            room.take(chunk.bytes());
            ByteBuffer batches = ByteBuffer.allocate(chunk.bytes());
            objects.download(
                    partition,
                    object,
                    chunk,
                    (position, bytes) ->
                            batches.put(position, bytes, bytes.position(), bytes.remaining()));
            sink.accept(batches);
        }
    }
}
