package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.links.OffsetCopy.Offset;
import io.mlog.core.links.OffsetCopy.Partition;
import io.mlog.core.links.OffsetCopy.Seen;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetCopyTest {
    private static final TopicPartition A = new TopicPartition("a", 0);
    private static final TopicPartition B = new TopicPartition("b", 0);

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # case | promoted | moved before | source was | source | local was | local | moved | commit
                    first copy                       | false | false |   | 5 |   | -1 | false | 5
                    no change                        | false | false | 5 | 5 | 5 | 5  | false |
                    reset on the source              | false | false | 5 | 2 | 5 | 5  | false | 2
                    local commit                     | false | false | 5 | 6 | 5 | 9  | true  |
                    moved early                      | false | true  | 5 | 5 | 9 | 9  | true  |
                    moved early, new controller      | false | true  |   | 5 |   | 9  | true  |
                    local trial                      | false | true  | 5 | 6 | 9 | 9  | false | 6
                    deleted after a trial            | false | true  | 5 | 5 | 9 | -1 | false | 5
                    old offset under a reverse link  | false | false |   | 5 |   | 9  | false | 5
                    still on the source              | true  | false | 5 | 6 | 5 | 5  | false | 6
                    the same, new controller         | true  | false |   | 6 |   | 5  | false | 6
                    local reset                      | true  | false | 5 | 5 | 5 | 1  | true  |
                    local deletion                   | true  | false | 5 | 5 | 5 | -1 | true  |
                    local progress, new controller   | true  | false |   | 5 |   | 9  | true  |
                    late commit on the source        | true  | true  | 5 | 8 | 1 | 1  | true  |
                    """)
    void aGroupFollowsTheSourceUntilItMoves(
            String name,
            boolean promoted,
            boolean movedBefore,
            @Nullable Long sourceWas,
            long source,
            @Nullable Long localWas,
            long local,
            boolean moved,
            @Nullable Long commit) {
        Optional<Seen> seen =
                sourceWas == null || localWas == null
                        ? Optional.empty()
                        : Optional.of(new Seen(sourceWas, localWas, localWas, promoted));

        assertThat(
                        OffsetCopy.decide(
                                movedBefore,
                                false,
                                List.of(
                                        new Partition(
                                                A, promoted, 100, at(source), at(local), seen))))
                .as(name)
                .isEqualTo(
                        new OffsetCopy(moved, commit == null ? Map.of() : Map.of(A, at(commit))));
    }

    @Test
    void onlyACappedOffsetLosesItsEpoch() {
        List<Partition> partitions =
                List.of(
                        new Partition(A, false, 7, at(7), Offset.ABSENT, Optional.empty()),
                        new Partition(B, false, 7, at(8), Offset.ABSENT, Optional.empty()));

        assertThat(OffsetCopy.decide(false, false, partitions).commits())
                .isEqualTo(Map.of(A, at(7), B, new Offset(7, -1, "note")));
        assertThat(OffsetCopy.decide(false, true, partitions))
                .isEqualTo(new OffsetCopy(true, Map.of()));
    }

    @Test
    void anUnconfirmedCommitOfTheLinkIsNoLocalCommit() {
        Partition partition =
                new Partition(A, true, 100, at(8), at(6), Optional.of(new Seen(6, 5, 6, true)));

        assertThat(OffsetCopy.decide(false, false, List.of(partition)))
                .isEqualTo(new OffsetCopy(false, Map.of(A, at(8))));
    }

    @Test
    void afterAPartialCutoverAMovedGroupFollowsOnlyInTheOtherTopics() {
        List<Partition> partitions =
                List.of(
                        new Partition(
                                A,
                                true,
                                100,
                                at(5),
                                at(200),
                                Optional.of(new Seen(5, 200, 200, true))),
                        new Partition(
                                B,
                                false,
                                100,
                                at(8),
                                at(6),
                                Optional.of(new Seen(6, 6, 6, false))));

        assertThat(OffsetCopy.decide(true, false, partitions))
                .isEqualTo(new OffsetCopy(true, Map.of(B, at(8))));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no round saw the commits, false, 10, 10",
        "a round saw the local commit, true, 10, 11",
        "a round saw both commits, true, 20, 11"
    })
    void aTopicThatFollowsAgainTakesTheOffsetOfTheSource(
            String name, boolean movedBefore, long sourceWas, long localWas) {
        Seen seen = new Seen(sourceWas, localWas, localWas, false).afterPromotion();
        Partition partition = new Partition(A, false, 100, at(20), at(11), Optional.of(seen));

        assertThat(OffsetCopy.decide(movedBefore, false, List.of(partition)))
                .as(name)
                .isEqualTo(new OffsetCopy(false, Map.of(A, at(20))));
    }

    @Test
    void aLocalCommitCountsAgainOnceTheOffsetHasFollowedTheSource() {
        Seen promoted =
                new Partition(A, true, 100, at(20), at(11), Optional.empty()).seen(11, true);
        Partition adopted = new Partition(A, false, 100, at(20), at(11), Optional.of(promoted));
        Partition afterDryRun =
                new Partition(A, false, 100, at(20), at(11), Optional.of(adopted.seen(11, false)));
        Partition afterCopy =
                new Partition(A, false, 100, at(20), at(30), Optional.of(adopted.seen(20, true)));

        assertThat(OffsetCopy.decide(true, false, List.of(afterDryRun)))
                .isEqualTo(new OffsetCopy(false, Map.of(A, at(20))));
        assertThat(OffsetCopy.decide(false, false, List.of(afterCopy)))
                .isEqualTo(new OffsetCopy(true, Map.of()));
    }

    @Test
    void aCappedOffsetOfAMovedGroupAdvancesWithTheRecords() {
        Partition promoted =
                new Partition(
                        A, true, 100, at(5), at(200), Optional.of(new Seen(5, 200, 200, true)));
        Partition lagging =
                new Partition(B, false, 7, at(9), at(6), Optional.of(new Seen(6, 6, 6, false)));
        Partition caughtUp =
                new Partition(
                        B, false, 100, at(9), lagging.wanted(), Optional.of(lagging.seen(7, true)));

        assertThat(OffsetCopy.decide(true, false, List.of(promoted, caughtUp)))
                .isEqualTo(new OffsetCopy(true, Map.of(B, at(9))));
    }

    private static Offset at(long offset) {
        return new Offset(offset, 3, "note");
    }
}
