package io.mlog.partitions.keys;

import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.StableReader;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a {@link KeyIndex} needs from its replica. Any thread; no method waits for the disk. */
public interface IndexedLog {
    PartitionLog local();

    TopicSettings settings();

    /** The log start offset, which may be in the remote store. */
    long startOffset();

    long highWatermark();

    long lastStableOffset();

    /** No committed batch below this offset is transactional. Read it after the offsets above. */
    long firstTransactionalOffset();

    /** Whether the replica is deleted or offline. */
    boolean isStopped();

    boolean leads();

    /**
     * The epoch in which this replica leads.
     *
     * @throws io.mlog.model.MlogException if it does not lead
     */
    int leaderEpoch();

    /** Whether another broker could take over the leadership. */
    boolean hasOtherReplicas();

    /** Whether the producer's batch at this offset has no transaction marker after it yet. */
    boolean isInOpenTransaction(long producerId, long offset);

    /** Completes when the high watermark reaches the offset, the leadership ends or time is up. */
    CompletableFuture<Void> awaitHighWatermark(long offset, long timeoutMs);

    /**
     * Reads cached batches of the remote store.
     *
     * @param wake is called when a download has ended
     * @return null while the batches are being downloaded
     * @throws io.mlog.model.MlogException if the download has failed
     */
    StableReader.@Nullable Read readRemote(long offset, int maxBytes, Runnable wake);
}
