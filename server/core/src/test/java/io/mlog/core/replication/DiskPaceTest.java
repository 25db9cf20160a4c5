package io.mlog.core.replication;

import static io.mlog.core.replication.DiskPace.Speed.HEALTHY;
import static io.mlog.core.replication.DiskPace.Speed.RECOVERING;
import static io.mlog.core.replication.DiskPace.Speed.SLOW;
import static io.mlog.core.replication.DiskPace.Speed.UNCERTAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.DiskPace.Speed;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskPaceTest {
    private long nowMs = 1_000_000;
    private final DiskPace pace = new DiskPace(nowMs);

    /** The speeds that are seen while each write takes {@code eachMs}. */
    private List<Speed> writes(long eachMs, long totalMs) {
        List<Speed> seen = new ArrayList<>();
        long first = nowMs * 1000;
        for (long passed = 0; passed < totalMs; passed += 500) {
            nowMs += 500;
            long write = first + passed / eachMs;
            seen.add(pace.look(write, write, nowMs));
        }
        return seen;
    }

    @Test
    void aDiskIsHealthyOnlyWhileNearlyAllRecentWritesAreQuick() {
        assertThat(writes(5, 8500)).containsOnly(UNCERTAIN);
        assertThat(writes(5, 5000)).containsOnly(HEALTHY);
        assertThat(writes(1000, 2000)).containsOnly(HEALTHY);
        assertThat(writes(1000, 1000)).endsWith(UNCERTAIN);
        assertThat(writes(5, 7500)).containsOnly(UNCERTAIN);
    }

    @Test
    void aDiskIsSlowOnlyAfterTenSecondsOfSlowWrites() {
        assertThat(writes(2000, 10_000)).containsOnly(UNCERTAIN);
        assertThat(writes(2000, 2000)).endsWith(SLOW);
        assertThat(writes(2000, 60_000)).containsOnly(SLOW);
    }

    /** Each write takes two seconds, and another one begins every half second or every second. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void overlappingSlowWritesAreNoticedAsSoon(int writers) {
        Speed speed = UNCERTAIN;
        for (long passed = 0; passed < 12_000; passed += 500) {
            nowMs += 500;
            long newest = 1 + passed * writers / 2000;
            speed = pace.look(Math.max(1, newest - writers + 1), newest, nowMs);
        }
        assertThat(speed).isEqualTo(SLOW);
    }

    @Test
    void writesBetweenQuickAndSlowDecideNothing() {
        assertThat(writes(800, 60_000)).containsOnly(UNCERTAIN);
    }

    @Test
    void oneStallAndShortBurstsAreNoSlowDisk() {
        assertThat(writes(60_000, 60_000)).doesNotContain(SLOW);
        for (int burst = 0; burst < 10; burst++) {
            assertThat(writes(5, 4000)).doesNotContain(SLOW, RECOVERING);
            assertThat(writes(2000, 8000)).doesNotContain(SLOW, RECOVERING);
        }
    }

    @Test
    void aStarvedProcessHasNeitherASlowNorAHealthyDisk() {
        for (int look = 0; look < 100; look++) {
            nowMs += 1500;
            assertThat(pace.look(1 + look / 3, 1 + look / 3, nowMs)).isEqualTo(UNCERTAIN);
        }
    }

    @Test
    void everySlowWriteRestartsTheRecovery() {
        writes(2000, 12_000);
        for (int i = 0; i < 5; i++) {
            assertThat(writes(5, 25_000)).endsWith(RECOVERING).doesNotContain(HEALTHY);
            writes(2000, 2000);
        }
        assertThat(writes(5, 30_000)).endsWith(RECOVERING, HEALTHY);
    }

    @Test
    void aRelapseDoublesTheRecoveryUpToALimitUntilTheDiskHasBeenHealthyForLong() {
        for (long seconds : new long[] {30, 60, 120, 240, 480, 960, 960}) {
            writes(2000, 12_000);
            assertThat(writes(5, seconds * 1000)).endsWith(RECOVERING, HEALTHY);
        }
        writes(5, 960_000);
        writes(2000, 12_000);
        assertThat(writes(5, 30_000)).endsWith(RECOVERING, HEALTHY);
    }
}
