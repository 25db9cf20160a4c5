package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.TestSettings;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.KeptSegment;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every replica holds the committed records that a shortened retention removes, and no others. */
final class KeptSegmentsTest extends ThreeReplicas {
    @BeforeEach
    void replicateTwoRecords() {
        lead(1, 1);
        produce(leader, "a", "b");
        for (Node follower : List.of(second, third, second)) {
            follower.catchUpWith(leader);
        }
        List.of(leader, second, third).forEach(each -> each.holds = true);
    }

    @Test
    void aFollowerHoldsWhatItsLeaderHasExpired() throws IOException {
        expire(leader);
        produce(leader, "c");
        second.catchUpWith(leader);

        assertThat(held(leader)).containsExactly("0-2");
        assertThat(held(second)).containsExactly("0-2");
    }

    @Test
    void aFollowerWhoseMetadataLagsStillHoldsWhatTheLeaderExpires() throws IOException {
        second.holds = false;
        shortenRetention(leader);
        leader.partition.maintenance().clean(() -> second.holds);
        produce(leader, "c");
        second.catchUpWith(leader);
        third.catchUpWith(leader);
        second.catchUpWith(leader);

        second.holds = true;
        time.pass(1000);
        leader.partition.maintenance().clean(() -> second.holds);
        produce(leader, "d");
        second.catchUpWith(leader);

        assertThat(held(second)).containsExactly("0-3");
    }

    @Test
    void aPurgeAfterAFailoverExcludesNoRecordsThatMatchTheLeaders() throws IOException {
        produce(leader, "c", "d", "e");
        third.fetchFrom(leader);
        third.flush();
        second.catchUpWith(leader);
        // The records are committed while the third broker is outside the ISR.
        leader.image(1, 1, 2, 1, 1, 2);
        second.catchUpWith(leader);
        assertThat(second.partition.highWatermark()).isEqualTo(5);
        assertThat(third.partition.highWatermark()).isEqualTo(2);
        second.image(2, 2, 3, 1, 2);
        third.image(2, 2, 3, 1, 2);

        third.holds = false;
        var _ = second.deleteBefore(3);
        third.catchUpWith(second);
        third.holds = true;
        expire(second);
        produce(second, "f");
        third.catchUpWith(second);

        assertThat(held(third)).containsExactly("3-5");
    }

    @Test
    void aFollowerThatWasOfflineHoldsItsRecordsWhenItsLogIsReset() throws IOException {
        third.checkpoint();
        third.crash(Crash.POWER);
        all(2, 2, 1, 1);
        produce(leader, "c");
        expire(leader);

        third.catchUpWith(leader);

        assertThat(third.partition.log().logStartOffset()).isEqualTo(3);
        assertThat(held(third)).containsExactly("0-2");
    }

    @Test
    void anUncommittedTailIsNotHeldWhenTheLogIsReset() throws IOException {
        replaceTheLeadersTailWith("c", "d");

        assertThat(leader.partition.log().logStartOffset()).isEqualTo(4);
        assertThat(held(leader)).containsExactly("0-2");
    }

    @Test
    void anUncommittedTailThatEndsAtTheLeadersLogStartIsNotHeld() throws IOException {
        replaceTheLeadersTailWith("c");

        assertThat(leader.partition.log().logStartOffset()).isEqualTo(3);
        assertThat(held(leader)).isSubsetOf("0-2");
    }

    @Test
    void deleteRecordsDeletesNothingBeforeTheErasureIsRecorded() {
        List<Long> floors = new ArrayList<>();
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        leader.records.eraseBy((_, offset) -> {
            floors.add(offset);
            return recorded;
        });

        var _ = leader.deleteBefore(-1);
        assertThat(floors).containsExactly(2L);
        assertThat(leader.partition.log().logStartOffset()).isZero();

        recorded.complete(null);
        assertThat(leader.partition.log().logStartOffset()).isEqualTo(2);
    }

    @Test
    void deleteRecordsFailsIfTheErasureCannotBeRecorded() {
        leader.records.eraseBy((_, _) ->
                CompletableFuture.failedFuture(
                        new MlogException(ErrorCode.NOT_CONTROLLER, "no controller")));

        assertThat(leader.deleteBefore(1)).isCompletedExceptionally();
        assertThat(leader.partition.log().logStartOffset()).isZero();
    }

    /** The first broker returns after the second has committed and expired other records. */
    private void replaceTheLeadersTailWith(String... values) {
        produce(leader, "never committed");
        second.image(2, 2, 2, 1, 2);
        leader.image(2, 2, 2, 1, 2);
        produce(second, values);
        expire(second);
        leader.catchUpWith(second);
        leader.partition.maintenance().clean();
    }

    private void expire(Node leading) {
        shortenRetention(leading);
        assertThat(leading.partition.maintenance().clean()).isPositive();
    }

    private void shortenRetention(Node leading) {
        leading.partition.update(
                new PartitionSettings(TestSettings.of(Map.of("retention.ms", "7"))),
                LogConfig.DEFAULT);
        time.pass(1000);
    }

    private static List<String> held(Node node) throws IOException {
        List<String> ranges = new ArrayList<>();
        node.partition
                .log()
                .kept()
                .handOver(files ->
                        files.stream()
                                .map(file ->
                                        KeptSegment.of(file, KeptSegment.IN_LOG_DIRECTORY)
                                                .orElseThrow())
                                .forEach(
                                        it -> ranges.add(it.startOffset() + "-" + it.endOffset())));
        return ranges;
    }
}
