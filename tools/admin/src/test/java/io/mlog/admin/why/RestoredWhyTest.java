package io.mlog.admin.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.OffsetGap;
import io.mlog.protocol.DescribeTopic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A partition with 10 records before the gap of a restore, and 5 after it. */
class RestoredWhyTest {
    private final DescribeTopic.Log corrupt =
            new DescribeTopic.Log(
                    0,
                    1005,
                    1005,
                    1005,
                    1,
                    1,
                    List.of(new DescribeTopic.Follower("n2", false, 7, 0)),
                    true,
                    Optional.of("corrupt"),
                    List.of(),
                    OptionalLong.empty(),
                    List.of(),
                    Optional.empty());

    @Test
    void theCostOfAnElectionLeavesOutTheGap() {
        var partition =
                partition(
                        Optional.empty(), List.of(candidate("n1", 1, 1005), candidate("n2", 2, 8)));

        assertThat(Candidates.sentences(partition).get(0)).startsWith("n1 has 15 records");
        assertThat(Candidates.costOfUncleanElection(partition).orElseThrow())
                .contains("lose 7 records");
    }

    @Test
    void aFollowersEndOffsetIsFoundAcrossTheGap() {
        assertThat(DamagedLeader.sentences(partition(Optional.of("n1"), List.of())))
                .contains("Records on the followers: n2 up to offset 8.");
    }

    private static DescribeTopic.Candidate candidate(String node, int epoch, long end) {
        return new DescribeTopic.Candidate(
                node, true, true, Optional.of(new DescribeTopic.Extent(epoch, 0, end, end)));
    }

    private DescribeTopic.Partition partition(
            Optional<String> leader, List<DescribeTopic.Candidate> candidates) {
        return new DescribeTopic.Partition(
                0,
                leader,
                Optional.empty(),
                2,
                List.of("n1", "n2"),
                List.of("n1"),
                Optional.of(corrupt),
                candidates,
                List.of(new OffsetGap(10, 1000)));
    }
}
