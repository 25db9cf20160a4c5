package io.mlog.core.replication;

import static io.mlog.core.replication.DiskTrust.NO_WRITE;
import static io.mlog.core.replication.DiskTrust.Verdict.FULL;
import static io.mlog.core.replication.DiskTrust.Verdict.SOUND;
import static io.mlog.core.replication.DiskTrust.Verdict.STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.DiskTrust.Verdict;
import org.junit.jupiter.api.Test;

class DiskTrustTest {
    private static final long LOOK_MS = 500;

    private long nowMs = 1_000_000;
    private long writes;
    private final DiskTrust trust = new DiskTrust(nowMs);

    private Verdict look(long write, boolean full) {
        nowMs += LOOK_MS;
        return trust.look(write, full, nowMs);
    }

    private Verdict hangs(long ms) {
        long write = ++writes;
        Verdict last = look(write, false);
        for (long passed = 0; passed < ms; passed += LOOK_MS) {
            last = look(write, false);
        }
        return last;
    }

    private Verdict isFull(long ms) {
        Verdict last = SOUND;
        for (long passed = 0; passed < ms; passed += LOOK_MS) {
            last = look(NO_WRITE, true);
        }
        return last;
    }

    private Verdict works(long ms) {
        Verdict last = SOUND;
        for (long passed = 0; passed < ms; passed += LOOK_MS) {
            last = look(++writes, false);
        }
        return last;
    }

    @Test
    void aWriteThatDoesNotEndLosesTheTrustAfterFiveSecondsAndNotBefore() {
        assertThat(hangs(4500)).isEqualTo(SOUND);
        assertThat(look(writes, false)).isEqualTo(STALLED);
    }

    @Test
    void aFullDiskLosesItAfterFiveSecondsAndNotBefore() {
        assertThat(isFull(4500)).isEqualTo(SOUND);
        assertThat(isFull(500)).isEqualTo(FULL);
    }

    @Test
    void aSlowDiskThatGetsOnKeepsIt() {
        for (int i = 0; i < 20; i++) {
            assertThat(hangs(4000)).isEqualTo(SOUND);
        }
    }

    @Test
    void itIsWonBackByFiveSecondsOfWritesThatEnd() {
        hangs(20_000);
        assertThat(works(4500)).isEqualTo(STALLED);
        assertThat(works(500)).isEqualTo(SOUND);

        isFull(20_000);
        assertThat(look(NO_WRITE, false)).isEqualTo(FULL);
        assertThat(works(4500)).isEqualTo(SOUND);
    }

    @Test
    void aDiskThatStopsAgainAndAgainDoesNotWinItBackInBetween() {
        hangs(5000);
        for (int i = 0; i < 10; i++) {
            assertThat(works(3000)).isEqualTo(STALLED);
            assertThat(hangs(2000)).isEqualTo(STALLED);
        }
    }

    @Test
    void aPauseOfTheProcessIsNotTheDisks() {
        long write = ++writes;
        look(write, true);
        nowMs += 60_000;

        assertThat(look(write, true)).isEqualTo(SOUND);
    }
}
