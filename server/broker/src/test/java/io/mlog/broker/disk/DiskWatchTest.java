package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.partitions.flush.RunningWrites;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private static final Path ROOT = Path.of("/srv/mlog");

    private final MemoryFileStore store = new MemoryFileStore(() -> 0);
    private final List<Throwable> fatal = new ArrayList<>();
    private DataDirectory directory;
    private DiskWatch watch;

    @BeforeEach
    void open() throws IOException {
        directory = DataDirectory.open(store, ROOT, 0, Clock.systemUTC(), new Random(1));
        watch = new DiskWatch(directory, new RunningWrites(), fatal::add);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void aSoundDiskIsLeftInPeace() {
        watch.look();

        assertThat(fatal).isEmpty();
    }

    @Test
    void aDiskThatTakesNothingAnyMoreIsLostThoughNobodyWrites() {
        store.faults().breakAfterChanges(0);
        watch.look();

        assertThat(fatal)
                .singleElement()
                .isInstanceOf(StorageLostException.class)
                .extracting(Throwable::getMessage)
                .asString()
                .contains("/srv/mlog is no longer writable", "the disk is gone", "repair");
    }

    @Test
    void aFullDiskPasses() {
        store.faults().capacityBytes(store.usedBytes());
        watch.suspect(new IOException("a checkpoint could not be written"));

        assertThat(fatal).isEmpty();
    }

    @Test
    void aBadSpotIsNotTheWholeDisk() {
        store.faults().failForces(file -> file.startsWith(ROOT.resolve("orders-0")));
        watch.suspect(new IOException("input/output error"));

        assertThat(fatal).isEmpty();
    }
}
