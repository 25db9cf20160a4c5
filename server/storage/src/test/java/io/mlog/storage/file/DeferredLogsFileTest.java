package io.mlog.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeferredLogsFileTest {
    private static final Path ROOT = Path.of("/data");
    private static final Path LIST = ROOT.resolve(DeferredLogs.FILE);
    private static final Path CHANGES = ROOT.resolve(DeferredLogsFile.CHANGES.getFirst());
    private static final int LONG = DeferredLogsFile.MAX_SHORT_NAMES + 20;

    private MemoryFileStore store = new MemoryFileStore(() -> 0);
    private DeferredLogs list;

    @BeforeEach
    void createDirectory() throws IOException {
        store.createDirectoriesDurably(ROOT);
        open();
    }

    @Test
    void aChangeOfALongListWritesOnlyThatChangeAlsoAfterARestart() throws IOException {
        add(0, 50_000);
        open();
        long before = store.writtenBytes();

        add(50_000, 50_001);
        list.withdraw(name(7));

        assertThat(store.writtenBytes() - before).isLessThan(200);
        assertThat(new HashSet<>(stored()).size()).isEqualTo(50_000);
        assertThat(stored().contains(name(7))).isFalse();
    }

    @Test
    void aLogThatWasRestoredFromTheJournalIsWithdrawnDurably() throws IOException {
        list.restore(name(0));
        list.saveChanges();
        assertThat(stored()).containsExactly(name(0));

        list.withdraw(name(0));

        assertThat(stored()).isEmpty();
    }

    @Test
    void outdatedChangesDoNotAccumulate() throws IOException {
        add(0, LONG);
        long compact = store.usedBytes();
        for (int index = LONG; index < 5 * LONG; index++) {
            add(index, index + 1);
            list.withdraw(name(index));
            assertThat(store.usedBytes()).isLessThan(3 * compact);
        }
        assertThat(stored()).isEqualTo(names(0, LONG));

        names(1, LONG).forEach(list::remove);
        list.saveChanges();

        assertThat(stored()).containsExactly(name(0));
        assertThat(store.list(ROOT)).containsExactly(LIST);
    }

    @Test
    void aCorruptOrMissingFileOfChangesIsNotTakenForAShorterList() throws IOException {
        add(0, LONG);
        store.flipBit(CHANGES, 100, 1);
        assertThatThrownBy(this::stored).isInstanceOf(DamagedFileException.class);
        store.delete(CHANGES);
        assertThatThrownBy(this::stored).isInstanceOf(DamagedFileException.class);

        assertThatThrownBy(() -> add(LONG, LONG + 1)).isInstanceOf(IOException.class);
        list.saveChanges();

        assertThat(stored()).isEqualTo(names(0, LONG + 1));
    }

    /** The list crosses the limit of the short form in both directions, and switches its file. */
    @ParameterizedTest
    @EnumSource(Crash.class)
    void confirmedChangesSurviveFailedWritesAndCrashes(Crash crash) throws IOException {
        Random random = new Random(1);
        Set<PartitionName> listed = new HashSet<>();
        Set<PartitionName> withdrawn = new HashSet<>();
        add(0, 1);
        for (int round = 0; round < 400; round++) {
            store.faults().breakAfterChanges(random.nextInt(16));
            int from = random.nextInt(LONG);
            int to = from + random.nextInt(LONG);
            List<PartitionName> names = names(from, to);
            names.forEach(listed::remove);
            names.forEach(withdrawn::remove);
            try {
                if (random.nextInt(3) > 0) {
                    add(from, to);
                    listed.addAll(names);
                } else {
                    names.forEach(list::remove);
                    for (PartitionName name : names) {
                        list.withdraw(name);
                    }
                    withdrawn.addAll(names);
                }
            } catch (IOException failure) {
                assertThat(store.faults().hasBroken()).as(failure.toString()).isTrue();
            }
            store.faults().breakAfterChanges(Long.MAX_VALUE);
            if (random.nextInt(4) == 0) {
                store = store.crash(crash, random);
                store.syncDirectory(ROOT); // As a broker's start does.
                open();
            }
            Set<PartitionName> stored = new HashSet<>(stored());
            assertThat(stored.containsAll(listed)).as("round %d", round).isTrue();
            assertThat(withdrawn).as("round %d", round).noneMatch(stored::contains);
        }
    }

    private void open() throws IOException {
        list = new DeferredLogs(store, ROOT);
        list.read();
        list.appendChanges();
    }

    private void add(int from, int to) throws IOException {
        List<PartitionName> names = names(from, to);
        names.forEach(name -> list.add(name, list.directory(name).resolve("segment")));
        list.saveAdded(names);
    }

    private List<PartitionName> stored() throws IOException {
        return DeferredLogsFile.names(store, LIST);
    }

    private static List<PartitionName> names(int from, int to) {
        return IntStream.range(from, to).mapToObj(DeferredLogsFileTest::name).toList();
    }

    private static PartitionName name(int index) {
        return new PartitionName(new TopicPartition("t", index), new TopicId(1, 2));
    }
}
