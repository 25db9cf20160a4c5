package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.history.Violation.Kind;
import io.mlog.systemtests.power.PowerCuts.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What is acknowledged with acks=all is on the disk: whenever the power is cut, and whatever the
 * disk then has of the writes that it had not flushed, a broker that starts on it serves the record
 * at its offset.
 */
class PowerCutTest {
    /** The flags for each way in which a broker can make records durable. */
    private static final List<List<String>> FLUSHING =
            List.of(List.of("--flush-method", "filesystem"), List.of("--flush-method", "files"));

    private static final int FEW = 10;
    private static final int FEW_RECORDS = 1_500;
    private static final int MANY = 200;
    private static final int MANY_RECORDS = 8_000;

    @TempDir Path folder;

    @Test
    @Timeout(180)
    void aCutOfPowerTakesNothingThatWasAcknowledged() throws Exception {
        assertNothingIsLost(afterLoad(FileSystem.EXT4, FEW_RECORDS, FLUSHING.getFirst()), FEW);
    }

    @ParameterizedTest
    @MethodSource("everyWay")
    @Tag("slow")
    @Timeout(900)
    void norDoHundredsOfCuts(FileSystem fileSystem, List<String> flushing) throws Exception {
        fileSystem.requireOrSkip();
        assertNothingIsLost(afterLoad(fileSystem, MANY_RECORDS, flushing), MANY);
    }

    static Stream<Arguments> everyWay() {
        return Stream.of(FileSystem.values())
                .flatMap(fileSystem ->
                        FLUSHING.stream().map(flushing -> Arguments.of(fileSystem, flushing)));
    }

    @Test
    @Tag("slow")
    @Timeout(180)
    void whereNothingIsFlushedTheSameCutsFindLosses() throws Exception {
        List<String> never = List.of("--flush", "os", "--flush-interval-ms", "86400000");
        PowerCuts cuts = afterLoad(FileSystem.EXT4, FEW_RECORDS, never);
        assertThat(cuts.run(FEW))
                .flatExtracting(Outcome::violations)
                .anyMatch(violation -> violation.kind() == Kind.LOST);
    }

    private PowerCuts afterLoad(FileSystem fileSystem, int records, List<String> flags)
            throws Exception {
        FaultyDisk.requireOrSkip();
        return new PowerCuts(
                RecordedLoad.run(folder.resolve("disk"), fileSystem, records, flags),
                Files.createDirectory(folder.resolve("cuts")),
                System.nanoTime());
    }

    private static void assertNothingIsLost(PowerCuts cuts, int count) throws Exception {
        List<Outcome> outcomes = cuts.run(count);
        assertThat(outcomes).anyMatch(outcome -> outcome.unflushedWrites() > 0);
        Optional<Outcome> wrong = outcomes.stream().filter(Outcome::isWrong).findFirst();
        if (wrong.isPresent()) {
            PowerCut cut = wrong.get().cut();
            assertThat(wrong.get().violations())
                    .as("%s, whose disk is %s", cut, cuts.keep(cut))
                    .isEmpty();
        }
    }
}
