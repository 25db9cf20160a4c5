package io.mlog.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DeliveryCheckTest {
    private static DeliveryCheck.Faults faults(List<Integer> acknowledged, List<Integer> log) {
        DeliveryCheck check = new DeliveryCheck(100);
        acknowledged.forEach(check::acknowledged);
        for (int i = 0; i < log.size(); i++) {
            check.read(100 + i, log.get(i));
        }
        return check.faults();
    }

    @Test
    void recordsThatAreReadOnceAndInOrderAreNoFault() {
        assertThat(faults(List.of(0, 1, 2), List.of(0, 1, 2)).isNone()).isTrue();
    }

    @Test
    void aRecordThatWasNotAcknowledgedMayBeInTheLogOrNot() {
        assertThat(faults(List.of(0, 3), List.of(0, 3)).isNone()).isTrue();
        assertThat(faults(List.of(0, 3), List.of(0, 2, 3, 5)).isNone()).isTrue();
    }

    @Test
    void missingDuplicatedAndReorderedRecordsAreCounted() {
        List<Integer> all = List.of(0, 1, 2, 3, 4);

        assertThat(faults(all, List.of(0, 2))).isEqualTo(new DeliveryCheck.Faults(3, 0, 0));
        assertThat(faults(all, List.of(0, 1, 2, 1, 2, 3, 4)))
                .isEqualTo(new DeliveryCheck.Faults(0, 2, 0));
        assertThat(faults(all, List.of(0, 2, 3, 1, 4)))
                .isEqualTo(new DeliveryCheck.Faults(0, 0, 1));
    }

    @Test
    void anOffsetThatASecondConsumerReadsAgainIsNotADuplicate() {
        DeliveryCheck check = new DeliveryCheck(7);
        check.acknowledged(0);
        assertThat(check.isRead()).isFalse();

        assertThat(check.read(7, 0)).isTrue();
        assertThat(check.read(7, 0)).isFalse();

        assertThat(check.isRead()).isTrue();
        assertThat(check.nextOffset()).isEqualTo(8);
        assertThat(check.faults().isNone()).isTrue();
    }

    @Test
    void theCountsAgreeWithSetsForAnyHistory() {
        for (int seed = 0; seed < 2000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Integer> acknowledged = new ArrayList<>();
            List<Integer> log = new ArrayList<>();
            for (int number = 0; number < 20; number++) {
                if (random.nextInt(3) > 0) {
                    acknowledged.add(number);
                }
                for (int copies = random.nextInt(5) / 2; copies > 0; copies--) {
                    log.add(random.nextInt(4) > 0 ? number : random.nextInt(25));
                }
            }
            if (random.nextBoolean()) {
                Collections.shuffle(acknowledged, random);
            }
            Set<Integer> missing = new HashSet<>(acknowledged);
            log.forEach(missing::remove);

            DeliveryCheck.Faults faults = faults(acknowledged, log);

            assertThat(faults.missing()).as("seed %d", seed).isEqualTo(missing.size());
            assertThat(faults.duplicated()).isEqualTo(log.size() - Set.copyOf(log).size());
        }
    }
}
