package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplayedOffsetsTest {
    @Test
    void theStoredFormIsStable() {
        ReplayedOffsets offsets = new ReplayedOffsets(10, "replayed:2,1,4,3");

        assertThat(LongStream.range(0, 21).filter(each -> offsets.nextPending(each) == each))
                .containsExactly(10L, 11L, 13L, 14L, 15L, 16L, 20L);
        assertThat(offsets.metadata()).isEqualTo("replayed:2,1,4,3");
    }

    @Test
    void otherMetadataMarksNothingAsReplayed() {
        for (String metadata : List.of("", "2,1", "replayed:", "replayed:-5,9", "replayed:1,x")) {
            ReplayedOffsets offsets = new ReplayedOffsets(10, metadata);
            assertThat(offsets.nextPending(0)).isEqualTo(10);
            assertThat(offsets.metadata()).isEmpty();
        }
    }

    @Test
    void exactlyTheUnselectedLettersStayPending() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<Long> own =
                    LongStream.range(0, 60).filter(each -> random.nextBoolean()).boxed().toList();
            TreeSet<Long> pending = new TreeSet<>(own);
            ReplayedOffsets offsets = new ReplayedOffsets(0, "");
            for (int page = 0; page < 20; page++) {
                long from = random.nextInt(60);
                long to = from + 1 + random.nextLong(60 - from);
                List<Long> letters = List.copyOf(pending.subSet(from, to));
                Set<Long> sent =
                        letters.stream()
                                .filter(each -> random.nextInt(3) == 0)
                                .collect(Collectors.toSet());
                offsets.record(from, to, letters, sent);
                pending.removeAll(sent);
                ReplayedOffsets stored = offsets.copy();
                assertThat(own.stream().filter(each -> stored.nextPending(each) == each))
                        .as("seed %s", seed)
                        .containsExactlyElementsOf(pending);
            }
            offsets.record(0, 60, List.copyOf(pending), pending);
            assertThat(offsets.nextPending(0)).as("seed %s", seed).isEqualTo(60);
            assertThat(offsets.metadata()).isEmpty();
        }
    }
}
