package io.mlog.broker.disk;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecurringTest {
    private static final long START = MILLISECONDS.toNanos(-1_000);

    private final Recurring every5s = new Recurring(5_000, START);

    private static long after(long ms) {
        return START + MILLISECONDS.toNanos(ms);
    }

    @Test
    void itIsDueOnceEachTime() {
        assertThat(every5s.take(after(4_999))).isFalse();
        assertThat(every5s.waitNanos(after(4_999))).isEqualTo(MILLISECONDS.toNanos(1));
        assertThat(every5s.take(after(5_000))).isTrue();
        assertThat(every5s.take(after(5_000))).isFalse();
        assertThat(every5s.waitNanos(after(5_000))).isEqualTo(MILLISECONDS.toNanos(5_000));
    }

    @Test
    void whoComesLateDoesNotMoveTheNextTime() {
        assertThat(every5s.take(after(7_600))).isTrue();
        assertThat(every5s.take(after(9_999))).isFalse();
        assertThat(every5s.take(after(10_000))).isTrue();
    }

    @Test
    void whatWasMissedIsLeftOut() {
        assertThat(every5s.waitNanos(after(21_000))).isZero();
        assertThat(every5s.take(after(21_000))).isTrue();
        assertThat(every5s.take(after(24_999))).isFalse();
        assertThat(every5s.take(after(25_000))).isTrue();
    }
}
