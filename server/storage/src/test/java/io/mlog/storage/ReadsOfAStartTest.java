package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.SegmentFiles;
import io.mlog.storage.segment.SegmentIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a start reads for each log, which it may do ten thousand times. */
class ReadsOfAStartTest {
    private static final Path NAME = Disk.LOG_DIR.resolve(PartitionDirectories.METADATA);

    /** The names of the files that are read from now on, once for each read. */
    private static List<String> reads(Disk disk) {
        List<String> reads = new ArrayList<>();
        disk.faults()
                .failReads(file -> {
                    reads.add(String.valueOf(file.getFileName()).replace("0", ""));
                    return false;
                });
        return reads;
    }

    @Test
    void eachSmallFileIsReadOnceAndTheLogForItsEndAndItsProducers() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(5);
            disk.log.flush();
            disk.checkpoint();
            disk.stop(Crash.PROCESS);
            List<String> reads = reads(disk);

            assertThat(disk.openFound()).isInstanceOf(OpenedLog.Ready.class);

            assertThat(reads)
                    .containsExactlyInAnyOrder(
                            "partition.metadata",
                            "leader-epochs",
                            ".idx",
                            ".timeidx",
                            ".log",
                            ".log");
        }
    }

    @Test
    void anIndexIsLoadedWholeWhetherItIsCopiedOrMapped() throws IOException {
        try (Disk disk = Disk.with(new LogConfig(1 << 20, 1_000_000, 1, 1 << 20))) {
            disk.appendMany(1);
            for (int entries = 1; entries < 70; entries++) {
                disk.appendMany(1);
                disk.log.flush();
                disk.checkpoint();
                disk.crash(Crash.PROCESS);

                SegmentIndex index =
                        SegmentIndex.load(disk.store, new SegmentFiles(Disk.LOG_DIR, 0), false);
                assertThat(Objects.requireNonNull(index).count()).isEqualTo(entries);
            }
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 70));
        }
    }

    @Test
    void whatWasReadAheadServesOneLookOnly() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.stop(Crash.PROCESS);
            disk.directory.readAhead(Runnable::run);
            List<String> reads = reads(disk);

            List<FoundPartition> found = disk.directory.found();
            assertThat(reads).isEmpty();

            assertThat(disk.directory.found()).hasSize(1).isEqualTo(found);
            assertThat(reads).containsExactly("partition.metadata");
        }
    }

    @Test
    void readingAheadMendsNothingSinceTheStartMayStillBeRefused() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.checkpoint();
            disk.store.delete(NAME);
            disk.stop(Crash.PROCESS);

            disk.directory.readAhead(Runnable::run);
            assertThat(disk.store.exists(NAME)).isFalse();

            assertThat(disk.directory.found()).hasSize(1);
            assertThat(disk.store.exists(NAME)).isTrue();
        }
    }

    @Test
    void manyPartitionsAreFewTasksAndKeepTheirOrder() {
        for (int count : new int[] {0, 1, 511, 512, 513, 10_001}) {
            List<Integer> items = IntStream.range(0, count).boxed().toList();
            AtomicInteger tasks = new AtomicInteger();
            Executor counting =
                    task -> {
                        tasks.incrementAndGet();
                        task.run();
                    };

            assertThat(InParallel.map(items, item -> item, counting)).isEqualTo(items);
            assertThat(tasks).hasValueLessThanOrEqualTo(InParallel.MOST_TASKS);
        }
    }

    @Test
    void namesAreEqualOnlyInAllTheirParts() {
        assertThat(name("a", 1, 2, 3))
                .isEqualTo(name("a", 1, 2, 3))
                .hasSameHashCodeAs(name("a", 1, 2, 3))
                .isNotIn(
                        name("b", 1, 2, 3),
                        name("a", 0, 2, 3),
                        name("a", 1, 0, 3),
                        name("a", 1, 2, 0));
    }

    private static PartitionName name(String topic, int partition, long high, long low) {
        return new PartitionName(new TopicPartition(topic, partition), new TopicId(high, low));
    }
}
