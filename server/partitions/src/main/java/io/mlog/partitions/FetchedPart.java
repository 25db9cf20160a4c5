package io.mlog.partitions;

import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.FetchMarks;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.WatchedPartition;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a {@link FetchOperation}, with the result of its last read. Guarded by that
 * operation; the checks for the disk use only final fields.
 */
final class FetchedPart implements RemoteWait {
    private final PartitionFetch wanted;
    private final FetchCommand command;
    private final HostedPartitions partitions;

    /** Null if the partition was not hosted at the last read. */
    private @Nullable ReplicaReader reader;

    /** The partition's change number before the last read. */
    private long seen;

    private @Nullable PartitionFetched result;
    private State state = State.DUE;
    private int recordBytes;

    /** Set if the next read must prove that it does not wait for the disk. */
    private @Nullable LoopBudget budget;

    private enum State {
        /** The next attempt reads it: it has changed, has records, or did not fit. */
        DUE,
        /** The consumer has read everything. */
        IDLE,
        DOWNLOADING,
        /** The result is an error that a later download may end. */
        DOWNLOAD_FAILED,
        FAILED
    }

    FetchedPart(PartitionFetch wanted, FetchCommand command, HostedPartitions partitions) {
        this.wanted = wanted;
        this.command = command;
        this.partitions = partitions;
    }

    /**
     * Reads at most {@code leftBytes}, but one batch in any case if no earlier part has records.
     *
     * @throws HandOffException only after {@link #readWithin}, and unless {@code mayBlock}
     */
    void read(int leftBytes, boolean first, boolean mayBlock) {
        LoopBudget limit = mayBlock ? null : budget;
        budget = null;
        Partition partition = partitions.find(wanted.partition());
        reader = partition == null ? null : partition.reader();
        state = State.DUE;
        result =
                reader == null
                        ? partitions.absent(wanted.partition())
                        : read(reader, Math.min(leftBytes, wanted.maxBytes()), first, limit);
        if (result.message() != null || result.divergence().isPresent()) {
            recordBytes = 0;
            state = state == State.DOWNLOAD_FAILED ? state : State.FAILED;
        } else if (state == State.DUE && isAtEnd(result)) {
            state = State.IDLE;
        }
    }

    private PartitionFetched read(
            ReplicaReader from, int maxBytes, boolean first, @Nullable LoopBudget limit) {
        seen = from.changes();
        PartitionFetched fetched = from.read(wanted, command, maxBytes, first, this, limit);
        boolean onlyGaps =
                command.gaps() != FetchCommand.Gaps.AS_STORED
                        && GapSkipping.isOnlyGaps(fetched.records());
        if (onlyGaps) {
            fetched =
                    GapSkipping.skip(
                            fetched,
                            wanted,
                            command,
                            next -> from.read(next, command, maxBytes, first, this, limit));
            onlyGaps = GapSkipping.isOnlyGaps(fetched.records());
        }
        recordBytes = onlyGaps ? 0 : fetched.records().sizeBytes();
        return fetched;
    }

    /** Above the high watermark the result depends on the log end, which marks nothing. */
    private boolean isAtEnd(PartitionFetched fetched) {
        return fetched.records().sizeBytes() == 0
                && wanted.offset() >= GapSkipping.limit(fetched, command)
                && wanted.offset() <= fetched.highWatermark();
    }

    @Override
    public void missed(RemoteTier.Read read) {
        state = read instanceof RemoteTier.Read.Failed ? State.DOWNLOAD_FAILED : State.DOWNLOADING;
    }

    PartitionFetched result() {
        return Objects.requireNonNull(result);
    }

    /** The size of the result, or 0 if it has only gaps, which do not end the wait. */
    int recordBytes() {
        return recordBytes;
    }

    /**
     * An error is returned at once, except one of the remote store: the client would repeat the
     * fetch without a pause.
     */
    boolean endsWait() {
        return state == State.FAILED;
    }

    /** Whether the result is empty, and stays the same until the partition is marked. */
    boolean isSettled() {
        return state == State.IDLE || isDownloading();
    }

    boolean isDownloading() {
        return state == State.DOWNLOADING;
    }

    void changed() {
        state = State.DUE;
    }

    void repeatDownload() {
        if (isDownloading()) {
            changed();
        }
    }

    void failDownload() {
        if (isDownloading() && reader != null) {
            result = reader.remoteFailure(wanted.offset(), "its download has not finished; retry");
            state = State.DOWNLOAD_FAILED;
        }
    }

    /** Releases a result that the next attempt replaces. */
    void release() {
        if (!isSettled()) {
            result().records().release();
        }
    }

    /** A watcher for a fetch without a session. */
    WatchedPartition watcher(FetchMarks marks) {
        return new WatchedPartition(marks) {
            @Override
            protected PartitionFetch wanted() {
                return wanted;
            }
        };
    }

    /** Has every change since the last read mark {@code watcher}. */
    void watch(WatchedPartition watcher) {
        watcher.watch(Objects.requireNonNull(reader).watchers(), seen);
    }

    // ---- the disk

    /** Whether the log has records at the wanted offset. */
    boolean isBehind() {
        Partition partition = partitions.find(wanted.partition());
        return partition != null && wanted.offset() < partition.log().logEndOffset();
    }

    boolean isInRecentTail(long nowMs) {
        Partition partition = partitions.find(wanted.partition());
        return partition != null && partition.reader().isInRecentTail(wanted.offset(), nowMs);
    }

    boolean areRecordsAtHand() {
        Partition partition = partitions.find(wanted.partition());
        return partition != null
                && wanted.offset() >= partition.log().logStartOffset()
                && partition
                        .log()
                        .canReadWithoutBlocking(
                                wanted.offset(), Math.min(command.maxBytes(), wanted.maxBytes()));
    }

    /**
     * An estimate of the bytes that a read returns, or {@link Integer#MAX_VALUE} if the local log
     * lacks the offset.
     */
    long estimateBytes() {
        Partition partition = partitions.find(wanted.partition());
        if (partition == null || wanted.offset() < partition.log().logStartOffset()) {
            return Integer.MAX_VALUE;
        }
        return Math.min(
                Math.min(command.maxBytes(), wanted.maxBytes()),
                partition.log().estimateBytesFrom(wanted.offset()));
    }

    /** Restricts the next read to the page cache and the budget. */
    void readWithin(LoopBudget limit) {
        budget = limit;
    }

    boolean lacksTransactions() {
        ReplicaReader stable = stableReader();
        return stable != null && !stable.areTransactionsLoaded(wanted.offset());
    }

    /** Blocks on the disk. */
    void loadTransactions() {
        ReplicaReader stable = stableReader();
        if (stable != null) {
            stable.loadTransactions(wanted.offset());
        }
    }

    private @Nullable ReplicaReader stableReader() {
        Partition partition =
                command.isolation() == Isolation.READ_COMMITTED
                        ? partitions.find(wanted.partition())
                        : null;
        return partition == null ? null : partition.reader();
    }
}
