package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.OffsetGap;
import io.mlog.protocol.DescribeTopic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class BrokerViewsTest {
    @Test
    void theProgressOfANewReplicaCountsOnlyTheRecordsThatItCopies() {
        assertThat(percent(Optional.empty())).contains(95L);
        assertThat(percent(uploadedTo900(false))).contains(50L);
        assertThat(percent(uploadedTo900(true))).contains(95L);
        assertThat(percent(uploadedTo900(true), new OffsetGap(100, 900))).contains(75L);
    }

    private static Optional<DescribeTopic.Remote> uploadedTo900(boolean keptLocally) {
        return Optional.of(
                new DescribeTopic.Remote(0, 900, 1, 0, 0, false, keptLocally, Optional.empty()));
    }

    /** Of a follower that lacks 50 of 1000 records. */
    private static Optional<Long> percent(
            Optional<DescribeTopic.Remote> remote, OffsetGap... gaps) {
        List<DescribeTopic.Follower> followers =
                List.of(new DescribeTopic.Follower("node-2", false, 50, 0));
        return BrokerViews.percent(
                List.of("node-2"),
                new DescribeTopic.Log(
                        0,
                        1000,
                        1000,
                        1000,
                        1,
                        1,
                        followers,
                        true,
                        Optional.empty(),
                        List.of(),
                        OptionalLong.empty(),
                        List.of(),
                        remote),
                List.of(gaps));
    }
}
