package io.mlog.storage;

import static io.mlog.storage.Disk.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.DeferredLogsFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeferredFilesTest {
    private static final TopicId ID = new TopicId(1, 2);
    private static final TopicPartition FIRST = new TopicPartition("new", 0);
    private static final Path DIRECTORY = ROOT.resolve("new-0");
    private static final Path LIST = ROOT.resolve(DeferredLogs.FILE);

    private final AtomicInteger fsyncs = new AtomicInteger();
    private Disk disk = Disk.with(JournaledDisk.LARGE);
    private JournaledDisk journaled = new JournaledDisk(disk, 8L * Journal.MIN_BYTES);

    DeferredFilesTest() throws IOException {}

    @Test
    void newPartitionsTakeTheirFirstRecordsWithoutFilesOrFsyncsOfTheirOwn() throws IOException {
        create("first", ID, 1);
        List<Path> before = disk.store.list(ROOT);
        disk.faults().duringForce(fsyncs::incrementAndGet);

        List<PartitionLog> logs = create("new", ID, 100);
        assertThat(fsyncs.getAndSet(0)).as("the list and its name").isEqualTo(2);
        logs.forEach(this::append);
        assertThat(journaled.flush(logs.toArray(PartitionLog[]::new))).isTrue();

        assertThat(fsyncs.getAndSet(0)).as("one round").isEqualTo(1);
        assertThat(disk.store.list(ROOT)).isEqualTo(before);
        assertThat(logs).allMatch(log -> log.flushedOffset() == 1);
        assertThat(read(logs.getLast())).isEqualTo(Disk.expected(0, 1));
    }

    @Test
    void aDirectAppendCreatesTheFilesWithoutAnFsyncAndSurvivesAKill() throws IOException {
        PartitionLog log = create();
        disk.faults().duringForce(fsyncs::incrementAndGet);

        log.append(Batches.batch(0, Disk.value(0)), 0, 0);

        assertThat(fsyncs).hasValue(0);
        assertThat(restart(Crash.PROCESS)).isEqualTo(Disk.expected(0, 1));
        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
    }

    @Test
    void aCheckpointSharesTheFsyncOfTheDataDirectoryAndTheWriteOfTheList() throws IOException {
        PartitionLog[] logs = create("new", ID, 30).toArray(PartitionLog[]::new);
        List.of(logs).forEach(this::append);
        journaled.flush(logs);
        journaled.after(200);
        List.of(logs).forEach(this::append); // Under load, the journal lags behind the logs.
        List<Path> synced = new ArrayList<>();
        disk.faults().failForces(path -> !synced.add(path));

        checkpoint();

        assertThat(synced).filteredOn(ROOT::equals).as("logs, points, list").hasSize(3);
        assertThat(listed()).isEmpty();
        assertThat(logs).allMatch(log -> log.flushedOffset() == 2);
        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 2));
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void acknowledgedRecordsSurviveACrashAtEveryStep(Crash crash) throws IOException {
        for (int steps = 0; ; steps++) {
            disk = Disk.seeded(steps);
            journaled = new JournaledDisk(disk, 8L * Journal.MIN_BYTES);
            disk.faults().breakAfterChanges(steps);
            int acknowledged = 0;
            try {
                PartitionLog log = create();
                for (int phase = 0; phase < 4; phase++) {
                    append(log);
                    if (phase == 2 + steps % 2) {
                        log.flush();
                    }
                    journaled.flush(log);
                    acknowledged++;
                    journaled.after(phase * 200L);
                }
                checkpoint();
                assertThat(disk.faults().hasBroken() || listed().isEmpty()).isTrue();
            } catch (IOException | MlogException failure) {
                assertThat(disk.faults().hasBroken()).as(failure.toString()).isTrue();
            }
            boolean finished = !disk.faults().hasBroken();
            disk.faults().breakAfterChanges(Long.MAX_VALUE);
            disk.store = disk.store.crash(crash, new Random(steps));
            assertThat(Heard.checking(disk).findings).as("step %d", steps).isEmpty();

            assertThat(restart(Crash.PROCESS))
                    .as("step %d", steps)
                    .containsAll(Disk.expected(0, acknowledged));
            if (finished) {
                assertThat(steps).isGreaterThan(20);
                return;
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aReplayThatIsInterruptedAtAnyStepIsRepeated(Crash crash) throws IOException {
        boolean finished = false;
        for (int steps = 0; !finished; steps++) {
            disk = Disk.seeded(steps);
            journaled = new JournaledDisk(disk, 8L * Journal.MIN_BYTES);
            produce(create());
            disk.faults().breakAfterChanges(steps);
            try {
                disk.stop(Crash.POWER);
                open();
                journaled.maintain();
            } catch (IOException failure) {
                assertThat(disk.faults().hasBroken()).as(failure.toString()).isTrue();
            }
            finished = !disk.faults().hasBroken();
            disk.faults().breakAfterChanges(Long.MAX_VALUE);

            assertThat(restart(crash)).as("step %d", steps).isEqualTo(Disk.expected(0, 1));
        }
    }

    @Test
    void anEmptyPartitionStaysWithoutFilesAndPromisesNothing() throws IOException {
        PartitionLog log = create();
        log.scrubAll(1000, _ -> {});
        log.reapDeleted();
        log.flush();
        disk.checkpoint();
        disk.stopCleanly();
        Heard heard = Heard.checking(disk);
        assertThat(heard.findings).isEmpty();
        assertThat(heard.notes).isEmpty();
        assertThat(heard.totals.partitions()).isEqualTo(2);

        disk.reopen();
        assertThat(disk.directory.withoutFiles())
                .containsExactly(new FoundPartition(FIRST, ID, DIRECTORY));
        assertThat(disk.directory.guaranteedOffset(FIRST, ID)).isZero();
        disk.faults().duringForce(fsyncs::incrementAndGet);
        create();
        assertThat(fsyncs).hasValue(0);
        assertThat(disk.store.exists(DIRECTORY)).isFalse();
    }

    @Test
    void scrubbingBufferedRecordsCreatesNoFilesAndFindsNoCorruption() throws IOException {
        PartitionLog log = produce(create());

        log.scrubAll(1000, _ -> {});

        assertThat(log.corruptions()).isEmpty();
        assertThat(disk.store.exists(DIRECTORY)).isFalse();
    }

    @Test
    void aLostDirectoryWithRecordsBeyondTheJournalIsNotReplacedByAShorterLog() throws IOException {
        PartitionLog log = produce(create());
        append(log);
        log.flush();
        disk.store.deleteTree(DIRECTORY);

        assertThat(restart(Crash.PROCESS)).isEmpty();
        assertThat(disk.directory.guaranteedOffset(FIRST, ID)).isPositive();
    }

    @Test
    void anUnfinishedCheckpointAcknowledgesNothingThatTheJournalLacks() throws IOException {
        PartitionLog log = produce(create());
        append(log);
        disk.faults().failForces(path -> path.endsWith("recovery-point.tmp"));
        checkpoint();
        disk.faults().failForces(_ -> false);
        assertThat(log.lifecycle().recoveryPoint().orElseThrow().durable().offset()).isEqualTo(2);
        assertThat(log.flushedOffset()).isEqualTo(1);

        produce(log);
        disk.store.deleteTree(DIRECTORY);

        assertThat(restart(Crash.PROCESS)).isEqualTo(Disk.expected(0, 3));
    }

    @Test
    void noReplayBringsBackADeletedPartition() throws IOException {
        disk.directory.deleteLog(produce(create()));
        disk.directory.deleteLog(create("empty", ID, 1).getFirst());

        disk.stop(Crash.POWER);

        assertThat(disk.directory.found()).hasSize(1);
        assertThat(disk.store.exists(DIRECTORY)).isFalse();
    }

    @Test
    void aPartitionThatIsCreatedAgainGetsNoEarlierRecords() throws IOException {
        disk.directory.deleteReassignedLog(produce(create()));
        create();

        assertThat(restart(Crash.POWER)).isEmpty();
    }

    @Test
    void aDeletedTopicKeepsRecordsThatWereOnlyInTheJournal() throws IOException {
        List<PartitionLog> logs = create("new", ID, 2);
        produce(logs.getFirst());
        KeptTransitions transitions = disk.directory.keptTransitions();
        for (PartitionLog log : logs) {
            transitions.keep(transitions.close(log, log.logEndOffset(), 0));
        }

        assertThat(restart(Crash.POWER)).isEmpty();
        // As in a broker's start, the empty log is still listed and is kept again.
        assertThat(disk.directory.withoutFiles()).hasSize(1);
        transitions = disk.directory.keptTransitions();
        transitions.keep(transitions.closed(disk.directory.withoutFiles().getFirst()));
        assertThat(disk.directory.kept().hasWhole(new TopicIdPartition(ID, 1))).isTrue();
        disk.directory.keptTransitions().bringBack(new PartitionName(FIRST, ID));
        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
    }

    @Test
    void aDeletedLogWithoutRecordsIsKeptWithOneFsync() throws IOException {
        KeptTransitions transitions = disk.directory.keptTransitions();
        KeptTransitions.Closed closed = transitions.close(create(), 0, 7);
        disk.faults().duringForce(fsyncs::incrementAndGet);

        transitions.keep(closed);

        assertThat(fsyncs).hasValue(1);
        TopicIdPartition id = new TopicIdPartition(ID, 0);
        assertThat(disk.directory.kept().hasWhole(id)).isTrue();
        assertThat(disk.directory.kept().state(id).exactEpoch()).isEqualTo(7);
        assertThat(disk.store.exists(DIRECTORY)).isFalse();
    }

    @Test
    void aDeletedLogIsKeptOnlyOnceItsBufferedRecordsFitOnTheDisk() throws IOException {
        KeptTransitions.Closed closed = deleteOnAFullDisk();

        assertThatThrownBy(() -> disk.directory.keptTransitions().keep(closed))
                .isInstanceOf(NoSpaceException.class);

        assertThat(keep(closed).endOffset()).isOne();
    }

    @Test
    void theJournalKeepsTheBufferedRecordsOfADeletedLogWhileTheDiskIsFull() throws IOException {
        deleteOnAFullDisk();
        disk.faults().capacityBytes(Long.MAX_VALUE);
        checkpoint();

        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
    }

    @Test
    void aDeletedLogWhoseRecordsDoNotFitCanBeDropped() throws IOException {
        disk.directory.keptTransitions().delete(deleteOnAFullDisk());
        disk.faults().capacityBytes(Long.MAX_VALUE);
        checkpoint();

        assertThat(disk.directory.keptTransitions().isUnfinished(ID)).isFalse();
        assertThat(restart(Crash.POWER)).isEmpty();
        assertThat(disk.store.exists(DIRECTORY)).isFalse();
    }

    private KeptTransitions.Closed deleteOnAFullDisk() throws IOException {
        PartitionLog log = produce(create());
        disk.faults().capacityBytes(disk.store.usedBytes());
        return disk.directory.keptTransitions().close(log, 1, 0);
    }

    @Test
    void aLostDirectoryOfADeletedTopicIsNotKeptAsAnEmptyLog() throws IOException {
        create().append(Batches.batch(0, Disk.value(0)), 0, 0);
        disk.directory.writeCheckpoints(Map.of(FIRST, 1L));
        disk.store.deleteTree(DIRECTORY);
        disk.stop(Crash.PROCESS);

        FoundPartition lost = disk.directory.withoutFiles().getFirst();

        assertThat(keep(disk.directory.keptTransitions().closed(lost)).committedOffset()).isOne();
    }

    @Test
    void noReplayPutsADeletedFirstSegmentBeforeTheLaterOnes() throws IOException {
        PartitionLog log = produce(create());
        append(log);
        log.roll();
        log.append(Batches.batch(0, Disk.value(2)), 0, 0);
        log.advanceLogStart(2);
        log.reapDeleted();

        assertThat(restart(Crash.PROCESS)).isEqualTo(Disk.expected(2, 3));
    }

    @Test
    void aRecoveredLogThatIsStillListedSurvivesRetentionAndASecondCrash() throws IOException {
        PartitionLog log = produce(create("new", ID, 2).getFirst());
        append(log);
        log.roll();
        log.append(Batches.batch(0, Disk.value(2)), 0, 0);
        disk.stop(Crash.PROCESS);
        disk.faults().failWrites(path -> path.toString().startsWith(LIST.toString()), 0);
        PartitionLog recovered = ((OpenedLog.Ready) open().getFirst()).log();
        disk.faults().failWrites(_ -> false, 0);
        recovered.advanceLogStart(2);
        recovered.reapDeleted();

        assertThat(restart(Crash.PROCESS)).isEqualTo(Disk.expected(2, 3));
    }

    @Test
    void aLogThatRestartsAtALaterOffsetHasDurableFiles() throws IOException {
        create().restartAt(50);

        disk.stop(Crash.POWER);

        assertThat(((OpenedLog.Ready) open().getFirst()).log().logEndOffset()).isEqualTo(50);
    }

    @Test
    void aReplayThatCannotCreateTheFilesKeepsTheRecordsForALaterAttempt() throws IOException {
        produce(create());
        disk.faults().failWrites(path -> path.startsWith(DIRECTORY), 0);
        disk.stop(Crash.POWER);
        OpenedLog failed = open().getFirst();
        assertThat(failed).isInstanceOf(OpenedLog.Failed.class);
        journaled.maintain();
        disk.faults().failWrites(_ -> false, 0);

        OpenedLog again = disk.directory.openAgain(toOpen(failed.partition()));

        assertThat(read(((OpenedLog.Ready) again).log())).isEqualTo(Disk.expected(0, 1));
    }

    @Test
    void aFullDiskDelaysTheCreationAndTheFirstAppend() throws IOException {
        PartitionLog log = create();
        disk.faults().capacityBytes(disk.store.usedBytes());
        assertThatThrownBy(() -> create("other", ID, 1)).isInstanceOf(NoSpaceException.class);
        assertThatThrownBy(() -> log.append(Batches.batch(0, "x"), 0, 0))
                .hasMessageContaining("is full");
        disk.faults().capacityBytes(Long.MAX_VALUE);
        disk.directory.diskSpace().measure();

        create("other", ID, 1);
        append(log);
        journaled.flush(log);

        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
    }

    @Test
    void aDiskThatIsKnownToBeFullDefersOnlyTheFilesOfListedPartitions() throws IOException {
        create();
        disk.stop(Crash.PROCESS);
        var _ = disk.directory.diskSpace().shareOf("new").exhausted();

        create("new", ID, 2);

        assertThat(disk.store.exists(DIRECTORY)).isFalse();
        assertThat(disk.store.exists(ROOT.resolve("new-1"))).isTrue();
    }

    @Test
    void aSecondCrashAfterTheLossOfTheListLosesNothing() throws IOException {
        produce(create());
        disk.store.delete(LIST);
        disk.stop(Crash.PROCESS);
        create("other", new TopicId(3, 4), 1);

        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
        assertThat(disk.directory.hadCorruptJournal()).isFalse();
    }

    @Test
    void aJournalThatAnEarlierReleaseCouldNotReplayIsKept() throws IOException {
        produce(create());
        disk.store.open(JournaledDisk.JOURNAL.resolve("unreplayed"), FileStore.Open.CREATE).close();

        restart(Crash.PROCESS);
        assertThat(disk.directory.hadCorruptJournal()).isTrue();
        checkpoint();

        assertThat(disk.store.list(ROOT.resolve("journal.corrupt.0")))
                .anyMatch(file -> JournalDirectory.number(file).isPresent());
    }

    @Test
    void earlierReleasesRejectAJournalThatMayHaveRecordsWithoutFiles() throws IOException {
        assertThat(journaled.format()).isEqualTo(DirectoryMetadata.JOURNAL_FORMAT);
        create();
        assertThat(journaled.format()).isEqualTo(DirectoryMetadata.DEFERRING_FORMAT);
        disk.stopCleanly();
        assertThat(journaled.format()).isEqualTo(DirectoryMetadata.FORMAT);
    }

    @Test
    void namesThatDifferInLetterCaseGetSeparateDirectories() throws IOException {
        disk.store = new MemoryFileStore(disk.nowMs::get, true);
        disk.stop(Crash.PROCESS);
        journaled.activate();
        PartitionLog log = create();
        PartitionLog similar = create("NEW", new TopicId(3, 4), 1).getFirst();
        produce(log);
        produce(produce(similar));

        assertThat(restart(Crash.POWER)).isEqualTo(Disk.expected(0, 1));
        assertThat(disk.directory.found()).hasSize(2);
    }

    private PartitionLog create() throws IOException {
        return create("new", ID, 1).getFirst();
    }

    private List<PartitionLog> create(String topic, TopicId id, int count) throws IOException {
        List<NewLog> wanted =
                IntStream.range(0, count)
                        .mapToObj(index -> new PartitionName(new TopicPartition(topic, index), id))
                        .map(name -> new NewLog(name, JournaledDisk.LARGE, ProducerState.NONE))
                        .toList();
        wanted.forEach(NewLog::deferFiles);
        disk.directory.createLogs(wanted, Runnable::run);
        List<PartitionLog> logs = new ArrayList<>();
        for (NewLog each : wanted) {
            logs.add(each.log());
        }
        return logs;
    }

    private void append(PartitionLog log) {
        log.append(Batches.batch(0, Disk.value(log.logEndOffset())), 0, 0, true);
    }

    private PartitionLog produce(PartitionLog log) {
        append(log);
        assertThat(journaled.flush(log)).isTrue();
        return log;
    }

    /** Keeps the log of {@link #FIRST} on a disk that has space again. */
    private KeptLog keep(KeptTransitions.Closed log) throws IOException {
        disk.faults().capacityBytes(Long.MAX_VALUE);
        disk.directory.keptTransitions().keep(log);
        return disk.directory.kept().describe(new TopicIdPartition(ID, 0));
    }

    private void checkpoint() {
        for (int i = 0; i < 500; i++) {
            journaled.after(20);
        }
    }

    private LogToOpen toOpen(FoundPartition found) {
        return new LogToOpen(found, JournaledDisk.LARGE, ProducerState.NONE);
    }

    /** Opens all logs, and returns the result for {@link #FIRST} if it was found. */
    private List<OpenedLog> open() throws IOException {
        List<LogToOpen> wanted = disk.directory.found().stream().map(this::toOpen).toList();
        return disk.directory.openLogs(wanted, Runnable::run, (_, _, _) -> {}).stream()
                .filter(opened -> opened.partition().topicPartition().equals(FIRST))
                .toList();
    }

    /** The records of {@link #FIRST} after a crash. */
    private List<String> restart(Crash crash) throws IOException {
        disk.stop(crash);
        List<OpenedLog> opened = open();
        return opened.isEmpty() ? List.of() : read(((OpenedLog.Ready) opened.getFirst()).log());
    }

    private List<String> read(PartitionLog log) throws IOException {
        assertThat(log.corruptions()).isEmpty();
        disk.log = log;
        return disk.readAll();
    }

    private List<PartitionName> listed() throws IOException {
        return DeferredLogsFile.names(disk.store, LIST);
    }
}
