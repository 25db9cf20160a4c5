package io.mlog.core.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.quorum.Pings.Result;
import org.junit.jupiter.api.Test;

class PingWaitTest {
    private final PingWait wait = new PingWait(60, 20, 0);

    @Test
    void lateTicksLengthenTheWait() {
        assertThat(wait.tick(false, 100)).isEmpty();
        assertThat(wait.tick(false, 200)).isEmpty();
        assertThat(wait.tick(false, 300)).contains(Result.SILENT);
    }

    @Test
    void aPausedWitnessAccusesNobody() {
        assertThat(wait.tick(false, 20)).isEmpty();
        assertThat(wait.tick(false, 40)).isEmpty();
        assertThat(wait.tick(false, 1000)).contains(Result.INCONCLUSIVE);
    }

    @Test
    void aResponseCountsEvenAfterAPause() {
        assertThat(wait.tick(true, 1000)).contains(Result.RESPONDED);
    }
}
