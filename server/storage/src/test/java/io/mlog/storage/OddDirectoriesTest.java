package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What people and long names do to a data directory never keeps the other partitions away. */
class OddDirectoriesTest {
    private static final Path ROOT = Path.of("/srv/mlog");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition LINES = new TopicPartition("lines", 0);

    private final MemoryFileStore store = new MemoryFileStore(() -> 0);

    private DataDirectory open() throws IOException {
        return DataDirectory.open(store, ROOT, 0, Clock.systemUTC(), new Random(1));
    }

    private static PartitionLog create(DataDirectory directory, TopicPartition name)
            throws IOException {
        PartitionLog log =
                directory.createLog(name, new TopicId(1, 2), Disk.SMALL, ProducerState.NONE);
        log.append(Batches.batch(0, "a"), 0, 0);
        log.flush();
        return log;
    }

    private static List<OpenedLog> openAll(DataDirectory directory) throws IOException {
        List<LogToOpen> all =
                directory.found().stream()
                        .map(found -> new LogToOpen(found, Disk.SMALL, ProducerState.NONE))
                        .toList();
        return directory.openLogs(all, Runnable::run, (done, total, log) -> {});
    }

    @Test
    void aPartitionOfTheLongestNameIsDeletedPutAsideAndCreatedAgain() throws IOException {
        TopicPartition longest = new TopicPartition("n".repeat(249), 99_999);
        try (DataDirectory directory = open()) {
            for (int i = 0; i < 12; i++) {
                directory.deleteLog(create(directory, longest));
            }
            create(directory, longest);
            assertThat(store.list(ROOT))
                    .allMatch(path -> path.getFileName().toString().length() <= 255);
        }
        try (DataDirectory directory = open()) {
            FoundPartition found = directory.found().getFirst();
            assertThat(found.topicPartition()).isEqualTo(longest);
            directory.setAside(found);
            assertThat(directory.found()).isEmpty();
            create(directory, longest);
        }
        try (DataDirectory directory = open()) {
            assertThat(directory.found()).hasSize(1);
        }
    }

    @Test
    void aTopicMayHaveTheNameOfWhatIsPutAside() throws IOException {
        TopicPartition odd = new TopicPartition("a.unknown.1", 0);
        TopicPartition other = new TopicPartition("a.0.deleted", 0);
        try (DataDirectory directory = open()) {
            create(directory, odd);
            create(directory, other);
        }
        try (DataDirectory directory = open()) {
            assertThat(directory.found())
                    .extracting(FoundPartition::topicPartition)
                    .containsExactly(other, odd);
        }
    }

    @Test
    void aCopyOfAPartitionIsLeftAlone() throws IOException {
        try (DataDirectory directory = open()) {
            create(directory, ORDERS);
        }
        copy(ROOT.resolve("orders-0"), ROOT.resolve("orders-0.bak"));
        copy(ROOT.resolve("orders-0"), ROOT.resolve("orders-1"));
        int files = store.list(ROOT.resolve("orders-0.bak")).size();
        try (DataDirectory directory = open()) {
            assertThat(openAll(directory)).singleElement().isInstanceOf(OpenedLog.Ready.class);
        }
        assertThat(store.list(ROOT.resolve("orders-0.bak"))).hasSize(files);
    }

    @Test
    void aPartitionUnderAnotherNameIsNotOpenedAndTheOthersAre() throws IOException {
        try (DataDirectory directory = open()) {
            create(directory, ORDERS);
            create(directory, LINES);
        }
        store.rename(ROOT.resolve("orders-0"), ROOT.resolve("bills-0"));
        try (DataDirectory directory = open()) {
            List<OpenedLog> opened = openAll(directory);
            assertThat(opened).hasSize(2);
            assertThat(opened.getFirst())
                    .isInstanceOfSatisfying(
                            OpenedLog.Failed.class,
                            failed ->
                                    assertThat(failed.reason())
                                            .contains("/srv/mlog/bills-0")
                                            .contains("it contains partition orders-0")
                                            .contains("rename the directory to match"));
            assertThat(opened.getLast()).isInstanceOf(OpenedLog.Ready.class);
        }
    }

    @Test
    void aPartitionThatCannotBeReadDoesNotKeepTheOthersAway() throws IOException {
        try (DataDirectory directory = open()) {
            create(directory, ORDERS);
            create(directory, LINES);
            directory.writeCheckpoints(java.util.Map.of());
        }
        Path foreign = ROOT.resolve("orders-0");
        store.faults().failReads(file -> file.startsWith(foreign));
        store.faults().failWrites(file -> file.startsWith(foreign), 0);
        try (DataDirectory directory = open()) {
            List<OpenedLog> opened = openAll(directory);
            assertThat(opened).hasSize(2);
            assertThat(opened.getFirst()).isInstanceOf(OpenedLog.Ready.class);
            assertThat(opened.getLast()).isInstanceOf(OpenedLog.Failed.class);
        }
    }

    @Test
    void whatCannotBeRemovedAfterADeletionDoesNotStopTheNextStart() throws IOException {
        try (DataDirectory directory = open()) {
            create(directory, LINES);
        }
        copy(ROOT.resolve("lines-0"), ROOT.resolve("orders-0.0.deleted"));
        store.createDirectories(ROOT.resolve("orders-0.0.deleted"));
        store.faults().failDeletions(file -> file.toString().contains("deleted"));
        try (DataDirectory directory = open()) {
            assertThat(openAll(directory)).singleElement().isInstanceOf(OpenedLog.Ready.class);
        }
    }

    /** Somebody else's records may be in a directory of that name. */
    @Test
    void aDirectoryThatWasThereIsKeptWhenNoLogCanBeMadeInIt() throws IOException {
        try (DataDirectory directory = open()) {
            create(directory, ORDERS);
        }
        store.delete(ROOT.resolve("orders-0/partition.metadata"));
        long used = store.usedBytes();
        try (DataDirectory directory = open()) {
            store.faults().failWrites(file -> file.startsWith(ROOT.resolve("orders-0")), 0);
            assertThatThrownBy(() -> create(directory, ORDERS)).isInstanceOf(IOException.class);
            store.faults().failWrites(file -> false, 0);
            assertThat(store.usedBytes()).isGreaterThan(used / 2);
            assertThat(create(directory, ORDERS).logEndOffset()).isEqualTo(2);
        }
    }

    private void copy(Path from, Path to) throws IOException {
        store.createDirectories(to);
        for (Path file : store.list(from)) {
            try (var source = store.open(file, io.mlog.storage.file.FileStore.Open.READ);
                    var target =
                            store.open(
                                    to.resolve(file.getFileName()),
                                    io.mlog.storage.file.FileStore.Open.CREATE)) {
                target.write(source.map(source.size()), 0);
            }
        }
        store.syncAll();
    }
}
