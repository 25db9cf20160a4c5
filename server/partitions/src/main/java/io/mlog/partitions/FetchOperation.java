package io.mlog.partitions;

import io.mlog.partitions.flush.WakeUps;
import io.mlog.services.FetchCommand;
import io.mlog.services.FetchCommand.PartitionFetch;
import io.mlog.services.Isolation;
import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
import io.mlog.services.PartitionFetched;
import io.mlog.services.Timer;
import io.mlog.services.UserParts;
import io.mlog.services.WaitingFetch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One fetch over several partitions: reads them, and when that yields too little waits until any of
 * them advances (Kafka: the fetch purgatory). Guarded by its own monitor, which is held while it
 * calls partitions; partitions never call it under their locks. The answer is delivered outside the
 * monitor.
 */
final class FetchOperation implements WaitingFetch, AdvanceListener, RemoteWait {
    private static final Logger LOG = LoggerFactory.getLogger(FetchOperation.class);

    /**
     * Most partitions with records to read for which the check of {@link #isAtHand} asks the log.
     */
    private static final int MOST_ASKED = 64;

    /** A fetch of more partitions counts against the budget while it waits. */
    private static final int UNCOUNTED_PARTITIONS = 16;

    /** The heap of one partition in the request, the command and the sets of watchers. */
    private static final int WAITING_PARTITION_BYTES = 200;

    /**
     * A fetch that has found nothing waits this much longer for a download from the remote store.
     * An empty result would mean the end of the log to a reader that does not wait. Clients time
     * out later.
     */
    private static final long DOWNLOAD_WAIT_MS = 5000;

    /** The reserve for other users is this fraction of the share, and lies above it. */
    private static final int RESERVE_DIVISOR = 4;

    private final HostedPartitions partitions;
    private final MemoryBudget memory;
    private final UserParts reserve;
    private final FetchCommand command;
    private final Consumer<List<PartitionFetched>> answer;

    /** The reader of each partition in the last read; null for a partition that is not hosted. */
    private final @Nullable ReplicaReader[] readers;

    /** The change number of each partition before it was read. */
    private final long[] seen;

    private Timer.@Nullable Cancellable timeout;
    private @Nullable Timer timer;
    private Phase phase = Phase.WAITING;

    /** The index of the partition that is being read. */
    private int reading;

    /** The partitions of the last read that wait for a download; null until the first one does. */
    private @Nullable BitSet downloading;

    /** The number of errors in the last read that a later download may end. */
    private int remoteFailures;

    /** The bytes of the last read in results that have only gaps. They do not end the wait. */
    private int gapBytes;

    private boolean watching;
    private boolean finished;
    private long countedBytes;
    private @Nullable Runnable releaseReserve;

    private enum Phase {
        WAITING,
        /** The client's wait is over, and only downloads are awaited. */
        DOWNLOADING,
        OVER
    }

    FetchOperation(
            HostedPartitions partitions,
            MemoryBudget memory,
            UserParts reserve,
            FetchCommand command,
            Consumer<List<PartitionFetched>> answer) {
        this.partitions = partitions;
        this.memory = memory;
        this.reserve = reserve;
        this.command = command;
        this.answer = answer;
        this.readers = new ReplicaReader[command.partitions().size()];
        this.seen = new long[command.partitions().size()];
    }

    /**
     * Whether the read would probably not wait for the disk. Does not block; a very large fetch
     * counts as not at hand, since the check would take long, too.
     */
    boolean isAtHand() {
        int asked = 0;
        for (PartitionFetch wanted : command.partitions()) {
            Partition partition = partitions.find(wanted.partition());
            if (partition != null && lacksTransactions(partition, wanted)) {
                return false;
            }
            if (partition == null || wanted.offset() >= partition.log().logEndOffset()) {
                continue;
            }
            int maxBytes = Math.min(command.maxBytes(), wanted.maxBytes());
            if (++asked > MOST_ASKED
                    || wanted.offset() < partition.log().logStartOffset()
                    || !partition.log().isAtHand(wanted.offset(), maxBytes)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Also at the log's end: the thread that wakes this fetch must not wait for the disk either.
     */
    private boolean lacksTransactions(Partition partition, PartitionFetch wanted) {
        return command.isolation() == Isolation.READ_COMMITTED
                && !partition.reader().areTransactionsAtHand(wanted.offset());
    }

    void start(Timer timer) {
        start(timer, false);
    }

    /** Like {@link #start}, but loads the found records into memory before it answers. Blocks. */
    void startLoading(Timer timer) {
        for (PartitionFetch wanted : command.partitions()) {
            Partition partition = partitions.find(wanted.partition());
            if (partition != null && lacksTransactions(partition, wanted)) {
                partition.reader().loadTransactions(wanted.offset());
            }
        }
        start(timer, true);
    }

    private void start(Timer timer, boolean loading) {
        synchronized (this) {
            this.timer = timer;
        }
        attempt(command.maxWaitMs() <= 0 ? Phase.DOWNLOADING : Phase.WAITING, loading);
    }

    @Override
    public void advanced() {
        WakeUps.fetch(() -> attempt(Phase.WAITING, false));
    }

    @Override
    public void missed(RemoteTier.Read read) {
        if (read instanceof RemoteTier.Read.Failed) {
            remoteFailures++;
            return;
        }
        if (downloading == null) {
            downloading = new BitSet();
        }
        downloading.set(reading);
    }

    @Override
    public synchronized void cancel() {
        if (!finished) {
            finish();
        }
    }

    private void attempt(Phase reached, boolean loading) {
        List<PartitionFetched> found;
        synchronized (this) {
            if (reached.compareTo(phase) > 0) {
                phase = reached;
                timeout = null;
            }
            do {
                if (finished) {
                    return;
                }
                found = read();
                if (isOver(found) || !hasMemoryToWait()) {
                    failDownloads(found);
                    finish();
                    break;
                }
            } while (!watchAll(found));
            if (!finished) {
                timePhase();
                return;
            }
        }
        if (loading) {
            found.forEach(FetchOperation::load);
        }
        answer.accept(found);
    }

    private boolean isOver(List<PartitionFetched> found) {
        return switch (phase) {
            case WAITING -> satisfies(found);
            case DOWNLOADING -> satisfies(found) || !hasOnlyDownloads(found);
            case OVER -> true;
        };
    }

    private boolean hasOnlyDownloads(List<PartitionFetched> found) {
        return command.maxWaitMs() != FetchCommand.NO_WAIT
                && downloading != null
                && !downloading.isEmpty()
                && found.stream().allMatch(each -> each.records().sizeBytes() == 0);
    }

    private void timePhase() {
        if (timeout == null && timer != null) {
            timeout =
                    phase == Phase.WAITING
                            ? timer.after(
                                    command.maxWaitMs(), () -> attempt(Phase.DOWNLOADING, false))
                            : timer.after(DOWNLOAD_WAIT_MS, () -> attempt(Phase.OVER, false));
        }
    }

    private void failDownloads(List<PartitionFetched> found) {
        if (downloading != null && phase == Phase.OVER) {
            downloading.stream()
                    .forEach(i ->
                            found.set(
                                    i,
                                    Objects.requireNonNull(readers[i])
                                            .remoteFailure(
                                                    command.partitions().get(i).offset(),
                                                    "its download has not finished; retry")));
        }
    }

    private static void load(PartitionFetched found) {
        try {
            found.records().load();
        } catch (IOException e) {
            // The thread that reads or sends the slice gets the same error and can report it to the
            // client.
            LOG.warn("records of {} cannot be loaded", found.partition(), e);
        }
    }

    private List<PartitionFetched> read() {
        List<PartitionFetched> found = new ArrayList<>(command.partitions().size());
        int left = command.maxBytes();
        boolean first = true;
        remoteFailures = 0;
        gapBytes = 0;
        if (downloading != null) {
            downloading.clear();
        }
        for (PartitionFetch wanted : command.partitions()) {
            Partition partition = partitions.find(wanted.partition());
            ReplicaReader reader = partition == null ? null : partition.reader();
            reading = found.size();
            readers[found.size()] = reader;
            seen[found.size()] = reader == null ? 0 : reader.changes();
            int gapsBefore = gapBytes;
            PartitionFetched next =
                    reader == null
                            ? partitions.absent(wanted.partition())
                            : read(reader, wanted, Math.min(left, wanted.maxBytes()), first);
            int bytes = next.records().sizeBytes();
            first = first && bytes == gapBytes - gapsBefore;
            left = Math.max(0, left - bytes);
            found.add(next);
        }
        return found;
    }

    private PartitionFetched read(
            ReplicaReader reader, PartitionFetch wanted, int maxBytes, boolean first) {
        PartitionFetched fetched = reader.read(wanted, command, maxBytes, first, this);
        if (command.gaps() == FetchCommand.Gaps.AS_STORED
                || !GapSkipping.isOnlyGaps(fetched.records())) {
            return fetched;
        }
        PartitionFetched after =
                GapSkipping.skip(
                        fetched,
                        wanted,
                        command,
                        next -> reader.read(next, command, maxBytes, first, this));
        if (GapSkipping.isOnlyGaps(after.records())) {
            gapBytes += after.records().sizeBytes();
        }
        return after;
    }

    /**
     * An error is returned at once, except one of the remote store: the client would repeat the
     * fetch without a pause.
     */
    private boolean satisfies(List<PartitionFetched> found) {
        long bytes = 0;
        int errors = 0;
        for (PartitionFetched each : found) {
            errors += each.message() == null ? 0 : 1;
            bytes += each.records().sizeBytes();
        }
        return errors > remoteFailures || bytes - gapBytes >= Math.max(1, command.minBytes());
    }

    /**
     * An incremental fetch request of a few bytes can watch thousands of partitions, so the size of
     * a request does not bound its memory.
     */
    private boolean hasMemoryToWait() {
        if (seen.length <= UNCOUNTED_PARTITIONS || countedBytes > 0) {
            return true;
        }
        long bytes = (long) WAITING_PARTITION_BYTES * seen.length;
        MemoryKind kind = MemoryKind.WAITING_REQUESTS;
        if (!memory.addWithinShare(kind, bytes)) {
            releaseReserve =
                    reserve.tryTake(
                            command.principal(), bytes, memory.shareBytes(kind) / RESERVE_DIVISOR);
            if (releaseReserve == null) {
                return false;
            }
            memory.add(kind, bytes);
        }
        countedBytes = bytes;
        return true;
    }

    /** Whether the operation now waits; false when a partition has advanced meanwhile. */
    private boolean watchAll(List<PartitionFetched> found) {
        found.forEach(each -> each.records().release());
        watching = true;
        for (int i = 0; i < seen.length; i++) {
            ReplicaReader reader = readers[i];
            if (reader == null || !reader.watch(this, seen[i])) {
                return false;
            }
        }
        return true;
    }

    private void finish() {
        finished = true;
        if (countedBytes > 0) {
            memory.add(MemoryKind.WAITING_REQUESTS, -countedBytes);
        }
        if (releaseReserve != null) {
            releaseReserve.run();
        }
        // A reader that was replaced meanwhile has stopped, and has removed its waiting fetches.
        for (int i = 0; watching && i < readers.length; i++) {
            ReplicaReader reader = readers[i];
            if (reader != null) {
                reader.unwatch(this);
            }
        }
        if (timeout != null) {
            timeout.cancel();
        }
    }
}
