package io.mlog.partitions.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.journal.JournalCheckpointer;
import io.mlog.storage.journal.JournalRound;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournalFlusherTest {
    private final CompletableFuture<Throwable> bug = new CompletableFuture<>();
    private final FlushMeter meter = new FlushMeter();
    private final MemoryFileStore store = new MemoryFileStore(() -> 0);
    private DataDirectory directory;
    private JournalCheckpointer checkpointer;
    private JournalFlusher flusher;
    private int partitions;

    /** A real log that reports how it was flushed. */
    private final class Target implements FlushTarget {
        private final FlushTicket ticket = new FlushTicket();
        private final PartitionLog log;
        private final Semaphore flushed = new Semaphore(0);
        private final Semaphore separateBegun = new Semaphore(0);
        private final AtomicInteger separate = new AtomicInteger();
        private final AtomicInteger offeredRounds = new AtomicInteger();
        private boolean journaled = true;
        private CompletableFuture<Void> mayEnd = CompletableFuture.completedFuture(null);

        Target() throws IOException {
            this.log =
                    directory.createLog(
                            new TopicPartition("t", partitions++),
                            new TopicId(1, 1),
                            LogConfig.DEFAULT,
                            ProducerState.NONE);
        }

        Target produce(int bytes) {
            RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 22);
            builder.reset(Codec.NONE);
            builder.appendValue(0, new byte[bytes], 0, bytes);
            log.append(builder.build(), 0, 0);
            flusher.schedule(this);
            return this;
        }

        void awaitDurable() throws InterruptedException {
            while (log.flushedOffset() < log.logEndOffset()) {
                assertThat(flushed.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
            }
        }

        @Override
        public long flush() {
            separate.incrementAndGet();
            separateBegun.release();
            mayEnd.join();
            log.flush();
            flushed.release();
            return 1;
        }

        @Override
        public boolean usesJournal() {
            return journaled;
        }

        @Override
        public long pendingBytes() {
            return log.pendingBytes();
        }

        @Override
        public @Nullable JournaledFlush addTo(JournalRound round) {
            offeredRounds.incrementAndGet();
            Runnable durable = log.addTo(round, () -> {});
            if (durable == null) {
                return null;
            }
            return new JournaledFlush() {
                @Override
                public long end() {
                    durable.run();
                    return 1;
                }

                @Override
                public void wakeRequests() {
                    flushed.release();
                }
            };
        }

        @Override
        public FlushTicket ticket() {
            return ticket;
        }
    }

    @BeforeEach
    void start() throws IOException {
        directory =
                DataDirectory.open(
                        store, Path.of("/data"), 0, Clock.systemUTC(), new SplittableRandom(1));
        checkpointer =
                new JournalCheckpointer(
                        directory.journal(), 32 << 20, AppendBuffer.Memory.UNLIMITED, () -> {});
        flusher = new JournalFlusher(directory.journal(), 1, meter, bug::complete);
    }

    @AfterEach
    void stop() {
        flusher.close();
        directory.close();
        assertThat(bug).isNotDone();
    }

    /** The first flush finds no journal, and asks for one. */
    private void createJournal() throws Exception {
        Target first = new Target().produce(10);
        first.awaitDurable();
        assertThat(first.separate).hasValue(1);
        checkpointer.step(0);
        assertThat(directory.journal().hasRoom()).isTrue();
    }

    @Test
    void appendsToManyPartitionsBecomeDurableWithoutSeparateFlushes() throws Exception {
        createJournal();
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            targets.add(new Target());
        }

        for (int i = 0; i < 400; i++) {
            targets.get(i % targets.size()).produce(100);
        }

        for (Target target : targets) {
            target.awaitDurable();
            assertThat(target.separate).hasValue(0);
        }
    }

    @Test
    void noJournalIsCreatedForTargetsThatDoNotUseIt() throws Exception {
        Target target = new Target();
        target.journaled = false;

        target.produce(10).awaitDurable();

        assertThat(checkpointer.step(0)).isEqualTo(JournalCheckpointer.IDLE);
        assertThat(directory.journal().isPresent()).isFalse();
    }

    @Test
    void largeAppendsToOnePartitionDoNotWakeTheJournalsThread() throws Exception {
        createJournal();
        Target target = new Target();

        // The first appends can arrive before the thread sleeps.
        for (int appends = 0; target.offeredRounds.get() == appends; appends++) {
            assertThat(appends).isLessThan(50);
            target.produce(64 << 10).awaitDurable();
        }
        int offeredBefore = target.offeredRounds.get();

        for (int i = 0; i < 50; i++) {
            target.produce(64 << 10).awaitDurable();
        }

        assertThat(target.offeredRounds).hasValue(offeredBefore);
        assertThat(target.log.pendingBytes()).isZero();
        int separateBefore = target.separate.get();
        target.produce(10).awaitDurable();
        assertThat(target.separate).hasValue(separateBefore);
    }

    @Test
    void theFsyncOfALargeAppendDoesNotDelayOtherPartitions() throws Exception {
        createJournal();
        Target large = new Target();
        large.mayEnd = new CompletableFuture<>();
        large.produce(1 << 20);
        assertThat(large.separateBegun.tryAcquire(10, TimeUnit.SECONDS)).isTrue();

        new Target().produce(10).awaitDurable();

        large.produce(10);
        assertThat(large.log.flushedOffset()).isZero();
        large.mayEnd.complete(null);
        large.awaitDurable();
    }

    @Test
    void partitionsThatWaitForTheFileThreadsReturnToTheJournalWhenItIsReady() throws Exception {
        Target slow = new Target();
        slow.mayEnd = new CompletableFuture<>();
        slow.produce(10);
        assertThat(slow.separateBegun.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        Target waiting = new Target().produce(10);

        checkpointer.step(0);
        slow.mayEnd.complete(null);

        waiting.awaitDurable();
        assertThat(waiting.separate).hasValue(0);
    }

    @Test
    void thePartitionsOfAFailedRoundAreFsyncedSeparately() throws Exception {
        createJournal();
        store.faults().failForces(file -> file.toString().endsWith(".journal"));

        Target target = new Target().produce(10);

        target.awaitDurable();
        assertThat(target.separate).hasValue(1);
        assertThat(directory.journal().hasRoom()).isFalse();
    }

    @Test
    void closingFlushesWhatIsQueued() throws Exception {
        createJournal();
        Target small = new Target().produce(10);
        Target large = new Target().produce(1 << 20);

        flusher.close();

        assertThat(small.log.flushedOffset()).isEqualTo(1);
        assertThat(large.log.flushedOffset()).isEqualTo(1);
    }
}
