package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics whose names differ only in letter case stay apart on a disk that ignores case. */
class CaseInsensitiveDiskTest {
    private final Map<String, PartitionLog> logs = new HashMap<>();
    private Disk disk;
    private int topicIds;

    @BeforeEach
    void openEmptyDisk() throws IOException {
        openEmptyDisk(true);
    }

    private void openEmptyDisk(boolean ignoresCase) throws IOException {
        disk = Disk.small();
        disk.store = new MemoryFileStore(() -> 0, ignoresCase);
        disk.stop(Crash.PROCESS);
    }

    @AfterEach
    void close() {
        disk.close();
    }

    @Test
    void topicsThatAreCreatedTogetherOrLaterKeepTheirOwnRecords() throws IOException {
        create("orders", "Orders");
        create("ORDERS");

        restartAndExpect("orders", "Orders", "ORDERS");
    }

    @ParameterizedTest
    @CsvSource({"orders, Orders", "Orders, orders"})
    void deletingAndRecreatingOneLeavesTheOther(String deleted, String kept) throws IOException {
        create("orders", "Orders");

        disk.directory.deleteLog(logs.get(deleted));
        restartAndExpect(kept);
        create(deleted);
        restartAndExpect(kept, deleted);
    }

    @Test
    void theJournalIsVerifiedAndReplayedIntoTheRightLog() throws IOException {
        create("orders", "Orders");
        JournaledDisk journaled = new JournaledDisk(disk);
        logs.forEach((topic, log) -> log.append(Batches.batch(0, "late " + topic), 0, 0));
        assertThat(journaled.flush(logs.get("orders"), logs.get("Orders"))).isTrue();

        disk.store = disk.store.crash(Crash.POWER, () -> 0);
        assertThat(Heard.checking(disk).notes)
                .filteredOn(note -> note.toString().contains("copies from the journal"))
                .hasSize(2);
        restart();

        assertThat(records("orders")).containsExactly("0=orders", "1=late orders");
        assertThat(records("Orders")).containsExactly("0=Orders", "1=late Orders");
    }

    @Test
    void theLongestNamesFitAndTheirLostMetadataIsRebuilt() throws IOException {
        String prefix = "n".repeat(247);
        String[] topics = {prefix + "ab", prefix + "aB", prefix + "AB"};
        create(topics);
        for (PartitionLog log : logs.values()) {
            assertThat(log.directory().getFileName().toString()).hasSizeLessThanOrEqualTo(255);
            disk.store.delete(log.directory().resolve(PartitionDirectories.METADATA));
        }
        disk.store.syncAll();

        restartAndExpect(topics);
    }

    @Test
    void aDirectoryWithoutMetadataIsNotTakenOverByAnotherSpelling() throws IOException {
        create("orders");
        disk.store.delete(Disk.LOG_DIR.resolve(PartitionDirectories.METADATA));

        create("Orders");

        restartAndExpect("orders", "Orders");
    }

    @Test
    void aCaseSensitiveDiskHasOnlyPlainNames() throws IOException {
        openEmptyDisk(false);

        create("orders", "Orders");

        logs.forEach((topic, log) -> assertThat(log.directory()).hasFileName(topic + "-0"));
    }

    /** Creates the topics in one batch, each with its name as its only record. */
    private void create(String... topics) throws IOException {
        List<NewLog> batch =
                Stream.of(topics)
                        .map(topic ->
                                new PartitionName(
                                        new TopicPartition(topic, 0), new TopicId(1, ++topicIds)))
                        .map(name -> new NewLog(name, JournaledDisk.LARGE, ProducerState.NONE))
                        .toList();
        disk.directory.createLogs(batch, Runnable::run);
        for (NewLog each : batch) {
            String topic = each.log().topicPartition().topic();
            each.log().append(Batches.batch(0, topic), 0, 0);
            each.log().flush();
            logs.put(topic, each.log());
        }
        disk.directory.writeCheckpoints(highWatermarks());
    }

    private void restartAndExpect(String... topics) throws IOException {
        restart();
        disk.directory.closeCleanly(highWatermarks());
        assertThat(Heard.checking(disk).findings).isEmpty();
        restart();
        assertThat(logs).containsOnlyKeys(topics);
        for (String topic : topics) {
            assertThat(records(topic)).containsExactly("0=" + topic);
        }
    }

    private void restart() throws IOException {
        disk.stop(Crash.POWER);
        disk.directory.readAhead(Runnable::run);
        List<LogToOpen> all =
                disk.directory.found().stream()
                        .map(found -> new LogToOpen(found, JournaledDisk.LARGE, ProducerState.NONE))
                        .toList();
        logs.clear();
        for (OpenedLog opened : disk.directory.openLogs(all, Runnable::run, (_, _, _) -> {})) {
            logs.put(opened.partition().topicPartition().topic(), ((OpenedLog.Ready) opened).log());
        }
    }

    private Map<TopicPartition, Long> highWatermarks() {
        return logs.values().stream()
                .collect(
                        Collectors.toMap(
                                PartitionLog::topicPartition, PartitionLog::flushedOffset));
    }

    private List<String> records(String topic) throws IOException {
        disk.log = logs.get(topic);
        return disk.readAll();
    }
}
