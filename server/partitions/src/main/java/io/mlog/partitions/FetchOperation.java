package io.mlog.partitions;

import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.FetchMarks;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.records.WatchedPartition;
import io.mlog.services.runtime.Timer;
import io.mlog.services.runtime.WakeUps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fetch of several partitions, like Kafka's DelayedFetch. It reads the partitions and, if they
 * have too few bytes, waits until any of them advances. A partition without records is read again
 * only after it was marked as changed. Guarded by its own monitor, which is held while it calls
 * partitions; partitions never call it under their locks. The response is delivered outside the
 * monitor.
 */
final class FetchOperation implements WaitingFetch {
    private static final Logger LOG = LoggerFactory.getLogger(FetchOperation.class);

    /**
     * The maximum number of partitions with unread records for which {@link #mayReadOnLoop} queries
     * the log.
     */
    private static final int MAX_CACHE_CHECKS = 64;

    /**
     * A fetch of more unverified bytes goes to a scan thread at once. The hand-off then costs
     * little compared with the verification.
     */
    private static final int MAX_VERIFIED_ON_LOOP_BYTES = 256 << 10;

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

    /**
     * The memory reserve for other users is the share divided by this number, and is additional to
     * the share.
     */
    private static final int RESERVE_DIVISOR = 4;

    private final HostedPartitions partitions;
    private final MemoryBudget memory;
    private final UserParts reserve;
    private final Timer timer;
    private final Executor scans;
    private final FetchCommand command;
    private final Consumer<List<PartitionFetched>> responseCallback;

    private final List<FetchedPart> parts;

    /** Null while a fetch without a session has not had to wait. */
    private FetchMarks.@Nullable Visit visit;

    private Timer.@Nullable Cancellable timeout;
    private Phase phase = Phase.WAITING;

    /** The phase in which all pending downloads were last checked. */
    private Phase downloadsChecked = Phase.WAITING;

    /** The number of parts, from the first, whose aborted transactions were found or loaded. */
    private int prepared;

    private boolean finished;
    private long countedBytes;
    private @Nullable Runnable releaseReserve;

    private enum Phase {
        WAITING,
        /** The client's wait is over, and only downloads are awaited. */
        DOWNLOADING,
        OVER
    }

    private enum Next {
        WAIT,
        LOAD,
        RESPOND
    }

    /** A fetch that runs on {@code scans} when it may have to wait for the disk. */
    FetchOperation(
            HostedPartitions partitions,
            MemoryBudget memory,
            UserParts reserve,
            Timer timer,
            Executor scans,
            FetchCommand command,
            Consumer<List<PartitionFetched>> responseCallback) {
        this.partitions = partitions;
        this.memory = memory;
        this.reserve = reserve;
        this.timer = timer;
        this.scans = scans;
        this.command = command;
        this.responseCallback = responseCallback;
        this.visit = command.visit();
        this.parts = new ArrayList<>(command.partitions().size());
        for (PartitionFetch wanted : command.partitions()) {
            parts.add(new FetchedPart(wanted, command, partitions));
        }
    }

    void start() {
        phase = command.maxWaitMs() <= 0 ? Phase.DOWNLOADING : Phase.WAITING;
        if (mayReadOnLoop()) {
            attempt(phase, false);
        } else {
            loadInBackground();
        }
    }

    /**
     * Whether each partition's records are warm, or so few that a read under a budget is worth an
     * attempt. Does not block. Returns false for a very large fetch, because the check itself would
     * be slow. A partition that is read from its recent tail needs no system call for the check, so
     * it does not count toward that limit.
     */
    private boolean mayReadOnLoop() {
        long nowMs = timer.nowMs();
        LoopBudget budget = new LoopBudget();
        int checks = 0;
        long coldBytes = 0;
        for (FetchedPart part : parts) {
            if (part.isBehind()) {
                checks += part.isInRecentTail(nowMs) ? 0 : 1;
                if (checks <= MAX_CACHE_CHECKS && !part.areRecordsAtHand()) {
                    coldBytes += part.estimateBytes();
                    part.readWithin(budget);
                }
                if (checks > MAX_CACHE_CHECKS || coldBytes > MAX_VERIFIED_ON_LOOP_BYTES) {
                    return false;
                }
            }
        }
        return true;
    }

    private void loadInBackground() {
        scans.execute(() -> {
            List<FetchedPart> unprepared;
            synchronized (this) {
                unprepared = List.copyOf(parts.subList(prepared, parts.size()));
            }
            unprepared.forEach(FetchedPart::loadTransactions);
            attempt(Phase.WAITING, true);
        });
    }

    @Override
    public synchronized void cancel() {
        if (!finished) {
            finish();
        }
    }

    /** With {@code mayBlock}, the found records are loaded into memory before the response. */
    private void attempt(Phase reached, boolean mayBlock) {
        switch (advance(reached, mayBlock)) {
            case WAIT -> {}
            case LOAD -> loadInBackground();
            case RESPOND -> {
                List<PartitionFetched> found = new ArrayList<>(parts.size());
                for (FetchedPart part : parts) {
                    found.add(part.result());
                }
                if (mayBlock) {
                    parts.forEach(FetchOperation::load);
                }
                responseCallback.accept(found);
            }
        }
    }

    private synchronized Next advance(Phase reached, boolean mayBlock) {
        if (reached.compareTo(phase) > 0) {
            phase = reached;
            timeout = null;
            parts.forEach(FetchedPart::repeatDownload);
        }
        while (!finished) {
            boolean mayWait = visit == null || visit.takeChanges(this::changed);
            // Load the aborted transactions even at the log end, because the thread that wakes this
            // fetch must not wait for the disk.
            for (; prepared < parts.size(); prepared++) {
                if (!mayBlock && parts.get(prepared).lacksTransactions()) {
                    return Next.LOAD;
                }
            }
            if (!read(mayBlock)) {
                return Next.LOAD;
            }
            boolean satisfied = isSatisfied();
            if (!satisfied
                    && downloadsChecked != phase
                    && command.visit() != null
                    && !hasRecords()) {
                downloadsChecked = phase;
                command.visit().markDownloads();
                parts.forEach(FetchedPart::release);
            } else if (satisfied || isOver() || !mayWait || !hasMemoryToWait()) {
                settle();
                finish();
                return Next.RESPOND;
            } else if (await()) {
                scheduleTimeout();
                break;
            }
        }
        return Next.WAIT;
    }

    private void changed(PartitionFetch wanted, int index) {
        if (index == parts.size()) {
            parts.add(new FetchedPart(wanted, command, partitions));
        } else {
            parts.get(index).changed();
        }
    }

    /** Returns false, and keeps no records, if the read must be repeated on a scan thread. */
    private boolean read(boolean mayBlock) {
        int remainingBytes = command.maxBytes();
        boolean first = true;
        for (int i = 0; i < parts.size(); i++) {
            FetchedPart part = parts.get(i);
            if (!part.isSettled()) {
                try {
                    part.read(remainingBytes, first, mayBlock);
                } catch (HandOffException _) {
                    parts.subList(0, i).forEach(FetchedPart::release);
                    return false;
                }
                first = first && part.recordBytes() == 0;
                remainingBytes = Math.max(0, remainingBytes - part.result().records().sizeBytes());
            }
        }
        return true;
    }

    private boolean isSatisfied() {
        long bytes = 0;
        for (FetchedPart part : parts) {
            if (part.endsWait()) {
                return true;
            }
            bytes += part.recordBytes();
        }
        return bytes >= Math.max(1, command.minBytes());
    }

    private boolean isOver() {
        return switch (phase) {
            case WAITING -> false;
            case DOWNLOADING ->
                    command.maxWaitMs() == FetchCommand.NO_WAIT
                            || hasRecords()
                            || parts.stream().noneMatch(FetchedPart::isDownloading);
            case OVER -> true;
        };
    }

    private boolean hasRecords() {
        return parts.stream().anyMatch(part -> part.result().records().sizeBytes() > 0);
    }

    private void scheduleTimeout() {
        if (timeout == null) {
            timeout =
                    phase == Phase.WAITING
                            ? timer.after(
                                    command.maxWaitMs(), () -> attempt(Phase.DOWNLOADING, false))
                            : timer.after(DOWNLOAD_WAIT_MS, () -> attempt(Phase.OVER, false));
        }
    }

    /**
     * Loads the part's records into memory. Skips recent records, for which checking the page cache
     * would cost four system calls.
     */
    private static void load(FetchedPart part) {
        PartitionFetched found = part.result();
        if (found.records().sizeBytes() == 0 || part.areRecordsAtHand()) {
            return;
        }
        try {
            found.records().load();
        } catch (IOException e) {
            // The thread that reads or sends the slice gets the same error and can report it to the
            // client.
            LOG.warn("records of {} cannot be loaded", found.partition(), e);
        }
    }

    /**
     * An incremental fetch request of a few bytes can watch thousands of partitions, so the size of
     * a request does not bound its memory.
     */
    private boolean hasMemoryToWait() {
        int size = visit == null ? parts.size() : visit.maxSize();
        if (size <= UNCOUNTED_PARTITIONS || countedBytes > 0) {
            return true;
        }
        long bytes = (long) WAITING_PARTITION_BYTES * size;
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

    /** Whether the operation now waits; false when a partition has changed meanwhile. */
    private boolean await() {
        if (visit == null) {
            FetchMarks marks = new FetchMarks();
            List<WatchedPartition> watched = new ArrayList<>(parts.size());
            for (FetchedPart part : parts) {
                watched.add(part.watcher(marks));
            }
            visit = marks.begin(watched, watched.size());
        }
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).release();
            parts.get(i).watch(visit.partition(i));
        }
        return visit.await(() -> WakeUps.fetch(() -> attempt(Phase.WAITING, false)));
    }

    /**
     * Finalizes the results, and records in the session which partitions its next fetch can skip.
     */
    private void settle() {
        if (phase == Phase.OVER) {
            parts.forEach(FetchedPart::failDownload);
        }
        FetchMarks.Visit session = command.visit();
        for (int i = 0; session != null && i < parts.size(); i++) {
            FetchedPart part = parts.get(i);
            if (part.isSettled()) {
                part.watch(session.partition(i));
                session.settle(i, part.isDownloading());
            }
        }
    }

    private void finish() {
        finished = true;
        if (countedBytes > 0) {
            memory.add(MemoryKind.WAITING_REQUESTS, -countedBytes);
        }
        if (releaseReserve != null) {
            releaseReserve.run();
        }
        if (visit != null && command.visit() == null) {
            for (int i = 0; i < parts.size(); i++) {
                visit.partition(i).unwatch();
            }
        }
        if (timeout != null) {
            timeout.cancel();
        }
    }
}
