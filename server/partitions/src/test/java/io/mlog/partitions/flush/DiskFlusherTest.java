package io.mlog.partitions.flush;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.file.WholeDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskFlusherTest {
    /** No round counts as long. */
    private static final long PATIENT_MS = 600_000;

    private final CompletableFuture<Throwable> bug = new CompletableFuture<>();
    private final Disk disk = new Disk();
    private DiskFlusher flusher = flusher(PATIENT_MS);

    private DiskFlusher flusher(long longMs) {
        return new DiskFlusher(disk, 2, new FlushMeter(), bug::complete, longMs);
    }

    @AfterEach
    void close() {
        disk.held.release(1_000_000);
        flusher.close();
        assertThat(disk.closed).isTrue();
        assertThat(bug).isNotDone();
    }

    /** Syncs end when they may. */
    private static final class Disk implements WholeDisk {
        final Semaphore begun = new Semaphore(0);
        final Semaphore held = new Semaphore(0);
        volatile boolean holds;
        volatile boolean fails;
        volatile boolean closed;
        volatile long unwritten;

        @Override
        public long unwrittenBytes() {
            return unwritten;
        }

        @Override
        public void sync() throws IOException {
            begun.release();
            if (holds) {
                held.acquireUninterruptibly();
            }
            if (fails) {
                throw new IOException("somebody's write has failed");
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** A log that knows how each record came to be durable. */
    private static final class Log implements FlushTarget {
        final FlushTicket ticket = new FlushTicket();
        final AtomicInteger appended = new AtomicInteger();
        final AtomicInteger durable = new AtomicInteger();
        final AtomicInteger forced = new AtomicInteger();
        final Semaphore held = new Semaphore(0);
        volatile boolean holds;
        volatile boolean shares = true;
        volatile boolean endWaits;
        volatile String endedBy = "";

        @Override
        public long flush() {
            forced.incrementAndGet();
            return now(appended.get());
        }

        @Override
        public @Nullable FlushShare share() {
            int end = appended.get();
            return !shares
                    ? null
                    : new FlushShare() {
                        @Override
                        public boolean needsDisk() {
                            return end > durable.get();
                        }

                        @Override
                        public boolean endWaits() {
                            return endWaits;
                        }

                        @Override
                        public void force() {
                            forced.incrementAndGet();
                            if (holds) {
                                held.acquireUninterruptibly();
                            }
                        }

                        @Override
                        public long end() {
                            return now(end);
                        }
                    };
        }

        private long now(int end) {
            endedBy = Thread.currentThread().getName();
            return (long) end - durable.getAndSet(end);
        }

        @Override
        public FlushTicket ticket() {
            return ticket;
        }
    }

    private List<Log> logs(int count) {
        return IntStream.range(0, count).mapToObj(i -> new Log()).toList();
    }

    private void append(List<Log> logs) {
        for (Log log : logs) {
            log.appended.incrementAndGet();
            flusher.schedule(log);
        }
    }

    /** They wait while another one is flushed, so that one round takes them all. */
    private void appendTogether(List<Log> logs) throws Exception {
        Log first = new Log();
        first.holds = true;
        append(List.of(first));
        eventually(() -> first.forced.get() == 1);
        append(logs);
        first.held.release();
    }

    private static void awaitDurable(List<Log> logs) throws Exception {
        eventually(() -> logs.stream().allMatch(log -> log.durable.get() == log.appended.get()));
    }

    private void appendUntilOneSharesASync(List<Log> logs) throws Exception {
        eventually(() -> {
            logs.forEach(log -> log.forced.set(0));
            append(logs);
            awaitDurable(logs);
            return logs.stream().anyMatch(log -> log.forced.get() == 0);
        });
    }

    @Test
    void allThatWaitShareOneSync() throws Exception {
        List<Log> others = logs(500);
        appendTogether(others);

        awaitDurable(others);

        assertThat(others).allMatch(log -> log.forced.get() == 0);
        assertThat(disk.begun.availablePermits()).isEqualTo(1);
    }

    @Test
    void oneAloneIsForcedByItself() throws Exception {
        List<Log> one = logs(1);
        append(one);

        awaitDurable(one);

        assertThat(one.getFirst().forced).hasValue(1);
        assertThat(disk.begun.availablePermits()).isZero();
    }

    @Test
    void whatOthersWroteWhileOneLogWasFlushedAloneIsNotSyncedWithTheNextRound() throws Exception {
        List<Log> one = logs(1);
        for (int step = 1; step <= 8; step++) {
            disk.unwritten = step * DiskTrials.MOST_MORE_BYTES / 4;
            append(one);
            awaitDurable(one);
        }
        List<Log> many = logs(10);

        appendTogether(many);
        awaitDurable(many);

        assertThat(disk.begun.availablePermits()).isZero();
        assertThat(many).allMatch(log -> log.forced.get() == 1);
    }

    @Test
    void aSyncThatTakesLongIsNotWaitedForAndTheDiskIsTriedAgainLater() throws Exception {
        flusher.close();
        flusher = flusher(20);
        disk.holds = true;
        List<Log> logs = new ArrayList<>(logs(100));
        append(logs);
        disk.begun.acquire();

        awaitDurable(logs);
        List<Log> later = logs(100);
        append(later);
        awaitDurable(later);

        assertThat(later).allMatch(log -> log.forced.get() > 0);
        disk.holds = false;
        disk.held.release(10);
        disk.begun.drainPermits();
        disk.begun.acquire(); // the trial
        appendUntilOneSharesASync(later);
    }

    @Test
    void whenTheDiskHasFailedEachLogFindsOutWhetherItWasItsOwn() throws Exception {
        disk.fails = true;
        List<Log> logs = logs(100);
        append(logs);

        awaitDurable(logs);

        assertThat(logs).allMatch(log -> log.forced.get() > 0);
    }

    @Test
    void whoHasToWaitForTheDiskAgainKeepsNobody() throws Exception {
        List<Log> logs = logs(50);
        logs.forEach(log -> log.endWaits = true);
        appendTogether(logs);

        awaitDurable(logs);

        assertThat(logs).allMatch(log -> log.endedBy.startsWith("mlog-flusher-"));
    }

    @Test
    void whatCannotBeSharedIsFlushedByItself() throws Exception {
        List<Log> logs = logs(10);
        logs.forEach(log -> log.shares = false);
        append(logs);

        awaitDurable(logs);

        assertThat(logs).allMatch(log -> log.forced.get() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filesThatWaitBesideALongSyncAreForcedOnlyWhenItFails(boolean fails) throws Exception {
        List<Log> logs = logs(10);
        logs.forEach(log -> {
            log.holds = true;
            log.appended.incrementAndGet();
            log.ticket.want();
        });
        FlushMeter meter = new FlushMeter();
        try (GroupFlusher files = new GroupFlusher(1, meter, bug::complete)) {
            FlushRound round = FlushRound.begin(List.copyOf(logs), files, files::add, meter);
            round.giveTo(files);
            eventually(() -> logs.getFirst().forced.get() == 1);

            if (!fails) {
                round.synced();
            }
            logs.forEach(log -> log.held.release());
            awaitDurable(logs);

            assertThat(round.wasSyncedFirst()).isEqualTo(!fails);
            assertThat(logs).filteredOn(log -> log.forced.get() > 0).hasSize(fails ? 10 : 1);
        }
    }

    @Test
    void filesThatPileUpGoBackIntoARound() throws Exception {
        disk.unwritten = 2 * DiskTrials.MOST_MORE_BYTES;
        List<Log> slow = logs(2);
        slow.forEach(log -> log.holds = true);
        List<Log> piled = logs(2000);
        try {
            appendTogether(slow);
            eventually(() -> slow.stream().allMatch(log -> log.forced.get() == 1));
            append(piled);

            eventually(() -> piled.getFirst().durable.get() == 1);

            assertThat(piled.getFirst().forced).hasValue(0);
        } finally {
            slow.forEach(log -> log.held.release());
        }
        awaitDurable(piled);
    }

    /** The failed sync may have written their records too, and the system tells a failure once. */
    @Test
    void logsOutsideAFailedRoundAreForcedOnceBeforeASyncCountsForThem() throws Exception {
        disk.fails = true;
        List<Log> failed = logs(2);
        appendTogether(failed);
        awaitDurable(failed);
        disk.fails = false;
        List<Log> others = logs(10);

        append(others);
        awaitDurable(others);

        assertThat(others).allMatch(log -> log.forced.get() == 1);
        appendUntilOneSharesASync(others);
    }
}
