package io.mlog.partitions.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.file.WholeDisk;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When one sync for all is worth it, while other programs use the disk. */
class DiskTrialsTest {
    private static final long MIB = 1 << 20;

    private long nowNanos = -5;
    private long unwrittenBytes = 400 * MIB;
    private long syncMs = 1;
    private int syncs;
    private boolean fails;

    private final DiskTrials trials =
            new DiskTrials(new Disk(), TimeUnit.MILLISECONDS.toNanos(30), () -> nowNanos);

    private final class Disk implements WholeDisk {
        @Override
        public void sync() throws IOException {
            syncs++;
            if (fails) {
                throw new IOException("somebody's write has failed");
            }
            pass(syncMs);
        }

        @Override
        public long unwrittenBytes() {
            return unwrittenBytes;
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }

    private void pass(long ms) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    @Test
    void whatWaitsForOtherDisksAllTheTimeDoesNotCount() {
        assertThat(trials.isCrowded(0)).isFalse();
        for (int i = 0; i < 50; i++) {
            pass(10);
            unwrittenBytes += 10 * MIB;
            assertThat(trials.isCrowded(0)).as("a little more each time").isFalse();
            trials.won();
        }
    }

    @Test
    void noSyncWritesTheManyBytesThatAnotherProgramHasJustWritten() {
        assertThat(trials.isCrowded(0)).isFalse();
        trials.won();
        pass(10);
        unwrittenBytes += 100 * MIB;
        assertThat(trials.isCrowded(0)).isTrue();
        trials.givenUp(false);
        pass(30_000);
        assertThat(trials.isQuickAgain(0)).isFalse();
        assertThat(syncs).isZero();

        unwrittenBytes -= 90 * MIB;
        pass(10);

        assertThat(trials.isQuickAgain(0)).isTrue();
        assertThat(syncs).isZero();
    }

    @Test
    void whatIsKeptLongerThanTheSystemKeepsAnythingIsForAnotherDisk() {
        assertThat(trials.isCrowded(0)).isFalse();
        trials.won();
        pass(10);
        unwrittenBytes += 100 * MIB;
        assertThat(trials.isCrowded(0)).isTrue();
        trials.givenUp(false);

        pass(41_000);

        assertThat(trials.isQuickAgain(0)).isTrue();
        assertThat(syncs).isEqualTo(1);
        assertThat(trials.isCrowded(0)).isFalse();
    }

    @Test
    void afterOneThatWasSlowerThanTheFilesItIsTriedLessAndLessOften() {
        assertThat(trials.isCrowded(0)).isFalse();
        trials.givenUp(true);
        syncMs = 500;
        for (int second = 0; second < 60; second++) {
            pass(1000);
            assertThat(trials.isQuickAgain(0)).isFalse();
        }
        assertThat(syncs).isBetween(4, 6);

        syncMs = 1;
        pass(60_000);
        assertThat(trials.isQuickAgain(0)).isTrue();
    }

    @Test
    void aSlowDiskOnWhichFilesPileUpIsSyncedAgainAtOnce() {
        trials.givenUp(true);
        syncMs = 60;

        assertThat(trials.isQuickAgain(DiskTrials.MANY_FILES - 1)).isFalse();
        assertThat(trials.isQuickAgain(DiskTrials.MANY_FILES)).isTrue();
    }

    @Test
    void thousandsOfFilesAreWorthTheSyncOfTheirIndexesButNotOfGigabytes() {
        trials.givenUp(false);
        unwrittenBytes += 100 * MIB;

        assertThat(trials.isQuickAgain(100)).isFalse();
        assertThat(trials.isQuickAgain(2000)).isTrue();
        pass(10);
        unwrittenBytes += 1000 * MIB;
        assertThat(trials.isQuickAgain(2000)).isFalse();
    }

    @Test
    void aTrialDoesNotSwallowAFailure() {
        trials.givenUp(true);
        fails = true;
        pass(1000);

        assertThat(trials.isQuickAgain(0)).isFalse();
        assertThat(trials.failedSyncs()).isOne();
    }
}
