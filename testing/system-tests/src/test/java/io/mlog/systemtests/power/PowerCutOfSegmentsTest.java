package io.mlog.systemtests.power;

import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FileSystem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * As {@link PowerCutTest}, with {@code flush-method=files}: each partition is fsynced separately.
 */
class PowerCutOfSegmentsTest {
    private static final int CUTS = 200;
    private static final int RECORDS = 8_000;

    @TempDir Path folder;

    @ParameterizedTest
    @EnumSource(names = {"EXT4", "XFS", "BTRFS"})
    @Tag("slow")
    @Timeout(900)
    void hundredsOfCutsTakeNothingThatWasAcknowledged(FileSystem fileSystem) throws Exception {
        FaultyDisk.requireOrSkip();
        fileSystem.requireOrSkip();
        List<String> flags = List.of("--flush-method", "files");
        RecordedLoad load = RecordedLoad.run(folder.resolve("disk"), fileSystem, RECORDS, flags);

        PowerCuts.of(load, folder).assertNothingIsLost(CUTS);
    }
}
