package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Creating many logs together, and checkpointing only some of them. */
class ManyLogsTest {
    private static final TopicId ID = new TopicId(1, 1);

    private static List<NewLog> create(Disk disk, int count) {
        List<NewLog> logs =
                IntStream.range(0, count)
                        .mapToObj(index -> new PartitionName(new TopicPartition("wide", index), ID))
                        .map(name -> new NewLog(name, Disk.SMALL, ProducerState.NONE))
                        .toList();
        disk.directory.createLogs(logs, Runnable::run);
        return logs;
    }

    @Test
    void threeFsyncsMakeEachNewLogDurable() throws IOException {
        try (Disk disk = Disk.small()) {
            List<Path> forced = new ArrayList<>();
            disk.faults().failForces(file -> !forced.add(file));

            create(disk, 20);

            assertThat(forced).hasSize(3 * 20 + 1);
            disk.stop(Crash.POWER);
            assertThat(disk.directory.found())
                    .hasSize(21)
                    .allMatch(
                            each -> disk.store.exists(new SegmentFiles(each.directory(), 0).log()));
        }
    }

    @Test
    void aLogThatFailsDoesNotAffectTheOthersNorDoesOneThatExists() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.faults().failForces(Disk.ROOT.resolve("wide-1")::equals);
            assertThat(create(disk, 3))
                    .map(log -> log.failure == null)
                    .containsExactly(true, false, true);

            disk.faults().failForces(file -> false);

            assertThat(create(disk, 3))
                    .map(log -> log.failure == null)
                    .containsExactly(false, true, false);
            assertThat(disk.directory.found()).hasSize(4);
        }
    }

    @Test
    void noLogIsUsedUnlessTheDataDirectoryWasFsynced() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.faults().failForces(Disk.ROOT::equals);

            for (NewLog each : create(disk, 3)) {
                assertThatThrownBy(each::log).isInstanceOf(IOException.class);
            }

            assertThat(disk.directory.found()).hasSize(1);
        }
    }

    @Test
    void aCheckpointOfSomeLogsKeepsTheOthersAndOmitsDeletedOnes() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(3);
            disk.log.flush();
            disk.checkpoint();
            List<PartitionLog> logs = new ArrayList<>();
            for (NewLog each : create(disk, 3)) {
                each.log().append(Batches.batch(1, "a"), 0, 1);
                logs.add(each.log());
            }
            logs.get(0).flush();
            disk.directory.deleteLog(logs.get(2));

            disk.directory.writeCheckpointsOf(
                    Map.of(logs.get(0), 0L, logs.get(1), 9L, logs.get(2), 1L));
            disk.crash(Crash.POWER);

            assertThat(disk.directory.highWatermark(disk.log)).isEqualTo(3);
            assertThat(logs)
                    .map(log -> disk.directory.guaranteedOffset(log.topicPartition(), ID))
                    .containsExactly(1L, 1L, 0L);
        }
    }
}
