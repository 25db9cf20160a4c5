package io.mlog.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.tiering.TierPolicy;
import io.mlog.partitions.Partition;
import io.mlog.partitions.RemoteTier.Range;
import io.mlog.partitions.RemoteTier.Read;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** More partitions are read than downloads can run. A reader repeats its read only when woken. */
class ManyRemotePartitionsTest {
    private static final int PARTITIONS = 400;
    private static final int MOST_DOWNLOADS = 64;

    private final TieredPartition log =
            new TieredPartition(Map.of(), 1L << 40, TierPolicy.OBJECT_BYTES, PARTITIONS);
    private final List<Reader> readers =
            log.others.stream().map(each -> new Reader(each, 0)).toList();
    private int reads;
    private boolean readersLeft;

    private final class Reader implements Runnable {
        private final Range range;
        private boolean served;

        Reader(Partition partition, long offset) {
            range = new Range(partition.tiered().id(), offset, offset + 1, 1 << 20, true);
        }

        @Override
        public void run() {
            if (readersLeft) {
                return;
            }
            reads++;
            if (log.tiering.read(range, this) instanceof Read.Ready ready) {
                ready.records().release();
                served = true;
            }
        }
    }

    ManyRemotePartitionsTest() throws IOException {
        log.others.forEach(each -> log.produce(each, 1000));
        IntStream.range(0, 10).forEach(_ -> log.produce(10));
        log.pass(4 * TieredPartition.UPLOAD_MS);
        assertThat(log.others).allMatch(each -> each.tiered().remote().end() == 1);
        log.gets.clear();
    }

    @Test
    void eachPartitionIsReadOnceBeforeItsDownloadAndOnceAfterIt() {
        readers.forEach(Reader::run);
        log.pass(900);

        assertThat(readers).allMatch(each -> each.served);
        assertThat(reads).isEqualTo(2 * PARTITIONS);
    }

    @Test
    void downloadsFollowEachOtherWithoutAPause() {
        readers.forEach(Reader::run);
        log.settle();

        assertThat(readers).allMatch(each -> each.served);
    }

    @Test
    void aFullCacheWakesNoReaderBeforeItHasRoom() {
        log.freeBytes = 10_000;
        var pinned =
                log.others.stream()
                        .limit(9)
                        .map(each -> {
                            Reader first = new Reader(each, 0);
                            first.run();
                            log.settle();
                            return (Read.Ready) log.tiering.read(first.range, first);
                        })
                        .toList();
        reads = 0;

        readers.forEach(Reader::run);
        log.pass(900);
        assertThat(readers).filteredOn(each -> each.served).hasSameSizeAs(pinned);
        assertThat(reads).isEqualTo(PARTITIONS);

        log.pass(3000);
        pinned.forEach(each -> each.records().release());
        log.pass(100);
        assertThat(readers).allMatch(each -> each.served);
    }

    @Test
    void aStalledStoreWakesNoReaderAndAllAreServedAfterIt() {
        List<Reader> ofOnePartition =
                IntStream.range(0, 10)
                        .mapToObj(offset -> new Reader(log.partition, offset))
                        .toList();
        log.holdsDownloads = true;
        readers.forEach(Reader::run);
        ofOnePartition.forEach(Reader::run);
        reads = 0;
        log.pass(3000);
        assertThat(reads).isZero();

        log.holdsDownloads = false;
        log.settle();

        assertThat(readers).allMatch(each -> each.served);
        assertThat(ofOnePartition).allMatch(each -> each.served);
    }

    @Test
    void theQueuedDownloadsOfReadersThatHaveLeftAreDropped() {
        log.holdsDownloads = true;
        readers.forEach(Reader::run);
        readersLeft = true;
        log.pass(1000);
        log.gets.clear();

        log.holdsDownloads = false;
        log.settle();

        assertThat(log.gets.stream().filter(key -> key.endsWith(".data")).distinct())
                .hasSize(MOST_DOWNLOADS);
    }

    @Test
    void aFailingStoreGetsALimitedRateOfRequestsAndAllAreServedAfterIt() {
        log.storeIsDown = true;
        readers.forEach(Reader::run);
        log.settle();
        assertThat(log.gets).hasSize(MOST_DOWNLOADS);

        log.pass(2500);
        log.storeIsDown = false;
        log.pass(1500);

        assertThat(readers).allMatch(each -> each.served);
    }
}
