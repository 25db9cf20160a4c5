package io.mlog.shares.delivery;

import static io.mlog.groups.embed.OwnGroupConfigs.DELIVERY_DELAY;
import static io.mlog.services.shares.Acknowledgement.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with a delivery delay of ten seconds. All times are simulated. */
class DeliveryDelayTest extends DeliveryScene {
    @BeforeEach
    void setTheDelay() {
        configure(DELIVERY_DELAY, 10_000);
    }

    @Test
    void eachBatchIsDeliveredWhenItIsOldEnoughAndRetriesAreNotDelayed() {
        append(11_000, 2);
        append(4_000, 2);
        append(0, 2);

        assertThat(fetch("a")).isEqualTo("0-1");
        acknowledged("a", 0, 0, RELEASE);
        assertThat(fetch("a")).isEqualTo("0-0#2");
        arrives("2-3", 6_000, 6_000);
        arrives("4-5", 4_000, 4_000);
    }

    @Test
    void delayedRecordsAreCountedButAreNotInFlightAndAreNotPolled() {
        append(0, 5_000);
        waiting().start("a");
        records.fetches = 0;
        steps.pass(9_000);

        assertThat(records.fetches).isZero();
        assertThat(broker.usedBytes()).isLessThan(10_000);
        assertThat(status().delayed()).isEqualTo(5_000);
        assertThat(status().full()).isFalse();
    }

    @Test
    void withoutWorkersDelayedRecordsAreFoundByTheirTime() {
        append(11_000, 2);
        append(0, 3);
        records.offsetAtTime = 2;

        assertThat(status().delayed()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, Long.MAX_VALUE})
    void missingAndFutureTimestampsCountFromTheArrival(long timestampMs) {
        log.timestampMs = timestampMs;
        log.append(1, 1);
        assertThat(fetch("a")).isEmpty();
        steps.pass(3_000);
        log.append(1);
        append(60_000, 1);

        arrives("0-1", 7_000, 7_000);
        arrives("2-3", 3_000, 3_000);
    }

    @Test
    void aWorkerThatPollsRarelyGetsARecordWithoutATimestamp() {
        log.timestampMs = -1;
        log.append(1);
        assertThat(fetch("a")).isEmpty();
        steps.pass(3 * Deliveries.IDLE_MS);

        assertThat(fetch("a")).isEqualTo("0-0");
    }

    @Test
    void aFailoverDoesNotChangeTheDelay() {
        append(0, 1);
        assertThat(fetch("a")).isEmpty();
        steps.pass(4_000);
        lead(1, 1);

        arrives("0-0", 6_000, 6_000);
    }

    @Test
    void aChangedDelayAppliesToDelayedRecords() {
        append(5_000, 1);
        append(0, 1);
        assertThat(fetch("a")).isEmpty();
        configure(DELIVERY_DELAY, 20_000);
        arrives("0-0", 15_000, 15_000);

        Fetch fetch = waiting().start("a");
        configure(DELIVERY_DELAY, "");
        assertThat(fetch.result).isEqualTo("1-1");
    }

    @Test
    void aGapDelaysNothing() {
        log.appendGap(3);
        append(11_000, 1);

        assertThat(fetch("a")).isEqualTo("0-3");
    }

    @Test
    void aDeletedGroupForgetsWhenItSawARecord() {
        log.timestampMs = -1;
        log.append(1);
        assertThat(fetch("a")).isEmpty();
        store.states.remove(KEY);
        steps.pass(2 * Deliveries.IDLE_MS);

        assertThat(broker.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "10000, delete, true",
        "10001, delete, false",
        "-1, delete, false",
        "5, compact, false"
    })
    void aRetentionThatEndsWithinTheDelayIsAProblem(String ms, String policy, boolean reported) {
        broker.topic("jobs", 2, 1, 0, Map.of("retention.ms", ms, "cleanup.policy", policy));

        assertThat(status().problem().contains("retention.ms")).isEqualTo(reported);
    }

    private void append(long ageMs, int count) {
        log.timestampMs = steps.nowMs() - ageMs;
        log.append(count);
    }
}
