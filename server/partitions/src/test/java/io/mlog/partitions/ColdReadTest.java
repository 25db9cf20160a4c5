package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.Acks;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.WaitingFetch;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads that would wait for the disk leave the thread that asks; others do not. */
class ColdReadTest {
    private static final Path ROOT = Path.of("/data");
    private static final Path OLDEST = ROOT.resolve("orders-0/00000000000000000000.log");

    private final MemoryFileStore disk = new MemoryFileStore(() -> 1000);
    private PartitionFixture broker;

    /** Every batch gets a segment of its own, so that the first one is sealed. */
    @BeforeEach
    void startWithASealedSegment() throws IOException {
        LogConfig tiny = new LogConfig(1, 1_000_000, 100, 100_000);
        broker = new PartitionFixture(ROOT, Durability.OS, disk, tiny);
        broker.holdsReads = true;
        broker.produce(Acks.LEADER, FIRST, "old");
        broker.produce(Acks.LEADER, FIRST, "new");
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void whatIsInMemoryIsReadByTheCaller() {
        broker.fetch(0, 1, FIRST, 0);
        broker.fetch(0, 1, FIRST, 1);

        assertThat(broker.elsewhere).isEmpty();
        assertThat(broker.fetched).hasSize(2);
    }

    @Test
    void manyPartitionsAreReadByTheCallerOnlyIfTheirRecordsAreRecent() {
        var tail = PartitionFetch.ofConsumer(FIRST, 1, 1000, PartitionFetch.NO_EPOCH);
        var wide = FetchCommand.ofConsumer(0, 1, 1 << 20, Collections.nCopies(200, tail));
        broker.records.fetch(wide, broker.fetched::add);
        assertThat(broker.elsewhere).isEmpty();

        broker.timer.pass(60_000);
        broker.records.fetch(wide, broker.fetched::add);
        assertThat(broker.elsewhere).hasSize(1);
    }

    @Test
    void whatIsOnDiskOnlyIsReadElsewhereAndInMemoryWhenItIsAnswered() throws IOException {
        disk.evict(OLDEST);

        broker.fetch(0, 1, FIRST, 0);
        assertThat(broker.fetched).isEmpty();
        broker.elsewhere.removeFirst().run();

        PartitionFetched found = broker.fetched.getFirst().getFirst();
        assertThat(found.records().sizeBytes()).isPositive();
        assertThat(broker.partition(FIRST).log().canReadWithoutBlocking(0, 1)).isTrue();
        broker.fetch(0, 1, FIRST, 0);
        assertThat(broker.elsewhere).isEmpty();
        assertThat(broker.fetched).hasSize(2);
    }

    @Test
    void theNewestRecordsAreReadByTheCallerWhateverTheOldestNeed() throws IOException {
        disk.evict(OLDEST);

        broker.fetch(0, 1, FIRST, 1);

        assertThat(broker.elsewhere).isEmpty();
        assertThat(broker.fetched).hasSize(1);
    }

    @Test
    void aColdPartitionDoesNotMakeTheFetchLoadTheNewRecordsOfOthers() throws IOException {
        Path newest = ROOT.resolve("orders-1/00000000000000000000.log");
        broker.partition(SECOND).log().updateConfig(LogConfig.DEFAULT);
        broker.produce(Acks.LEADER, SECOND, "read");
        broker.fetch(0, 1, SECOND, 0);
        broker.produce(Acks.LEADER, SECOND, "new");
        disk.evict(OLDEST);
        disk.evict(newest);
        List<PartitionFetch> both =
                List.of(
                        PartitionFetch.ofConsumer(FIRST, 0, 1000, PartitionFetch.NO_EPOCH),
                        PartitionFetch.ofConsumer(SECOND, 1, 1000, PartitionFetch.NO_EPOCH));

        broker.records.fetch(FetchCommand.ofConsumer(0, 1, 1 << 20, both), broker.fetched::add);
        broker.elsewhere.removeFirst().run();

        assertThat(broker.fetched.getLast()).allMatch(each -> each.records().sizeBytes() > 0);
        assertThat(isInMemory(OLDEST)).isTrue();
        assertThat(isInMemory(newest)).isFalse();
    }

    private boolean isInMemory(Path path) throws IOException {
        try (StoreFile file = disk.open(path, FileStore.Open.READ)) {
            return file.isInMemory(0, 1);
        }
    }

    @Test
    void aReadThatIsGivenUpBeforeItsTurnReadsNothing() throws IOException {
        disk.evict(OLDEST);
        WaitingFetch waiting = broker.fetch(1000, 1, FIRST, 0);

        waiting.cancel();
        broker.elsewhere.removeFirst().run();

        assertThat(broker.fetched).isEmpty();
        assertThat(broker.partition(FIRST).log().canReadWithoutBlocking(0, 1)).isFalse();
    }
}
