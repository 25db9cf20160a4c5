package io.mlog.features.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.clock.TrustedTime;
import io.mlog.fixtures.ManualTimer;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.TrustedTimeFile;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TrustedTimeWriterTest {
    private static final Path ROOT = Path.of("/srv/mlog");
    private static final Path FILE = ROOT.resolve(TrustedTimeFile.FILE);
    private static final long YEAR_MS = 365 * 86_400_000L;
    private static final TrustedTime WITH_GAP =
            new TrustedTime(5, 6, List.of(new TrustedTime.Step(YEAR_MS, 7, true)));

    private final ManualTimer time = new ManualTimer();
    private final MemoryFileStore store = new MemoryFileStore(time::millis);
    private TrustedTime state = TrustedTime.of(5);
    private int writes;

    @Test
    void theNextStartReadsTheStateOfTheStop() throws IOException {
        try (DataDirectory directory = open()) {
            assertThat(TrustedTimeWriter.stored(directory)).isEmpty();
            TrustedTimeWriter writer = writer(directory);
            state = WITH_GAP;
            writer.close();

            state = TrustedTime.of(9);
            writer.tick();
        }

        assertThat(storedAtStart()).contains(WITH_GAP);
    }

    @Test
    void anIdleBrokerWritesOncePerIntervalButAGapAtOnce() throws IOException {
        try (DataDirectory directory = open()) {
            TrustedTimeWriter writer = writer(directory);
            for (int second = 0; second < 3600; second++) {
                writer.tick();
                time.pass(1000);
            }
            assertThat(writes).isEqualTo(12);

            writer.tick();
            state = WITH_GAP;
            writer.tick();
        }

        assertThat(storedAtStart()).contains(WITH_GAP);
    }

    @Test
    void aFailedWriteKeepsTheFormerStateAndIsRepeated() throws IOException {
        try (DataDirectory directory = open()) {
            TrustedTimeWriter writer = writer(directory);
            writer.tick();
            long writtenMs = store.lastModifiedMs(FILE);
            long capacityBytes = store.faults().capacityBytes();
            store.faults().capacityBytes(0);
            state = WITH_GAP;
            time.pass(1000);
            writer.tick();
            assertThat(store.lastModifiedMs(FILE)).isEqualTo(writtenMs);

            store.faults().capacityBytes(capacityBytes);
            time.pass(TrustedTime.SAVE_INTERVAL_MS);
            writer.tick();
        }

        assertThat(storedAtStart()).contains(WITH_GAP);
    }

    /** Release 0.4.0 writes no such file. The second start follows one that has failed. */
    @Test
    void withoutTheFileTheLastStopIsTheTrustedTime() throws IOException {
        DataDirectory directory = open();
        time.pass(1000);
        long stoppedMs = time.millis();
        directory.closeCleanly(Map.of());
        time.pass(YEAR_MS);

        assertThat(storedAtStart()).contains(TrustedTime.of(stoppedMs));
        assertThat(storedAtStart()).contains(TrustedTime.of(stoppedMs));
    }

    @Test
    void aCorruptFileIsRebuiltFromTheLastWrite() throws IOException {
        long writtenMs = time.millis();
        try (DataDirectory directory = open()) {
            writer(directory).close();
        }
        store.flipBit(FILE, 18, 0);
        time.pass(YEAR_MS);

        assertThat(storedAtStart()).contains(TrustedTime.of(writtenMs));
    }

    private Optional<TrustedTime> storedAtStart() throws IOException {
        try (DataDirectory directory = open()) {
            return TrustedTimeWriter.stored(directory);
        }
    }

    private TrustedTimeWriter writer(DataDirectory directory) {
        return new TrustedTimeWriter(
                directory,
                () -> Optional.of(state),
                time,
                write -> {
                    writes++;
                    write.run();
                });
    }

    private DataDirectory open() throws IOException {
        return DataDirectory.open(store, ROOT, 0, time.withZone(ZoneOffset.UTC), new Random(1));
    }
}
