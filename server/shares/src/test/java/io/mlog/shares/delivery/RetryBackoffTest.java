package io.mlog.shares.delivery;

import static io.mlog.groups.embed.OwnGroupConfigs.RETRY_BACKOFF;
import static io.mlog.groups.embed.OwnGroupConfigs.RETRY_BACKOFF_MAX;
import static io.mlog.services.shares.Acknowledgement.ACCEPT;
import static io.mlog.services.shares.Acknowledgement.REJECT;
import static io.mlog.services.shares.Acknowledgement.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.shares.Acknowledgement;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that wait for a retry. All times are simulated. */
class RetryBackoffTest extends DeliveryScene {
    @Test
    void theWaitDoublesUpToTheMaximumAndTheLastFailureDoesNotWait() {
        configure(RETRY_BACKOFF, 1_000);
        configure(RETRY_BACKOFF_MAX, 5_000);
        deliver(1);
        int delivery = 1;
        for (int[] bounds :
                new int[][] {{1_000, 1_200}, {1_600, 2_400}, {3_200, 4_800}, {4_000, 5_000}}) {
            acknowledged("a", 0, 0, RELEASE);
            arrives("0-0#" + ++delivery, bounds[0], bounds[1]);
        }
        acknowledged("a", 0, 0, RELEASE);

        assertThat(status().discarded()).isOne();
        assertThat(status().exhaustedQuickly()).isZero();
    }

    @Test
    void separateFailuresGetDifferentWaits() {
        configure(RETRY_BACKOFF, 600_000);
        deliver(4);
        configure(RETRY_BACKOFF_MAX, 3_600_000);
        Set<Long> waits = new HashSet<>();
        for (int offset = 0; offset < 4; offset++) {
            acknowledged("a", offset, offset, RELEASE);
            waits.add(status().unfinished().get(offset).retryInMs());
            steps.pass(1);
        }

        assertThat(waits).hasSizeGreaterThan(2);
    }

    @Test
    void aWaitingRecordHoldsUpNeitherItsBatchNorLaterOnes() {
        backoff(10_000);
        log.append(5);
        exactly(2).start("a");
        acknowledged("a", 1, 1, RELEASE);
        log.append(2);

        assertThat(fetch("b")).isEqualTo("2-4 5-6");
        assertThat(acknowledge("a", 1, 1, ACCEPT)).isCompletedExceptionally();
        arrives("1-1#2", 10_000, 10_000);
    }

    @Test
    void anExpiredLockAndAClosedSessionAlsoWait() {
        backoff(10_000);
        deliver(3);
        steps.pass(LOCK_MS);
        arrives("0-2#2", 10_000, 10_000);

        var _ = deliveries.release("g", "a", JOBS);
        arrives("0-2#3", 10_000, 10_000);
    }

    @Test
    void aRecordThatNeverReachedTheWorkerDoesNotWait() {
        backoff(10_000);
        deliver(1);
        acknowledged("a", 0, 0, RELEASE);
        arrives("0-0#2", 10_000, 10_000);
        acknowledge("a", true, Acknowledgement.of(0, 0, RELEASE).asUndelivered());

        assertThat(fetch("b")).isEqualTo("0-0#2");
    }

    @Test
    void theDelayOfAReleaseReplacesTheBackoffForItsRangeOnly() {
        backoff(5_000);
        deliver(3);
        acknowledge(
                "a", true, release(0, 0), release(1, 20_000), Acknowledgement.of(2, 2, RELEASE));

        assertThat(fetch("a")).isEqualTo("0-0#2");
        arrives("2-2#2", 5_000, 5_000);
        configure(RETRY_BACKOFF, 0);
        arrives("1-1#2", 15_000, 15_000);
    }

    @Test
    void aChangedBackoffAppliesToWaitingRecords() {
        backoff(5_000);
        deliver(1);
        acknowledged("a", 0, 0, RELEASE);
        steps.pass(1_000);
        backoff(20_000);
        configure(RETRY_BACKOFF_MAX, 9_000);
        arrives("0-0#2", 8_000, 8_000);

        acknowledged("a", 0, 0, RELEASE);
        Fetch fetch = waiting().start("a");
        configure(RETRY_BACKOFF, "");
        assertThat(fetch.result).isEqualTo("0-0#3");
    }

    @Test
    void waitingRecordsAreCountedFillTheWindowAndCauseNoWork() {
        fillTheWindow();
        log.append(1);
        Fetch fetch = waiting().start("b");
        steps.pass(1_000);
        records.fetches = 0;
        steps.clockReads = 0;
        store.writes.clear();
        steps.pass(40_000);

        assertThat(fetch.result).isNull();
        assertThat(records.fetches).isZero();
        assertThat(store.writes).isEmpty();
        assertThat(steps.clockReads).as("only the broker's 400 ticks").isLessThan(450);
        assertThat(broker.usedBytes()).isGreaterThan(100L * DeliveryMemory.RECORD_BYTES);
        assertThat(status().inBackoff()).isEqualTo(100);
        assertThat(status().full()).isTrue();
        assertThat(status().unfinished().getFirst().retryInMs()).isEqualTo(3_559_000);
    }

    @Test
    void aFailoverStartsWaitsAgainAndUsesNoDelivery() {
        configure(RETRY_BACKOFF, 5_000);
        deliver(3);
        acknowledge(
                "a", true, release(0, 0), release(1, 20_000), Acknowledgement.of(2, 2, RELEASE));
        steps.pass(1_000);
        lead(1, 1);

        assertThat(fetch("a")).isEqualTo("0-0#2");
        arrives("2-2#2", 6_000, 6_000);
        arrives("1-1#2", 14_000, 16_400);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 101, 30_000, 86_400_000})
    void aStoredDelayIsRoundedUp(int delayMs) {
        assertThat(StoredWait.delayMs(StoredWait.state(delayMs)))
                .isBetween(delayMs, Math.max(100, (int) (delayMs * 1.13)));
    }

    @Test
    void aWorkerThatPollsRarelyDoesNotStartTheWaitAgain() {
        backoff(100_000);
        deliver(1);
        acknowledged("a", 0, 0, RELEASE);
        steps.pass(200_000);

        assertThat(broker.usedBytes()).as("unloaded").isZero();
        assertThat(fetch("a")).isEqualTo("0-0#2");
    }

    @Test
    void aWaitingRecordThatRetentionDeletesIsReported() {
        backoff(3_600_000);
        deliver(2);
        acknowledged("a", 0, 1, RELEASE);
        steps.pass(1_000);
        log.deleteBefore(1);

        assertThat(status().inBackoff()).isOne();
        assertThat(findings()).contains("deleted");
    }

    @ParameterizedTest
    @CsvSource({"'', 10, 2", "dlq.jobs, 10, 2", "'', 4000, 0"})
    void recordsThatUseUpTheirDeliveriesQuicklyAreCounted(
            String deadLetterTopic, int workMs, long expected) {
        configure("errors.deadletterqueue.topic.name", deadLetterTopic);
        deliver(3);
        acknowledged("a", 2, 2, REJECT);
        acknowledged("a", 0, 1, RELEASE);
        for (int delivery = 0; delivery < 8; delivery++) {
            exactly(1).start("a");
            steps.pass(workMs);
            acknowledged("a", delivery / 4, delivery / 4, RELEASE);
        }

        assertThat(status().backlog()).isZero();
        assertThat(status().exhaustedQuickly()).isEqualTo(expected);
    }

    @Test
    void quickFailuresAreRememberedForADayAfterTheWorkersStop() {
        configure("share.delivery.count.limit", 2);
        deliver(1);
        acknowledged("a", 0, 0, RELEASE);
        fetch("a");
        acknowledged("a", 0, 0, RELEASE);
        steps.pass(3_600_000);
        assertThat(status().exhaustedQuickly()).isOne();

        steps.pass(25 * 3_600_000);
        assertThat(broker.usedBytes()).isZero();
    }

    @Test
    void aPurgeOpensAWindowThatIsFullOfWaitingRecords() {
        fillTheWindow();
        log.deleteBefore(100);
        log.append(1);

        arrives("100-100", 1, 6_000);
        assertThat(findings()).contains("deleted");
    }

    @Test
    void aPurgeAfterAResetToTheEndIsNoLoss() {
        fillTheWindow();
        store.initialize(KEY, 100);
        log.deleteBefore(100);
        steps.pass(10_000);

        assertThat(findings()).isEmpty();
    }

    @Test
    void aResetEndsTheWaitsForAWorkerThatKeepsPolling() {
        fillTheWindow();
        store.initialize(KEY, 90);
        steps.pass(50_000);
        waiting().start("a");
        steps.pass(20_000);

        assertThat(fetch("a")).isEqualTo("90-99");
    }

    @Test
    void theWaitsOfADeletedGroupReleaseTheirMemory() {
        fillTheWindow();
        store.states.remove(KEY);
        steps.pass(2 * Deliveries.IDLE_MS);

        assertThat(broker.usedBytes()).isZero();
    }

    @Test
    void anUnavailableCoordinatorDoesNotStartTheWaitsAgain() {
        fillTheWindow();
        store.readFault = () -> FakeStore.Fault.REQUEST_LOST;
        steps.pass(3_590_000);

        arrives("0-99#2", 10_000, 10_000);
    }

    private void fillTheWindow() {
        backoff(3_600_000);
        configure("share.partition.max.record.locks", 100);
        deliver(100);
        acknowledged("a", 0, 99, RELEASE);
    }

    /** Equal bounds leave no room for jitter. */
    private void backoff(int ms) {
        configure(RETRY_BACKOFF, ms);
        configure(RETRY_BACKOFF_MAX, ms);
    }

    private void deliver(int count) {
        log.append(count);
        assertThat(fetch("a")).isEqualTo("0-" + (count - 1));
    }

    private static Acknowledgement release(long offset, int delayMs) {
        return Acknowledgement.of(offset, offset, RELEASE).withDelayMs(delayMs);
    }
}
