package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.history.Violation.Kind;
import io.mlog.systemtests.power.PowerCuts.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What is acknowledged with acks=all is on the disk: whenever the power is cut, and whatever the
 * disk then has of the writes that it had not flushed, a broker that starts on it serves the record
 * at its offset.
 */
@Tag("scaled")
@LongTest
class PowerCutTest {
    /** So small that the journal wraps around all the time. */
    private static final List<String> SMALL_JOURNAL = List.of("--journal-bytes", "262144");

    private static final int FEW = Scale.of(3, 10);
    private static final int FEW_RECORDS = 1_500;
    private static final int MANY = Scale.of(8, 300);
    private static final int MANY_RECORDS = Scale.of(FEW_RECORDS, 8_000);
    private static final int DURING_REPLAY = Scale.of(6, 40);
    private static final int IN_SPARSE_FILES = Scale.of(6, 40);
    private static final int LARGE_RECORDS = 60;

    @TempDir Path folder;

    @BeforeEach
    void requireFaultyDisk() throws IOException {
        FaultyDisk.requireOrSkip();
    }

    static List<FileSystem> fileSystems() {
        return FileSystem.atScale(3);
    }

    @ParameterizedTest
    @MethodSource("fileSystems")
    @Timeout(900)
    void powerCutsLoseNoAcknowledgedRecordWhileTheJournalWrapsAround(FileSystem fileSystem)
            throws Exception {
        RecordedLoad load = load(fileSystem, MANY_RECORDS, SMALL_JOURNAL);

        assertThat(load.checkpoints()).isGreaterThan(Scale.of(0, 3));
        PowerCuts.of(load, folder).assertNothingIsLost(MANY);
    }

    @ParameterizedTest
    @MethodSource("io.mlog.systemtests.faults.FileSystem#atScale()")
    @Timeout(300)
    void norDoCutsWhileLargeRoundsFillSparseFiles(FileSystem fileSystem) throws Exception {
        fileSystem.requireOrSkip();
        List<String> flags = List.of("--journal-bytes", "4194304");
        RecordedLoad load =
                RecordedLoad.run(
                        folder.resolve("disk"),
                        fileSystem,
                        Load.Shape.LARGE_ROUNDS,
                        LARGE_RECORDS,
                        flags);

        assertThat(load.sparseJournal()).isTrue();
        PowerCuts.of(load, folder).assertNothingIsLost(IN_SPARSE_FILES);
    }

    @ParameterizedTest
    @MethodSource("io.mlog.systemtests.faults.FileSystem#atScale()")
    @Timeout(300)
    void norDoCutsDuringTheReplayOfTheJournal(FileSystem fileSystem) throws Exception {
        RecordedLoad replay =
                load(fileSystem, FEW_RECORDS, List.of()).replayed(folder.resolve("replay"));

        PowerCuts.of(replay, folder).assertNothingIsLost(DURING_REPLAY);
    }

    @ParameterizedTest
    @MethodSource("io.mlog.systemtests.faults.FileSystem#atScale()")
    @Timeout(180)
    void whereNothingIsFlushedTheSameCutsFindLosses(FileSystem fileSystem) throws Exception {
        List<String> never = List.of("--flush", "os", "--flush-interval-ms", "86400000");

        assertThat(PowerCuts.of(load(fileSystem, FEW_RECORDS, never), folder).run(FEW))
                .flatExtracting(Outcome::violations)
                .anyMatch(violation -> violation.kind() == Kind.LOST);
    }

    private RecordedLoad load(FileSystem fileSystem, int records, List<String> flags)
            throws Exception {
        fileSystem.requireOrSkip();
        return RecordedLoad.run(folder.resolve("disk"), fileSystem, records, flags);
    }
}
