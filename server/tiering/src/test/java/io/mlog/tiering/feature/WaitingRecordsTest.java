package io.mlog.tiering.feature;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WaitingRecordsTest {
    private final WaitingRecords records = new WaitingRecords();

    @Test
    void theAgeIsThatOfTheOldestRecordThatIsNotUploaded() {
        assertThat(records.ageMs(0, 10, 1000, 100)).isOne();
        assertThat(records.ageMs(0, 20, 2000, 100)).isEqualTo(1000);
        assertThat(records.ageMs(9, 20, 3000, 100)).isEqualTo(2000);
        assertThat(records.ageMs(10, 20, 3000, 100)).isEqualTo(1000);
        assertThat(records.ageMs(20, 20, 4000, 100)).isZero();
    }

    @Test
    void aLongOutageNeverUnderstatesTheAge() {
        for (int i = 1; i <= 100; i++) {
            var _ = records.ageMs(0, i, i * 1000L, 100);
        }
        assertThat(records.ageMs(49, 100, 100_000, 100)).isBetween(50_000L, 99_000L);
    }
}
