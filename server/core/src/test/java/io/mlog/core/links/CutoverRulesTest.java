package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.links.CutoverRules.Ends;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CutoverRulesTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final CutoverRules rules = new CutoverRules(1000);

    @Test
    void equalEndsArePromotedOnlyAfterTheQuietTime() {
        assertThat(at(0, copied(FIRST, 5))).isPresent();
        assertThat(at(999, copied(FIRST, 5))).isPresent();
        assertThat(at(1000, copied(FIRST, 5))).isEmpty();
    }

    @Test
    void aWriteToAnyPartitionRestartsTheQuietTimeEvenIfItIsCopied() {
        at(0, copied(FIRST, 5), copied(SECOND, 5));
        assertThat(at(1000, copied(FIRST, 5), copied(SECOND, 6)).orElseThrow())
                .contains("orders-1", "from 5 to 6");
        assertThat(at(1999, copied(FIRST, 5), copied(SECOND, 6))).isPresent();
        assertThat(at(2000, copied(FIRST, 5), copied(SECOND, 6))).isEmpty();
    }

    @Test
    void aNewPartitionRestartsTheQuietTime() {
        at(0, copied(FIRST, 5));
        assertThat(at(1000, copied(FIRST, 5), copied(SECOND, 0))).isPresent();
    }

    @Test
    void theDurationOfSlowRequestsIsNoQuietTime() {
        assertThat(rules.obstacle(List.of(copied(FIRST, 5)), 0, 5000)).isPresent();
        assertThat(rules.obstacle(List.of(copied(FIRST, 5)), 5001, 9000)).isPresent();
    }

    @Test
    void anyDifferenceBetweenTheEndsPreventsThePromotion() {
        at(0, copied(FIRST, 5));
        assertThat(at(1000, new Ends(FIRST, 5, 4, 4, 4)).orElseThrow())
                .contains("copied up to offset 4");
        assertThat(at(1000, new Ends(FIRST, 5, 5, 6, 6)).orElseThrow())
                .contains("has lost records");
        assertThat(at(1000, new Ends(FIRST, 5, 3, 5, 5)).orElseThrow())
                .contains("open transaction at offset 3");
        assertThat(at(1000, new Ends(FIRST, 5, 5, 5, 2)).orElseThrow())
                .contains("open transaction at offset 2");
    }

    @Test
    void aDistantSourceCanStillHaveASmallLag() {
        assertThat(CutoverRules.lagIsSmall(3000, 10)).isFalse();
        assertThat(CutoverRules.lagIsSmall(3000, 1500)).isTrue();
    }

    @Test
    void transactionsTieTopicsTogetherTransitively() {
        List<Set<String>> producers = List.of(Set.of("b", "c"), Set.of("a", "b"), Set.of("x", "y"));
        assertThat(CutoverRules.sharingTransactions(List.of("a"), producers))
                .containsExactly("b", "c");
        assertThat(CutoverRules.sharingTransactions(List.of("x", "y"), producers)).isEmpty();
    }

    private Optional<String> at(long nowMs, Ends... partitions) {
        return rules.obstacle(List.of(partitions), nowMs, nowMs);
    }

    private static Ends copied(TopicPartition partition, long end) {
        return new Ends(partition, end, end, end, end);
    }
}
