package io.mlog.links.copy;

import io.mlog.core.links.CopyRules;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.partitions.LinkPosition;
import io.mlog.services.runtime.Retry;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * What one connection knows about a partition during one leadership of the source. The partition is
 * fetched only after its log was compared with the source's, and every failure requires a new
 * comparison. Owned by the fetcher's thread.
 */
final class FetchCursor {
    private static final Retry RETRY = new Retry(100, 2_000);

    private static final int FIRST_ALONE_BYTES = 1 << 20;
    private static final int MIN_ALONE_BYTES = 16 << 10;
    private static final int SERVED_PER_GROWTH = 16;
    private static final long TAIL_RETRY_MS = 300_000;

    private final CopiedPartition partition;
    private final TopicPartition name;
    private final int sourceEpoch;
    private LinkPosition position;
    private boolean compared;
    private boolean sourceHasEpochs;
    private long sourceStart;
    private long sourceEnd;
    private int failures;
    private long retryAtMs = Long.MIN_VALUE;

    /** The log end at the start of the current window, and the bytes that were appended since. */
    private long windowOffset;

    private long windowBytes;

    /** The size of this partition's own fetches; 0 while it is fetched with the others. */
    private int aloneBytes;

    private int servedAlone;
    private @Nullable EmptyTail tail;
    private long nextTailMs = Long.MIN_VALUE;

    FetchCursor(CopiedPartition partition, int sourceEpoch, LinkPosition position) {
        this.partition = partition;
        this.name =
                new TopicPartition(
                        partition.local().name().topic(), partition.local().name().partition());
        this.sourceEpoch = sourceEpoch;
        this.position = position;
    }

    /** Whether neither leader has changed, and nothing but this cursor has moved the log end. */
    boolean continuesAt(LinkPosition now, int sourceEpochNow) {
        boolean same =
                sourceEpochNow == sourceEpoch
                        && now.leaderEpoch() == position.leaderEpoch()
                        && now.logEndOffset() == position.logEndOffset();
        position = same ? now : position;
        return same;
    }

    void compared(boolean withEpochs) {
        compared = true;
        sourceHasEpochs = withEpochs;
    }

    void sourceHas(long start, long end) {
        sourceStart = Math.max(sourceStart, start);
        sourceEnd = end;
    }

    FetchRequest.PartitionData request(int maxBytes) {
        return new FetchRequest.PartitionData(
                partition.sourceId(),
                fetchOffset(),
                FetchRequest.INVALID_LOG_START_OFFSET,
                maxBytes,
                Optional.of(sourceEpoch),
                sourceHasEpochs && CopyRules.isComparable(localEnd(), sourceStart)
                        ? Optional.of(position.lastEpoch())
                        : Optional.empty());
    }

    void appended(LinkPosition after, long bytes) {
        position = after;
        windowBytes += bytes;
        // Kafka reads the high watermark of a response before its records.
        sourceEnd = Math.max(sourceEnd, after.logEndOffset());
    }

    /**
     * Whether two windows of appends are uncommitted. A leader that copied without this bound would
     * push slower followers out of the ISR.
     */
    boolean awaitsCommit(long maxWindowBytes) {
        if (windowBytes >= maxWindowBytes && position.highWatermark() >= windowOffset) {
            windowOffset = position.logEndOffset();
            windowBytes = 0;
        }
        return windowBytes >= maxWindowBytes;
    }

    /**
     * The source has returned nothing although it has records, as Kafka does if its remote store
     * cannot deliver the requested size in time. The partition now gets smaller fetches of its own.
     *
     * @return false if the fetch was already the smallest
     */
    boolean shrinkFetches() {
        int before = aloneBytes;
        aloneBytes = before == 0 ? FIRST_ALONE_BYTES : Math.max(MIN_ALONE_BYTES, before / 2);
        servedAlone = 0;
        return aloneBytes != before;
    }

    /** After a fetch of its own. The partition joins the others when it needs no limit any more. */
    void growFetches(int maxBytes) {
        if (++servedAlone % SERVED_PER_GROWTH == 0) {
            aloneBytes *= 2;
        }
        if (aloneBytes > maxBytes || !isBehind()) {
            aloneBytes = 0;
        }
    }

    /** Begins to examine the end of a compacted log, unless that was tried recently. */
    boolean beginTail(long nowMs) {
        if (nowMs < nextTailMs || !partition.local().settings().topic().compact()) {
            return false;
        }
        nextTailMs = nowMs + TAIL_RETRY_MS;
        tail = new EmptyTail(this);
        return true;
    }

    @Nullable EmptyTail tail() {
        return tail;
    }

    void endTail() {
        tail = null;
    }

    int aloneBytes() {
        return aloneBytes;
    }

    boolean isBehind() {
        return fetchOffset() < sourceEnd;
    }

    void succeeded() {
        failures = 0;
    }

    void failed(String reason, long nowMs) {
        partition.failed(reason, nowMs);
        compared = false;
        tail = null;
        retryAtMs = nowMs + RETRY.delayMs(++failures);
    }

    boolean isDue(long nowMs) {
        return nowMs >= retryAtMs;
    }

    boolean isCompared() {
        return compared;
    }

    int failures() {
        return failures;
    }

    long fetchOffset() {
        return Math.max(position.logEndOffset(), sourceStart);
    }

    OffsetAndEpoch localEnd() {
        return new OffsetAndEpoch(position.logEndOffset(), position.lastEpoch());
    }

    CopiedPartition partition() {
        return partition;
    }

    TopicPartition name() {
        return name;
    }

    LinkPosition position() {
        return position;
    }

    int sourceEpoch() {
        return sourceEpoch;
    }

    long sourceStart() {
        return sourceStart;
    }

    long sourceEnd() {
        return sourceEnd;
    }
}
