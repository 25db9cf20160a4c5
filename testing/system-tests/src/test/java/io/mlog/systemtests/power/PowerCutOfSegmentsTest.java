package io.mlog.systemtests.power;

import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * As {@link PowerCutTest}, with {@code flush-method=files}: each partition is fsynced separately.
 */
class PowerCutOfSegmentsTest {
    private static final int CUTS = Scale.of(6, 200);
    private static final int RECORDS = Scale.of(1_500, 8_000);

    @TempDir Path folder;

    static Stream<FileSystem> fileSystems() {
        return FileSystem.atScale().stream()
                .filter(each -> each != FileSystem.EXT4_WITHOUT_JOURNAL);
    }

    @ParameterizedTest
    @MethodSource("fileSystems")
    @Tag("scaled")
    @Timeout(900)
    void powerCutsLoseNoAcknowledgedRecord(FileSystem fileSystem) throws Exception {
        FaultyDisk.requireOrSkip();
        fileSystem.requireOrSkip();
        List<String> flags = List.of("--flush-method", "files");
        RecordedLoad load = RecordedLoad.run(folder.resolve("disk"), fileSystem, RECORDS, flags);

        PowerCuts.of(load, folder).assertNothingIsLost(CUTS);
    }
}
