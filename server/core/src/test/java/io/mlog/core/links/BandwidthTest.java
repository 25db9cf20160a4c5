package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BandwidthTest {
    private final Bandwidth bandwidth = new Bandwidth();

    @Test
    void twoFetchersShareTheLimitEvenlyAndIdleTimeIsNotSavedUp() {
        bandwidth.limit(1_000, 0);
        long[] tickets = new long[2];
        long[] bytes = new long[2];
        for (long now = 900_000; now < 1_000_000; now += 10) {
            for (int fetcher = 0; fetcher < 2; fetcher++) {
                if (bandwidth.delayMs(tickets[fetcher], now) == 0) {
                    tickets[fetcher] = bandwidth.charge(bandwidth.requestBytes(), now);
                    bytes[fetcher] += bandwidth.requestBytes();
                }
            }
        }
        assertThat(bytes[0]).isBetween(49_000L, 51_000L);
        assertThat(bytes[1]).isBetween(49_000L, 51_000L);
    }

    @Test
    void aHigherLimitShortensAWaitThatHasBegun() {
        bandwidth.limit(1, 0);
        long ticket = bandwidth.charge(1_000, 0);
        assertThat(bandwidth.delayMs(ticket, 0)).isEqualTo(1_000_000);

        bandwidth.limit(1_000, 0);
        assertThat(bandwidth.delayMs(ticket, 0)).isEqualTo(1_000);
        bandwidth.limit(0, 0);
        assertThat(bandwidth.delayMs(ticket, 0)).isZero();
    }

    @Test
    void aNewLimitDoesNotChargeForEarlierBytes() {
        long ticket = bandwidth.charge(1_000_000, 0);
        bandwidth.limit(1, 0);
        assertThat(bandwidth.delayMs(ticket, 0)).isZero();
    }
}
