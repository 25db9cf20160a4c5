package io.mlog.systemtests.archives;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short case of {@link ArchivesTest}: one broker, every feature, and both replays. */
class CrashedArchiveTest {
    static final Archive ARCHIVE = new Archive("0.4.0", Scenario.CRASHED);

    @Test
    void theDataOfACrashedBrokerOpensWhole(@TempDir Path directory) throws Exception {
        ARCHIVE.unpack(directory);

        OpenedArchive.assertOpensWhole(ARCHIVE, directory);
    }
}
