package io.mlog.links.copy;

import io.mlog.core.links.LagClock;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.StopCause;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.model.Plural;
import io.mlog.partitions.LinkPosition;
import io.mlog.partitions.Partition;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.segment.FoundBatch;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A linked partition that this broker leads, with the measurements of its copy. They outlast a
 * change of the source's leader, and a failover. Guarded by its monitor.
 */
final class CopiedPartition {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedPartition.class);
    private static final long RATE_WINDOW_MS = 5_000;
    private static final long MIN_RATE_WINDOW_MS = 1_000;

    /** A shorter failure is usually an election or a restart. */
    private static final long LASTING_MS = 10_000;

    /** As long as a request to the source can take. */
    private static final long STALLED_MS = 30_000;

    private static final long SKIP_REPORTED_MS = TimeUnit.DAYS.toMillis(1);

    private record Sample(long atMs, long bytes, long lag) {}

    private final Partition local;
    private final Uuid sourceId;
    private LagClock clock;
    private boolean begun;
    private long sourceEnd = DescribeLinkedPartitions.UNKNOWN;
    private long seenAtMs;
    private long bytes;
    private long lag;
    private @Nullable Sample older;
    private @Nullable Sample newer;
    private @Nullable String error;
    private long failingSinceMs;
    private long progressAtMs;
    private @Nullable String skipped;
    private long skippedAtMs;

    CopiedPartition(Partition local, long nowMs) {
        this.local = local;
        this.sourceId =
                new Uuid(
                        local.topicId().mostSignificantBits(),
                        local.topicId().leastSignificantBits());
        this.clock = new LagClock(nowMs);
    }

    Partition local() {
        return local;
    }

    Uuid sourceId() {
        return sourceId;
    }

    /** Whether the metadata wants the partition to be copied now. */
    boolean isWanted(LinksImage links) {
        LinkedTopic topic = links.topics().get(local.topicId());
        return topic != null
                && topic.copies(local.name().partition())
                && !links.existing(topic.link()).paused();
    }

    /** The step that stops this partition, unless its leadership has changed since the position. */
    LinkStep stop(LinkPosition position, StopCause cause, long offset, String message) {
        return new LinkStep.Stop(
                local.topicId(),
                local.name().partition(),
                position.leaderEpoch(),
                new LinkedTopic.Stop(cause, offset, message));
    }

    /** Precedes the appends of a response. The first call may read the disk. */
    void beginAppend(boolean firstRecords, long sentAtMs) {
        synchronized (this) {
            if (begun && !firstRecords) {
                return;
            }
        }
        long lagMs = firstRecords || !local.settings().topic().compact() ? 0 : inheritedLagMs();
        synchronized (this) {
            clock = new LagClock(sentAtMs - lagMs);
            begun = true;
        }
    }

    /**
     * Estimates the lag that an earlier leader has left. The copy was complete at the time of its
     * newest record, and a first copy of old records began when its oldest segment was written.
     */
    private long inheritedLagMs() {
        PartitionLog log = local.log();
        long start = log.logStartOffset();
        long end = log.logEndOffset();
        long newestMs =
                log.maxTimestampOffset(start, end).map(FoundBatch::maxTimestampMs).orElse(0L);
        long completeMs =
                Math.max(
                        log.lastAppendMs(start, start + 1),
                        Math.min(newestMs, log.lastAppendMs(start, end)));
        return start == end ? 0 : Math.max(0, System.currentTimeMillis() - completeMs);
    }

    /** A fetch that was sent at {@code sentAtMs} has succeeded. */
    synchronized void copied(long sentAtMs, long logEnd, long copiedBytes) {
        clock.observed(sentAtMs, sourceEnd, logEnd);
        bytes += copiedBytes;
        error = null;
    }

    /** {@code copiedEnd} is not below the source's log start offset. */
    synchronized void sawSourceEnd(long end, long copiedEnd, long nowMs) {
        if (lag == 0 || sourceEnd - lag != copiedEnd) {
            progressAtMs = nowMs;
        }
        sourceEnd = end;
        seenAtMs = nowMs;
        lag = Math.max(0, end - copiedEnd);
        if (newer == null || nowMs - newer.atMs >= RATE_WINDOW_MS) {
            Sample now = new Sample(nowMs, bytes, lag);
            older = newer == null ? now : newer;
            newer = now;
        }
    }

    synchronized void failed(String reason, long nowMs) {
        failingSinceMs = error == null ? nowMs : failingSinceMs;
        error = reason;
    }

    /** The partition is not to be copied now. */
    synchronized void rest(long nowMs) {
        error = null;
        progressAtMs = nowMs;
    }

    /** The copy has continued after offsets that the source had deleted. */
    synchronized void skipped(long from, long to) {
        skipped =
                "skipped offsets %d to %d of %s, which the source had deleted before they were copied. Every group had read them"
                        .formatted(from, to - 1, local.name());
        skippedAtMs = seenAtMs;
        LOG.warn("a link has {}", skipped);
    }

    synchronized Optional<String> recentSkip(long nowMs) {
        return Optional.ofNullable(skipped).filter(_ -> nowMs - skippedAtMs < SKIP_REPORTED_MS);
    }

    synchronized Optional<String> lastingError(LinksImage links, long nowMs) {
        return isWanted(links)
                ? Optional.ofNullable(error)
                        .filter(_ -> nowMs - failingSinceMs >= LASTING_MS)
                        .or(() -> stall(links, nowMs))
                : local.linked().truncationProblem();
    }

    /** Covers the causes that no request reports. A bandwidth limit explains any wait. */
    private Optional<String> stall(LinksImage links, long nowMs) {
        return links.topic(local.topicId())
                .filter(topic -> links.existing(topic.link()).bytesPerSecond() == Link.UNLIMITED)
                .filter(_ -> lag > 0 && nowMs - progressAtMs >= STALLED_MS)
                .map(_ ->
                        "the lag is %s, but nothing was copied for %d s: check the source's quotas and remote store, and the replicas in this cluster"
                                .formatted(
                                        Plural.of(lag, "offset"), (nowMs - progressAtMs) / 1000));
    }

    synchronized long lagMs(long nowMs) {
        return clock.lagMs(nowMs);
    }

    synchronized long lag() {
        return lag;
    }

    synchronized DescribeLinkedPartitions.Partition describe(
            LinkPosition position, LinksImage links, long nowMs) {
        boolean wanted = isWanted(links);
        Sample from =
                wanted && error == null && older != null ? older : new Sample(nowMs, bytes, lag);
        double seconds = Math.max(MIN_RATE_WINDOW_MS, nowMs - from.atMs) / 1000.0;
        return new DescribeLinkedPartitions.Partition(
                local.name().topic(),
                local.name().partition(),
                position.leaderEpoch(),
                position.logStartOffset(),
                position.logEndOffset(),
                position.highWatermark(),
                position.lastStableOffset(),
                sourceEnd,
                sourceEnd < 0 ? DescribeLinkedPartitions.UNKNOWN : Math.max(0, nowMs - seenAtMs),
                Math.round((bytes - from.bytes) / seconds),
                Math.round((from.lag - lag) / seconds),
                position.promotionOffset(),
                position.copiedEndOffset(),
                wanted
                        ? Optional.ofNullable(error).or(() -> stall(links, nowMs))
                        : local.linked().truncationProblem());
    }
}
