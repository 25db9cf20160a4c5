package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.links.CopyRules.Comparison;
import io.mlog.core.links.CopyRules.Gap;
import io.mlog.core.links.CopyRules.Placement;
import io.mlog.core.replication.EpochEnd;
import io.mlog.model.OffsetAndEpoch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyRulesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same epoch continues,               0,  60,  3, 60,  3, AGREES",
        "the epoch ended at the log end,         0,  60,  5, 50,  3, AGREES",
        "a new leader's high watermark is lower, 0,  40,  5, 50,  3, AGREES",
        "the source has deleted the whole copy,  50, 60,  5, 20,  1, AGREES",
        "the tail is lost,                       0,  49,  3, 49,  3, DIVERGED",
        "the tail is lost and has grown again,   0,  90,  5, 49,  3, DIVERGED",
        "the source never had the last epoch,    0,  90,  5, 70,  2, DIVERGED",
        "the source's epochs have gone back,     50, 90,  2, -1, -1, DIVERGED",
        "an old message format,                  0,  50,  3, -1, -1, WITHOUT_EPOCHS",
        "an old message format without its tail, 0,  49,  3, -1, -1, DIVERGED"
    })
    void aLogThatEndsAtOffset50InEpoch3IsComparedByItsEpoch(
            String situation,
            long start,
            long end,
            int epoch,
            long epochEnd,
            int endedEpoch,
            Comparison expected) {
        assertThat(CopyRules.compare(at(50, 3), start, at(end, epoch), at(epochEnd, endedEpoch)))
                .as(situation)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 25, 20, false",
        "20, 25, 20, false",
        "20, 20, 40, false",
        "19, 25, 20, true",
        "20, 21, 21, true"
    })
    void aCopyIsOvertakenOnlyIfItsNextBatchIsDeleted(
            long logEnd, long start, long first, boolean expected) {
        assertThat(CopyRules.isOvertaken(logEnd, start, first)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 9, false, ALREADY_COPIED",
        "10, 10, false, NEXT",
        "11, 20, true, AFTER_HOLE",
        "9, 10, true, NEXT",
        "9, 10, false, OVERLAPS"
    })
    void onlyAGapBatchMayOverlapTheLogEnd(long base, long last, boolean gap, Placement expected) {
        assertThat(CopyRules.place(10, base, last, gap)).isEqualTo(expected);
    }

    @Test
    void everyOffsetOfEveryHoleGetsTheEpochThatItsRecordHad() {
        List<Integer> epochs = List.of(0, 0, 2, 3, 3, 3, 7, 1_000_007, 1_000_007, 1_000_009);
        Map<Integer, Integer> starts = new HashMap<>();
        epochs.forEach(epoch -> starts.put(epoch, epochs.indexOf(epoch)));
        for (int from = 0; from < epochs.size(); from++) {
            for (int to = from + 1; to < epochs.size(); to++) {
                for (int nextEpoch : List.of(epochs.get(to), epochs.getLast())) {
                    List<Integer> copied = new ArrayList<>(epochs.subList(0, from));
                    for (Gap gap :
                            CopyRules.gaps(
                                    at(from, from == 0 ? -1 : epochs.get(from - 1)),
                                    0,
                                    at(to, nextEpoch),
                                    source(starts))) {
                        assertThat(gap.endOffset()).isGreaterThan(copied.size());
                        copied.addAll(
                                Collections.nCopies(
                                        (int) gap.endOffset() - copied.size(), gap.leaderEpoch()));
                    }
                    assertThat(copied).isEqualTo(epochs.subList(0, to));
                }
            }
        }
    }

    @Test
    void offsetsOfForgottenEpochsGetThePrecedingEpoch() {
        assertThat(CopyRules.gaps(at(0, -1), 25, at(40, 6), source(Map.of(4, 25, 6, 30))))
                .containsExactly(new Gap(25, 0), new Gap(30, 4), new Gap(40, 6));
        assertThat(CopyRules.gaps(at(10, 2), 0, at(40, 1_000_000), source(Map.of(1_000_000, 30))))
                .containsExactly(new Gap(30, 2), new Gap(40, 1_000_000));
        assertThat(CopyRules.gaps(at(10, 0), 0, at(40, 6), _ -> EpochEnd.NONE))
                .containsExactly(new Gap(40, 0));
    }

    @Test
    void aHoleWithinOneEpochOrBelowTheLogStartNeedsNoRequest() {
        IntFunction<OffsetAndEpoch> none =
                _ -> {
                    throw new AssertionError("a request was sent");
                };
        assertThat(CopyRules.gaps(at(10, 3), 0, at(40, 3), none)).containsExactly(new Gap(40, 3));
        assertThat(CopyRules.gaps(at(0, -1), 25, at(20, 3), none)).containsExactly(new Gap(20, 0));
    }

    @Test
    void tombstonesCanBeMissedOnlyByALaggingCopyThatHasRecords() {
        assertThat(CopyRules.mayMissTombstones(10, 0, 101, 100)).isTrue();
        assertThat(CopyRules.mayMissTombstones(10, 0, 100, 100)).isFalse();
        assertThat(CopyRules.mayMissTombstones(10, 10, 101, 100)).isFalse();
    }

    /** Responds to a few OffsetForLeaderEpoch requests, given the first offset of each epoch. */
    private static IntFunction<OffsetAndEpoch> source(Map<Integer, Integer> starts) {
        NavigableMap<Integer, Integer> sorted = new TreeMap<>(starts);
        AtomicInteger requests = new AtomicInteger();
        return epoch -> {
            assertThat(requests.incrementAndGet()).isLessThanOrEqualTo(starts.size() + 1);
            return at(
                    sorted.higherEntry(epoch).getValue(),
                    Objects.requireNonNullElse(sorted.floorKey(epoch), epoch));
        };
    }

    private static OffsetAndEpoch at(long offset, int epoch) {
        return new OffsetAndEpoch(offset, epoch);
    }
}
