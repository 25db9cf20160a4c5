package io.mlog.core.clock;

import static io.mlog.core.clock.TrustedTime.DELAY_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.clock.ClockAgreement.Peer;
import io.mlog.core.clock.ClockAgreement.Status;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops, starts and wrong clocks of a broker, as its {@link ClockAgreement} judges them. */
class TrustedTimeTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long YEAR_MS = 365 * 24 * HOUR_MS;

    private long trueMs = 1_800_000_000_000L;
    private long uptimeMs = 1000;
    private long errorMs;
    private ClockAgreement agreement = ClockAgreement.start(wallMs(), uptimeMs, Optional.empty());

    @Test
    void aStartWithAFastClockDeletesByTheStoredTimeAndItsCorrectionLeavesNoTrace() {
        errorMs = YEAR_MS;
        restartAfter(0);
        run(HOUR_MS);

        assertThat(deletionMs()).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Gap(YEAR_MS, DELAY_MS - HOUR_MS, false));

        errorMs = 0;
        restartAfter(0);

        assertThat(status()).isEqualTo(new Status.Agreed());
        assertThat(datingMs()).isEqualTo(trueMs);
        assertThat(agreement.saved(uptimeMs)).isEqualTo(TrustedTime.of(trueMs));
    }

    @Test
    void aRealStopIsTrustedAfterADayOfRunningTimeAcrossRestarts() {
        restartAfter(YEAR_MS);
        assertThat(datingMs()).isEqualTo(trueMs);
        for (int hour = 1; hour < 24; hour++) {
            run(HOUR_MS);
            restartAfter(60_000);
        }
        run(HOUR_MS - 1);
        assertThat(deletionMs()).isEqualTo(trueMs - YEAR_MS);

        run(1);
        assertThat(deletionMs()).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Agreed());
    }

    @Test
    void aShortStopIsNoGapAndAStopOverNightIsAnOrdinaryOne() {
        restartAfter(TrustedTime.SHORT_STOP_MS);
        assertThat(deletionMs()).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Agreed());

        restartAfter(16 * HOUR_MS);
        assertThat(status()).isEqualTo(new Status.Gap(16 * HOUR_MS, DELAY_MS, true));
    }

    @Test
    void aRestartDoesNotConfirmAJump() {
        errorMs = YEAR_MS;
        run(0);
        run(2 * HOUR_MS);
        restartAfter(0);

        assertThat(deletionMs()).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Gap(YEAR_MS, DELAY_MS - 2 * HOUR_MS, false));
    }

    @Test
    void eachGapWaitsForItsOwnDay() {
        restartAfter(HOUR_MS);
        run(DELAY_MS - 1);
        errorMs = YEAR_MS;
        restartAfter(0);

        run(1);
        assertThat(deletionMs()).isEqualTo(trueMs);

        run(DELAY_MS - 2);
        assertThat(deletionMs()).isEqualTo(trueMs);
    }

    @Test
    void aCorrectionLeavesTheRealPartOfAGapWithItsDeadline() {
        errorMs = YEAR_MS;
        restartAfter(3 * HOUR_MS);
        run(HOUR_MS);
        errorMs = 0;
        run(0);

        assertThat(status()).isEqualTo(new Status.Gap(3 * HOUR_MS, DELAY_MS - HOUR_MS, true));
        assertThat(datingMs()).isEqualTo(trueMs);
    }

    @Test
    void manyStopsNeitherGrowTheStateNorStopDeletions() {
        long firstMs = trueMs;
        for (int start = 0; start < 1000; start++) {
            restartAfter(HOUR_MS);
            run(DELAY_MS / 200);
            assertThat(agreement.saved(uptimeMs).steps())
                    .hasSizeLessThanOrEqualTo(TrustedTime.MAX_STEPS);
            assertThat(trueMs - deletionMs())
                    .isGreaterThanOrEqualTo(Math.min(start, 199) * HOUR_MS);
        }

        assertThat(deletionMs()).isGreaterThan(firstMs + (trueMs - firstMs) / 2);
    }

    @Test
    void aStartWithASlowClockDatesByTheStoredTime() {
        errorMs = -YEAR_MS;
        restartAfter(0);
        run(HOUR_MS);
        restartAfter(0);
        run(HOUR_MS);

        assertThat(datingMs()).isEqualTo(trueMs);
        assertThat(agreement.stampMs(wallMs(), uptimeMs)).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Gap(-YEAR_MS, DELAY_MS - 2 * HOUR_MS, false));

        errorMs = 0;
        restartAfter(0);
        assertThat(deletionMs()).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Agreed());
    }

    @Test
    void aSlowClockAfterARealStopDatesByTheTimeAfterThatStop() {
        restartAfter(100 * HOUR_MS);
        errorMs = -YEAR_MS;
        restartAfter(0);

        assertThat(datingMs()).isEqualTo(trueMs);
    }

    @Test
    void aFastClockThatWasTrustedDeletesNothingAfterItsCorrectionAndIsThenForgotten() {
        errorMs = YEAR_MS;
        restartAfter(0);
        run(DELAY_MS);
        errorMs = 0;
        restartAfter(0);
        assertThat(deletionMs()).isEqualTo(trueMs);

        run(DELAY_MS / 2);
        restartAfter(HOUR_MS);
        run(DELAY_MS / 2);

        assertThat(agreement.saved(uptimeMs)).isEqualTo(TrustedTime.of(trueMs));
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void aClusterThatStartsWithOneWrongTimeKeepsTheStoredOne(long wrongMs) {
        errorMs = wrongMs;
        start(0);
        agreement = agreement.next(wallMs(), uptimeMs, List.of(), 2);
        assertThat(datingMs()).isGreaterThanOrEqualTo(trueMs);

        read(peer(wrongMs, 0), peer(wrongMs, 0));

        assertThat(deletionMs()).isLessThanOrEqualTo(trueMs);
        assertThat(datingMs()).isGreaterThanOrEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Gap(wrongMs, DELAY_MS, false));
    }

    @Test
    void aPeerConfirmsAStopAsFarAsItHasRun() {
        start(100 * HOUR_MS);

        read(peer(0, -100 * HOUR_MS), peer(0, -30 * HOUR_MS));
        assertThat(deletionMs()).isEqualTo(trueMs - 30 * HOUR_MS);

        read(peer(0, -100 * HOUR_MS), peer(0, 0));
        assertThat(deletionMs()).isEqualTo(trueMs);
        assertThat(status()).isEqualTo(new Status.Agreed());
    }

    @Test
    void anOutvotedClockNeverBecomesTheTrustedTime() {
        errorMs = YEAR_MS;
        read(peer(0, 0), peer(0, 0));
        pass(2 * DELAY_MS);
        read(peer(0, 0), peer(0, 0));

        assertThat(agreement.trustedMs(uptimeMs)).isEqualTo(trueMs);
    }

    @Test
    void aBrokerWithAnEmptyDiskTakesTheGapOfItsPeers() {
        agreement = ClockAgreement.start(wallMs(), uptimeMs, Optional.empty());

        agreement = agreement.next(wallMs(), uptimeMs, List.of(newPeer()), 1);
        assertThat(agreement.hasEvidence()).isFalse();

        read(newPeer(), peer(0, -YEAR_MS));
        assertThat(agreement.hasEvidence()).isTrue();
        assertThat(deletionMs()).isEqualTo(trueMs - YEAR_MS);

        read(peer(0, 0), peer(0, 0));
        assertThat(deletionMs()).isEqualTo(trueMs);
    }

    @Test
    void aBrokerWithAnEmptyDiskConfirmsNoStop() {
        restartAfter(YEAR_MS);

        read(newPeer(), newPeer());

        assertThat(deletionMs()).isEqualTo(trueMs - YEAR_MS);
    }

    @Test
    void theBrokersOfAnEmptyClusterTrustTheirClocksEvenIfOneStaysSilent() {
        agreement = ClockAgreement.start(wallMs(), uptimeMs, Optional.empty());
        ClockAgreement allResponded = agreement.next(wallMs(), uptimeMs, List.of(newPeer()), 0);
        pass(ClockAgreement.EVIDENCE_WAIT_MS);
        ClockAgreement waited = agreement.next(wallMs(), uptimeMs, List.of(newPeer()), 1);

        assertThat(List.of(allResponded, waited)).allMatch(ClockAgreement::hasEvidence);
    }

    private Peer newPeer() {
        return new Peer(trueMs - uptimeMs, ClockAgreement.NO_EVIDENCE);
    }

    private Peer peer(long clockErrorMs, long trustedErrorMs) {
        return new Peer(trueMs - uptimeMs + clockErrorMs, trueMs - uptimeMs + trustedErrorMs);
    }

    private void read(Peer... peers) {
        agreement = agreement.next(wallMs(), uptimeMs, List.of(peers), 0);
    }

    private void restartAfter(long stopMs) {
        start(stopMs);
        read();
    }

    private void start(long stopMs) {
        TrustedTime stored = agreement.saved(uptimeMs);
        trueMs += stopMs;
        uptimeMs = -77_000; // Each process has another monotonic clock.
        agreement = ClockAgreement.start(wallMs(), uptimeMs, Optional.of(stored));
    }

    private void run(long ms) {
        pass(ms);
        read();
    }

    private void pass(long ms) {
        trueMs += ms;
        uptimeMs += ms;
    }

    private long deletionMs() {
        return agreement.deletionMs(wallMs(), uptimeMs);
    }

    private long datingMs() {
        return agreement.datingMs(wallMs(), uptimeMs);
    }

    private Status status() {
        return agreement.status(wallMs(), uptimeMs);
    }

    private long wallMs() {
        return trueMs + errorMs;
    }
}
