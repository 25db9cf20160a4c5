package io.mlog.services.keys;

import io.mlog.model.TopicPartition;
import io.mlog.records.LogRecord;
import io.mlog.records.LoopBudget;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the partitions that this broker leads by key. No method blocks, throws or checks
 * permissions. A future completes on the calling thread, or on one that must not be blocked.
 *
 * <p>A result contains only committed records, and none of an aborted or open transaction. It
 * reflects every write that was acknowledged before the call. The records are copies on the heap.
 *
 * <p>A future fails with a {@link io.mlog.model.MlogException}:
 *
 * <ul>
 *   <li>INVALID_CONFIG if the topic has no key index.
 *   <li>OFFSET_NOT_AVAILABLE while the index is incomplete, or the key's last record is not
 *       committed in time.
 *   <li>NOT_LEADER if this broker does not lead the partition, or cannot confirm its leadership.
 *   <li>REQUEST_TIMED_OUT if the broker is overloaded, and the errors of a fetch.
 * </ul>
 */
public interface KeyService {
    /** An end offset that stands for the present end of the log. */
    long LOG_END = Long.MAX_VALUE;

    /**
     * The last record of a key, which may be a tombstone.
     *
     * @param key must not change until the future completes
     * @param budget lets the calling event loop read cached data; null to read on another thread
     */
    CompletableFuture<Optional<LogRecord>> latest(
            TopicPartition partition, ByteBuffer key, @Nullable LoopBudget budget);

    /**
     * The records of a key, including tombstones. In ascending order, the history ends before the
     * key's first record in an open transaction.
     *
     * @param key must not change until the future completes
     */
    CompletableFuture<KeyPage> history(
            TopicPartition partition, ByteBuffer key, KeyRange range, boolean newestFirst);

    /**
     * The last record of each key below the range's end offset, in offset order, without tombstones
     * and without records that have no key. A key can appear on two pages if it is written during
     * the scan. Its later record is then the newer one.
     */
    CompletableFuture<KeyPage> current(TopicPartition partition, KeyRange range);

    /**
     * The number of retained records whose key belongs into another partition. While the number is
     * not known, the future fails with OFFSET_NOT_AVAILABLE.
     */
    CompletableFuture<Long> misplaced(TopicPartition partition);

    /**
     * Whether a retained key may be encoded with a schema: it has at least five bytes and begins
     * with 0, or its record has the header {@code __key_schema_id}. Fails as {@link #misplaced}.
     */
    CompletableFuture<Boolean> mayHaveSchemaKeys(TopicPartition partition);

    /** False if a read would wait for the index to be built, or the partition has no index here. */
    boolean isComplete(TopicPartition partition);
}
