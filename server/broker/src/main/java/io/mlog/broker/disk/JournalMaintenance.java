package io.mlog.broker.disk;

import io.mlog.features.FeatureContext;
import io.mlog.model.MlogException;
import io.mlog.services.Feature;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalCheckpointer;
import io.mlog.storage.journal.JournaledLog;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the journal's checkpoints on their own thread, and reports the journal's metrics. It also
 * runs with {@code flush-method=files}, because a crashed process may have left a journal.
 */
public final class JournalMaintenance implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(JournalMaintenance.class);

    /** A file system commits concurrent fsyncs together, which shortens a stop with many logs. */
    private static final int CLOSING_THREADS = 16;

    private final Workers workers;
    private final Journal journal;
    private final JournalCheckpointer checkpointer;
    private final Semaphore work = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    private record BorrowedMemory(MemoryBudget budget) implements AppendBuffer.Memory {
        @Override
        public boolean take(int bytes) {
            return budget.tryAdd(MemoryKind.APPEND_BUFFER, bytes);
        }

        @Override
        public void release(int bytes) {
            budget.add(MemoryKind.APPEND_BUFFER, -bytes);
        }

        @Override
        public boolean isShort() {
            return budget.exceedsLimit(MemoryKind.APPEND_BUFFER);
        }
    }

    public JournalMaintenance(FeatureContext broker) {
        this.journal = broker.directory().journal();
        this.checkpointer =
                new JournalCheckpointer(
                        journal,
                        broker.config().storage().journalBytes(),
                        new BorrowedMemory(broker.memory()),
                        work::release);
        broker.memory().onShortage(MemoryKind.APPEND_BUFFER, work::release);
        this.workers = broker.workers();
        this.thread =
                workers.start(
                        "mlog-journal-checkpoints",
                        () -> {
                            try {
                                run();
                            } catch (InterruptedException unexpected) {
                                broker.fatal().accept(unexpected);
                            }
                        });
    }

    private void run() throws InterruptedException {
        while (!closed) {
            long waitMs = checkpointer.step(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            if (work.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
                work.drainPermits();
            }
        }
    }

    @Override
    public void collect(Samples samples) {
        samples.gauge(
                "mlog_journal_size_bytes",
                "Size of the journal's files; 0 while no journal is in use.",
                (double) journal.sizeBytes());
        samples.gauge(
                "mlog_journal_buffered_partitions",
                "Partitions whose latest appends are not written to their segments yet.",
                journal.bufferedLogs());
        samples.counter(
                "mlog_journal_written_bytes_total",
                "Bytes written to the journal, including padding.",
                (double) journal.writtenBytes());
        samples.counter(
                "mlog_journal_checkpoints_total",
                "Journal checkpoints, each of which fsyncs the segments and frees journal space.",
                (double) checkpointer.checkpoints());
    }

    /** Ends the thread, and flushes most of the segments that the clean stop has to flush. */
    @Override
    public void close() {
        closed = true;
        work.release();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        List<JournaledLog> unflushed = checkpointer.stop();
        if (unflushed.size() > CLOSING_THREADS) {
            try (ExecutorService threads =
                    workers.limitedByCallers("mlog-closing-", CLOSING_THREADS, OnFailure.LOG)) {
                unflushed.forEach(log -> threads.execute(() -> flush(log)));
            }
        }
    }

    private static void flush(JournaledLog log) {
        try {
            log.flushSegments();
        } catch (MlogException e) {
            LOG.debug("{}", e.reason()); // Closing the log fails in the same way, and reports it.
        }
    }
}
