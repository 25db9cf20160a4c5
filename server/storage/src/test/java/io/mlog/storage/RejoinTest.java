package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.HostPort;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.undelete.SetAsideLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker that abandons a second cluster keeps its records, and gets a new directory ID. */
final class RejoinTest {
    private static final Rejoin REJOIN = new Rejoin("second", new HostPort("log2", 9092));

    private final Random random = new Random(1);
    private MemoryFileStore store = new MemoryFileStore(() -> 0);

    private DataDirectory open() throws IOException {
        return DataDirectory.open(store, Disk.ROOT, 0, Clock.systemUTC(), random);
    }

    /** A running broker that has acknowledged one record, and has decided to rejoin. */
    private DataDirectory secondCluster() throws IOException {
        DataDirectory directory = open();
        directory.claim("second", "node-1");
        store.createDirectoriesDurably(Disk.ROOT.resolve("raft"));
        PartitionLog log =
                directory.createLog(Disk.ORDERS, Disk.ORDERS_ID, Disk.SMALL, ProducerState.NONE);
        log.append(Batches.batch(0, "acknowledged"), 0, 0);
        log.flush();
        REJOIN.save(store, Disk.ROOT);
        return directory;
    }

    @ParameterizedTest
    @EnumSource(
            value = Crash.class,
            names = {"PROCESS", "POWER"})
    void theRecordsAreSetAsideWhereverACrashInterruptsThat(Crash crash) throws IOException {
        boolean interrupted = true;
        for (int changes = 0; interrupted; changes++) {
            store = new MemoryFileStore(() -> 0);
            DataDirectory second = secondCluster();
            second.closeCleanly(Map.of());
            store.faults().breakAfterChanges(changes);
            try {
                Rejoin.prepare(store, Disk.ROOT, random);
                interrupted = false;
            } catch (IOException _) {
                assertThat(store.faults().hasBroken()).isTrue();
            }
            store = store.crash(crash, random);
            store.faults().breakAfterChanges(Long.MAX_VALUE);

            assertThat(Rejoin.prepare(store, Disk.ROOT, random)).contains(REJOIN);

            try (DataDirectory joining = open()) {
                assertThat(joining.identity()).isEmpty();
                assertThat(joining.directoryId()).isNotEqualTo(second.directoryId());
                assertThat(joining.holdsPartitions()).isFalse();
                assertThat(store.exists(Disk.ROOT.resolve("raft"))).isFalse();
                assertThat(store.exists(Disk.ROOT.resolve(Checkpoints.RECOVERY_POINTS))).isTrue();
                SetAsideLogs logs = new SetAsideLogs(joining);
                List<Path> files = logs.files().values().stream().flatMap(List::stream).toList();
                assertThat(logs.ranges(files)).singleElement().matches(it -> it.endOffset() == 1);
            }
        }
    }

    @Test
    void aStartThatHasBegunToJoinKeepsItsDirectoryIdUntilTheDecisionEnds() throws IOException {
        secondCluster().closeCleanly(Map.of());
        Rejoin.prepare(store, Disk.ROOT, random);
        DataDirectory first = open();
        first.close();

        assertThat(Rejoin.prepare(store, Disk.ROOT, random)).contains(REJOIN);
        try (DataDirectory again = open()) {
            assertThat(again.directoryId()).isEqualTo(first.directoryId());
            Rejoin.finish(again);
        }

        assertThat(Rejoin.prepare(store, Disk.ROOT, random)).isEmpty();
    }

    @Test
    void aDirectoryWithAJournalIsFirstOpenedAsTheAbandonedCluster() throws IOException {
        secondCluster().close();
        DirectoryMetadata metadata = new DirectoryMetadata(store, Disk.ROOT);
        metadata.save(metadata.identity(random, true).withJournal(true, false));

        Rejoin.prepare(store, Disk.ROOT, random);

        assertThat(metadata.identity(random, true).clusterId()).isEqualTo("second");
        assertThat(store.exists(Disk.LOG_DIR)).isTrue();
    }
}
