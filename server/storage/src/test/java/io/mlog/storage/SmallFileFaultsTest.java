package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No single small file of a data directory decides that intact records are lost. */
final class SmallFileFaultsTest {
    private static final TopicId NEW_ID = new TopicId(1, 2);
    private static final Path STATE = JournaledDisk.JOURNAL.resolve("state");
    private static final Path LIST = Disk.ROOT.resolve(DeferredLogs.FILE);

    enum Stop {
        POWER,
        KILL,
        CLEAN
    }

    private enum Fault {
        FLIPPED_BIT,
        EMPTY,
        MISSING
    }

    private Disk disk = Disk.small();
    private JournaledDisk journaled = new JournaledDisk(disk, 8L * Journal.MIN_BYTES);

    SmallFileFaultsTest() throws IOException {}

    @ParameterizedTest
    @CsvSource({"POWER,false", "POWER,true", "KILL,false", "KILL,true", "CLEAN,true"})
    void everyRecordSurvivesEveryFaultOfEverySmallFile(Stop stop, boolean checkpointed)
            throws IOException {
        Map<String, List<String>> expected = fillAndStop(stop, checkpointed);
        List<Path> files = smallFiles(Disk.ROOT);
        assertThat(files).contains(LIST, Disk.LOG_DIR.resolve(PartitionName.FILE));
        List<String> failures = new ArrayList<>();

        for (Path file : files) {
            for (Fault fault : Fault.values()) {
                fillAndStop(stop, checkpointed);
                apply(fault, file);
                // The second start shows that the first has made its result durable.
                if (!restart(Crash.PROCESS).equals(expected)
                        || disk.directory.hadCorruptJournal()
                        || !restart(Crash.POWER).equals(expected)) {
                    failures.add(file + " " + fault);
                }
            }
        }

        assertThat(failures).isEmpty();
    }

    @Test
    void verifyReportsAStateFileThatItsCopyReplaces() throws IOException {
        fillAndStop(Stop.POWER, true);
        apply(Fault.FLIPPED_BIT, STATE);

        assertThat(Heard.checking(disk).findings)
                .singleElement()
                .satisfies(found -> assertThat(found.file()).isEqualTo(STATE.toString()));
    }

    @Test
    void aStartUpdatesAnOutdatedCopyOfTheState() throws IOException {
        Path copy = STATE.resolveSibling("state.copy");
        journaled.produce(6);
        disk.store.rename(copy, Disk.ROOT.resolve("old"));
        disk.log.truncateTo(2);
        disk.store.rename(Disk.ROOT.resolve("old"), copy);
        restart(Crash.PROCESS);

        apply(Fault.MISSING, STATE);

        assertThat(restart(Crash.POWER)).containsEntry("orders-0", Disk.expected(0, 2));
    }

    @Test
    void aCopyOfAnotherJournalsStateIsNotUsed() throws IOException {
        Path copy = STATE.resolveSibling("state.copy");
        disk.store.rename(copy, Disk.ROOT.resolve("old"));
        disk.stopCleanlyAndReopen();
        journaled.activate();
        assertThat(journaled.produce(2)).isEqualTo(2);
        disk.store.rename(Disk.ROOT.resolve("old"), copy);
        apply(Fault.MISSING, STATE);

        restart(Crash.PROCESS);

        assertThat(disk.directory.hadCorruptJournal()).isTrue();
    }

    @Test
    void withoutTheListADirectoryNameBelongsToTheNewestTopic() throws IOException {
        PartitionLog deleted = create("new", new TopicId(3, 4));
        produce(deleted, 3);
        disk.directory.deleteLog(deleted);
        produce(create("new", NEW_ID), 1);
        apply(Fault.MISSING, LIST);

        assertThat(restart(Crash.PROCESS)).containsEntry("new-0", Disk.expected(0, 1));
    }

    @Test
    void withoutTheListAKeptPartitionIsNotCreatedAgain() throws IOException {
        PartitionLog log = create("new", NEW_ID);
        produce(log, 3);
        KeptTransitions transitions = disk.directory.keptTransitions();
        transitions.keep(transitions.close(log, 3, 0));
        apply(Fault.MISSING, LIST);

        assertThat(restart(Crash.PROCESS)).containsOnlyKeys("orders-0");
    }

    @Test
    void aDirectoryWithoutANameGetsNoRecordsOfAnEarlierTopic() throws IOException {
        journaled.produce(3);
        disk.directory.deleteLog(disk.log);
        disk.log = disk.directory.createLog(Disk.ORDERS, NEW_ID, disk.config, ProducerState.NONE);
        String large = journaled.appendLarge();
        apply(Fault.MISSING, Disk.LOG_DIR.resolve(PartitionName.FILE));

        assertThat(restart(Crash.PROCESS)).isEmpty();

        disk.log = disk.directory.createLog(Disk.ORDERS, NEW_ID, disk.config, ProducerState.NONE);
        assertThat(disk.readAll()).containsExactly(large);
    }

    /** Leaves a truncated log with several segments, and new logs with and without files. */
    private Map<String, List<String>> fillAndStop(Stop stop, boolean checkpointed)
            throws IOException {
        disk = Disk.small();
        journaled = new JournaledDisk(disk, 8L * Journal.MIN_BYTES);
        PartitionLog written = create("written", new TopicId(5, 6));
        written.append(Batches.batch(0, Disk.value(0)), 0, 0);
        assertThat(journaled.flush(written)).isTrue();
        journaled.produce(25);
        disk.log.truncateTo(21);
        if (checkpointed) {
            disk.checkpoint();
        }
        assertThat(journaled.produce(4)).isGreaterThan(1);
        produce(create("new", NEW_ID), 3);
        var plain = new TopicPartition("plain", 0);
        produce(disk.directory.createLog(plain, new TopicId(9, 9), disk.config, disk.producers), 2);
        if (stop == Stop.CLEAN) {
            disk.stopCleanly();
        }
        disk.store =
                disk.store.crash(stop == Stop.KILL ? Crash.PROCESS : Crash.POWER, new Random(1));
        return Map.of(
                "orders-0", Disk.expected(0, 25),
                "new-0", Disk.expected(0, 3),
                "plain-0", Disk.expected(0, 2),
                "written-0", Disk.expected(0, 1));
    }

    private PartitionLog create(String topic, TopicId id) throws IOException {
        var name = new PartitionName(new TopicPartition(topic, 0), id);
        var log = new NewLog(name, disk.config, ProducerState.NONE);
        log.deferFiles();
        disk.directory.createLogs(List.of(log), Runnable::run);
        return log.log();
    }

    private void produce(PartitionLog log, int count) {
        for (int i = 0; i < count; i++) {
            log.append(Batches.batch(0, Disk.value(log.logEndOffset())), 0, 0, true);
            assertThat(journaled.flush(log)).isTrue();
        }
    }

    private List<Path> smallFiles(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : disk.store.list(directory)) {
            if (disk.store.isDirectory(path)) {
                files.addAll(smallFiles(path));
            } else if (!path.toString().matches(".*\\.(log|journal)")) {
                files.add(path);
            }
        }
        return files;
    }

    private void apply(Fault fault, Path file) throws IOException {
        long size = disk.sizeOf(file);
        switch (fault) {
            case FLIPPED_BIT -> {
                if (size > 0) {
                    disk.store.flipBit(file, size - 1, 0);
                }
            }
            case EMPTY -> {
                try (StoreFile open = disk.store.open(file, FileStore.Open.WRITE)) {
                    open.truncate(0);
                    open.force();
                }
            }
            case MISSING -> {
                disk.store.delete(file);
                disk.store.syncDirectory(file.resolve("..").normalize());
            }
        }
    }

    /** The records of each partition after a crash. */
    private Map<String, List<String>> restart(Crash crash) throws IOException {
        disk.stop(crash);
        List<LogToOpen> found =
                disk.directory.found().stream()
                        .map(each -> new LogToOpen(each, disk.config, ProducerState.NONE))
                        .toList();
        Map<String, List<String>> records = new TreeMap<>();
        for (OpenedLog opened : disk.directory.openLogs(found, Runnable::run, (_, _, _) -> {})) {
            disk.log = ((OpenedLog.Ready) opened).log();
            records.put(disk.log.topicPartition().toString(), disk.readAll());
        }
        return records;
    }
}
