package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.BatchSource;
import io.mlog.storage.log.LogRepair;
import io.mlog.storage.log.RepairResult;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The remote store, as the partitions of a broker use it. Any thread. */
public interface RemoteTier {
    /** For partitions that are not part of a broker. Nothing is ever uploaded. */
    RemoteTier NONE = new NoRemoteTier();

    /**
     * The partition's remote log in the newest metadata, which is never older than the partition's
     * role.
     */
    RemoteLog log(TopicId topic, int partition);

    TierPolicy policy(String topic, TopicSettings settings);

    /** Whether the objects that retention removes from this topic are kept for an undeletion. */
    boolean keepsExpired(TopicId topic);

    /** Whether the store keeps expired records of the partition below this offset. */
    boolean keepsBelow(TopicIdPartition partition, long offset);

    /** Completes when {@link #log} shows the outcome. A change that does not apply is ignored. */
    CompletableFuture<Void> commit(RemoteChange change);

    /** Completes when {@link #log} shows everything that was committed before the call. */
    CompletableFuture<Void> catchUp();

    /** A read of the remote store that never waits for it. */
    sealed interface Read {
        /** Batches from one chunk. The caller releases them. */
        record Ready(RecordsSlice records, List<AbortedTransaction> aborted) implements Read {}

        /** A download is in progress, or waits for its turn. */
        record Pending() implements Read {}

        /** The last download failed. It is repeated for a later read. */
        record Failed(String problem) implements Read {}
    }

    /**
     * The batches that a consumer wants.
     *
     * @param limitOffset no batch that begins at or after it is returned or read ahead
     * @param atLeastOneBatch returns the first batch even if it is larger than {@code maxBytes}
     */
    record Range(
            TopicIdPartition partition,
            long offset,
            long limitOffset,
            int maxBytes,
            boolean atLeastOneBatch) {}

    /**
     * Reads from the cache, and starts the download of what is missing there.
     *
     * @param wake called once, without a lock, when a read that was not ready is worth repeating
     */
    Read read(Range range, Runnable wake);

    /** Runs work that blocks on the store for a client; rejects it when too much is waiting. */
    Executor lookups();

    /** Runs other work that blocks on the store, at most one task for each partition. */
    Executor background();

    /**
     * The first chunk that ends after {@code offset} and has a timestamp at or after {@code
     * timestampMs}. Blocks.
     */
    Optional<Footer.Chunk> findChunk(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs)
            throws IOException;

    /** Like {@link #findChunk} for a whole data object, which needs no footer. Blocks. */
    Optional<Extent> findObject(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs)
            throws IOException;

    /** The largest timestamp in the chunks that end after {@code offset}. Blocks. */
    long maxTimestamp(TopicIdPartition partition, RemoteLog log, long offset) throws IOException;

    /**
     * Checks, without any cache, that the store has the records of a range, and uploads missing
     * objects again if the replica can. Blocks.
     *
     * @return the offset up to which the store has them, at most {@code to}
     */
    long storedEnd(TieredLog replica, RemoteLog log, long from, long to) throws IOException;

    /**
     * As {@link #storedEnd}, but also reads the records back, and uploads corrupt objects again.
     * Only this is evidence for deleting a local copy.
     *
     * @throws io.mlog.storage.remote.CorruptObjectException if this replica cannot replace a
     *     corrupt object
     */
    long verifiedEnd(TieredLog replica, RemoteLog log, long from, long to) throws IOException;

    /**
     * What the repair of a data object may use.
     *
     * @param local reads the leader's log, and sets aside corrupt bytes
     * @param sources in the order in which they are tried
     */
    record Repair(
            int leaderEpoch, LogRepair local, List<BatchSource> sources, LogRepair.Loss loss) {}

    /**
     * The outcome for one data object.
     *
     * @param end the offset after the object
     * @param log lists the replacement, and is not committed yet; null if nothing was replaced
     */
    record Repaired(RepairResult result, long end, @Nullable RemoteLog log) {}

    /**
     * Uploads a replacement of the data object with {@code offset}, unless it is intact. Blocks.
     */
    Repaired repair(TieredLog replica, long offset, Repair request) throws IOException;

    /** The leader epoch of the batch that contains {@code offset}. Downloads one chunk; blocks. */
    int epochAt(TopicIdPartition partition, RemoteLog log, long offset) throws IOException;

    /** The producer snapshot at the end of a remote log that is not empty. Blocks. */
    ByteBuffer producers(TopicIdPartition partition, RemoteLog log) throws IOException;

    /** Passes all batches of a remote log to {@code sink}, in order and in pieces. Blocks. */
    void download(TopicIdPartition partition, RemoteLog log, Consumer<ByteBuffer> sink)
            throws IOException;
}
