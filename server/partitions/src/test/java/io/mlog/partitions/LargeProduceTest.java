package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.PartitionView;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.flush.Flusher;
import io.mlog.partitions.flush.JournalFlusher;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.journal.JournalCheckpointer;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work for one produce request with a small batch for each of many partitions. */
class LargeProduceTest {
    private static final int PARTITIONS = 200;
    private static final TopicId TOPIC = new TopicId(1, 2);

    private final CompletableFuture<Throwable> bug = new CompletableFuture<>();
    private final ManualTimer timer = new ManualTimer();
    private final FlushMeter meter = new FlushMeter();
    private final HostedPartitions hosted = new HostedPartitions();
    private final LocalRecords records =
            new LocalRecords(hosted, timer, Runnable::run, timer, MemoryBudget.ofWholeHeap());
    private final AtomicInteger flusherCalls = new AtomicInteger();
    private DataDirectory directory;
    private JournalFlusher flusher;
    private int sequence;

    private final class CountingFlusher implements Flusher {
        @Override
        public void schedule(FlushTarget target) {
            flusherCalls.incrementAndGet();
            flusher.schedule(target);
        }

        @Override
        public void scheduleAll(List<FlushTarget> targets) {
            flusherCalls.incrementAndGet();
            flusher.scheduleAll(targets);
        }
    }

    @BeforeEach
    void start() throws IOException {
        directory =
                DataDirectory.open(
                        new MemoryFileStore(() -> 0),
                        Path.of("/data"),
                        0,
                        Clock.systemUTC(),
                        new SplittableRandom(1));
        JournalCheckpointer checkpointer =
                new JournalCheckpointer(
                        directory.journal(), 32 << 20, AppendBuffer.Memory.UNLIMITED, () -> {});
        flusher = new JournalFlusher(directory.journal(), 1, meter, bug::complete);
        PartitionContext context =
                new PartitionContext(
                        new IsrMember(1, 10),
                        new CountingFlusher(),
                        timer,
                        timer,
                        new IsrLimits(100, 3000),
                        (proposed, topicId, proposal) -> {},
                        followed -> {},
                        (question, epoch) -> new CompletableFuture<>());
        for (int i = 0; i < PARTITIONS; i++) {
            host(new TopicPartition("orders", i), context);
        }
        produce(request()); // The first flushes find no journal, and request one.
        checkpointer.step(0);
        assertThat(directory.journal().hasRoom()).isTrue();
    }

    private void host(TopicPartition name, PartitionContext context) throws IOException {
        ProducerStates producers = new ProducerStates(100, 86_400_000);
        Partition partition =
                new Partition(
                        name,
                        TOPIC,
                        directory.createLog(
                                name,
                                TOPIC,
                                LogConfig.DEFAULT,
                                new ReplayedProducers(producers, timer)),
                        producers,
                        new PartitionSettings(TestSettings.of(Durability.GROUP)),
                        0,
                        context);
        partition.apply(new PartitionView(1, 3, 0, List.of(1), List.of(1), 1, Map.of(1, 10L)));
        hosted.add(partition);
    }

    @AfterEach
    void stop() {
        flusher.close();
        directory.close();
        assertThat(bug).isNotDone();
    }

    private ProduceCommand request() {
        List<ProduceCommand.PartitionBatches> parts = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            parts.add(
                    new ProduceCommand.PartitionBatches(
                            new TopicPartition("orders", i), batch(7, 0, sequence, "value"), 1));
        }
        sequence++;
        return new ProduceCommand(Acks.ALL, 5000, parts);
    }

    private List<PartitionProduced> produce(ProduceCommand request) {
        CompletableFuture<List<PartitionProduced>> response = new CompletableFuture<>();
        records.produce(request, response::complete);
        return response.join();
    }

    @Test
    void aRequestWakesTheFlusherOnceAndTakesOneJournalRound() {
        flusher.close(); // Waits until the earlier flushes have ended.
        FlushMeter rounds = new FlushMeter();
        flusher = new JournalFlusher(directory.journal(), 1, rounds, bug::complete);
        flusherCalls.set(0);

        List<PartitionProduced> response = produce(request());
        flusher.close();

        assertThat(response).hasSize(PARTITIONS).allMatch(each -> each.baseOffset() == 1);
        assertThat(flusherCalls).hasValue(1);
        assertThat(rounds.flushes()).isEqualTo(1);
        assertThat(rounds.flushedRecords()).isEqualTo(PARTITIONS);
    }

    @Test
    void aBatchAllocatesLittleOnTheThreadOfItsRequest() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 8; i++) { // Some requests also grow a buffer.
            ProduceCommand request = request();
            long before = threads.getCurrentThreadAllocatedBytes();
            List<PartitionProduced> response = produce(request);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertThat(response).allMatch(each -> each.baseOffset() == sequence - 1);
        }

        assertThat(least / PARTITIONS).isLessThan(1400);
    }
}
