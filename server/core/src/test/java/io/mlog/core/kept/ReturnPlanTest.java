package io.mlog.core.kept;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.kept.ReturnPlan.Copy;
import io.mlog.core.kept.ReturnPlan.Range;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReturnPlanTest {
    private static final TopicId ID = new TopicId(1, 2);

    /** Broker 1 was the leader, and broker 3 was not in sync. */
    private static final KeptTopic DELETED =
            new KeptTopic(
                    ID,
                    "t",
                    new KeptTopic.Deletion(),
                    1,
                    1,
                    Map.of(),
                    List.of(new PartitionImage(0, List.of(1, 2, 3), List.of(1, 2), 1, 0, 0)),
                    Map.of());

    private static final KeptTopic SHORTENED =
            DELETED.withCause(new KeptTopic.Retention(ID, RetentionPolicy.UNLIMITED));

    /** The log began at offset 10, and the store has the offsets up to 49. */
    private static final KeptTopic TIERED =
            SHORTENED
                    .withCause(
                            new KeptTopic.Retention(ID, RetentionPolicy.UNLIMITED, Map.of(0, 10L)))
                    .withRemote(
                            Map.of(
                                    0,
                                    new RemoteLog(
                                            10,
                                            50,
                                            -1,
                                            1,
                                            1,
                                            1,
                                            new RemoteLog.Version(1, 0, 0),
                                            RemoteLog.Oldest.NONE)));

    @Test
    void theFormerLeaderReturnsExactlyTheCommittedRecords() {
        ReturnPlan plan = deleted(Set.of(3), log(1, 120, 100, true), log(2, 110, 90, false));

        assertThat(plan.isComplete()).isTrue();
        assertThat(first(plan).holders().brokers()).containsExactly(1);
        assertThat(first(plan).offsets()).isEqualTo(new Range(0, 100));
    }

    @Test
    void anInSyncFollowerSufficesAndAnOutdatedOneNeverLeads() {
        ReturnPlan plan = deleted(Set.of(1), log(2, 100, 90, false), log(3, 500, 40, false));

        assertThat(plan.isComplete()).isTrue();
        assertThat(first(plan).holders().brokers()).containsExactly(2);
    }

    @Test
    void aLogWithAHoleDoesNotLeadWhileAnotherIsIntact() {
        ReturnPlan plan = deleted(Set.of(), withHole(1, 0, 30), log(2, 100, 90, false));

        assertThat(plan.isComplete()).isTrue();
        assertThat(first(plan).holders().brokers()).containsExactly(2);
    }

    @Test
    void onlyTheOffsetsThatEveryLogLacksAreMissing() {
        assertThat(deleted(Set.of(), withHole(1, 0, 30), withHole(2, 30, 60)).isComplete())
                .isTrue();
        assertThat(first(deleted(Set.of(), withHole(1, 0, 30), withHole(2, 20, 60))).missing())
                .containsExactly(new Range(20, 30));
    }

    @Test
    void aPartitionWaitsForItsOfflineIsr() {
        ReturnPlan plan = deleted(Set.of(1, 2), log(3, 500, 40, false));

        assertThat(plan.isComplete()).isFalse();
        assertThat(first(plan).holders().brokers()).containsExactly(1, 2);
    }

    @Test
    void anOutdatedLogReturnsItsCommittedPartWhenNoOtherRemains() {
        ReturnPlan plan = deleted(Set.of(), log(3, 500, 40, false));

        assertThat(first(plan).holders().brokers()).containsExactly(3);
        assertThat(first(plan).missing()).containsExactly(new Range(40, ReturnPlan.UNKNOWN));
    }

    @Test
    void anInSyncLogThatHasLostCommittedRecordsIsNotTakenForComplete() {
        ReturnPlan plan = deleted(Set.of(), log(2, 30, 30, false), log(3, 50, 40, false));

        assertThat(plan.isComplete()).isFalse();
        assertThat(first(plan).holders().brokers()).containsExactly(3);
    }

    @Test
    void aPartitionWithoutAnyLogIsReportedAsLost() {
        assertThat(first(deleted(Set.of())).missing())
                .containsExactly(new Range(0, ReturnPlan.UNKNOWN));
    }

    @Test
    void theBrokersWithTheMostOffsetsLeadAndTheRestIsNamed() {
        List<KeptReplica> found =
                List.of(
                        piece(1, 0, 10),
                        piece(2, 5, 40),
                        piece(2, 50, 60),
                        piece(3, 5, 40),
                        piece(3, 50, 60));

        ReturnPlan plan = ReturnPlan.of(null, found, Set.of());

        assertThat(first(plan).holders().brokers()).containsExactly(2, 3);
        assertThat(first(plan).missing()).containsExactly(new Range(0, 5), new Range(40, 50));
        assertThat(plan.copies()).as("data that was set aside is never joined").isEmpty();
    }

    @Test
    void aLocalLogNeverHidesRemoteRecords() {
        ReturnPlan.Partition plan =
                first(retention(TIERED, piece(1, 0, 45), piece(2, 5, 20), piece(2, 40, 60)));

        assertThat(plan.holders().brokers()).containsExactly(2);
        assertThat(plan.offsets()).isEqualTo(new Range(10, 60));
        assertThat(plan.missing()).containsExactly(new Range(0, 10));
    }

    @Test
    void removedOffsetsThatNoBrokerHasKeptAreNamedAtBothEnds() {
        KeptReplica liveStart = piece(2, 90, 90);

        assertThat(first(retention(SHORTENED, piece(1, 20, 60), liveStart)).missing())
                .containsExactly(new Range(0, 20), new Range(60, 90));
        assertThat(first(retention(SHORTENED, liveStart)).missing())
                .containsExactly(new Range(0, 90));
        assertThat(retention(SHORTENED, piece(1, 0, 90), liveStart).isComplete()).isTrue();
    }

    @Test
    void localRecordsBelowTheStartOfTheRemoteLogAreNamedAsMissing() {
        RemoteLog stored =
                new RemoteLog(
                        10, 50, -1, 1, 1, 1, new RemoteLog.Version(1, 0, 0), RemoteLog.Oldest.NONE);
        KeptTopic kept =
                DELETED.withCause(new KeptTopic.Retention(ID, RetentionPolicy.UNLIMITED))
                        .withRemote(Map.of(0, stored));

        ReturnPlan.Partition plan = first(ReturnPlan.of(kept, List.of(piece(1, 0, 60)), Set.of()));

        assertThat(plan.offsets()).isEqualTo(new Range(10, 60));
        assertThat(plan.missing()).containsExactly(new Range(0, 10));
    }

    @Test
    void theBrokerWithTheNewestRecordsCopiesWhatOthersHaveKept() {
        ReturnPlan plan =
                retention(
                        SHORTENED,
                        piece(1, 0, 40),
                        piece(2, 30, 45),
                        piece(3, 10, 20),
                        piece(3, 50, 60));

        assertThat(first(plan).holders().brokers()).containsExactly(3);
        assertThat(first(plan).offsets()).isEqualTo(new Range(0, 60));
        assertThat(first(plan).missing()).containsExactly(new Range(45, 50));
        assertThat(plan.copies())
                .containsExactly(
                        new Copy(0, 3, 1, 0, 10),
                        new Copy(0, 3, 1, 20, 40),
                        new Copy(0, 3, 2, 30, 45));
    }

    @Test
    void nothingIsCopiedIfNoMoreWouldComeBack() {
        ReturnPlan alike = retention(SHORTENED, piece(1, 0, 40), piece(2, 0, 40), piece(3, 0, 30));
        ReturnPlan stored = retention(TIERED, piece(1, 10, 45), piece(2, 45, 60));

        assertThat(first(alike).holders().brokers()).containsExactly(1, 2);
        assertThat(List.of(alike, stored)).allMatch(it -> it.isComplete() && it.copies().isEmpty());
    }

    @Test
    void noRangeIsCopiedWhoseHoleWouldHideRemoteRecords() {
        ReturnPlan plan = retention(TIERED, piece(1, 10, 20), piece(1, 40, 55), piece(2, 55, 60));

        assertThat(plan.isComplete()).isTrue();
        assertThat(plan.copies()).containsExactly(new Copy(0, 2, 1, 40, 55));
    }

    private static ReturnPlan retention(KeptTopic entry, KeptReplica... logs) {
        return ReturnPlan.of(entry, List.of(logs), Set.of());
    }

    private static ReturnPlan deleted(Set<Integer> unreachable, KeptReplica... logs) {
        return ReturnPlan.of(DELETED, List.of(logs), unreachable);
    }

    private static ReturnPlan.Partition first(ReturnPlan plan) {
        return plan.partitions().getFirst();
    }

    private static KeptReplica log(int broker, long end, long committed, boolean exact) {
        return new KeptReplica(
                broker, ID, "t", 0, KeptReplica.Kind.DELETED, 0, end, committed, exact, 0, end);
    }

    private static KeptReplica withHole(int broker, long from, long to) {
        return new KeptReplica(
                broker,
                ID,
                "t",
                0,
                KeptReplica.Kind.DELETED,
                0,
                100,
                100,
                broker == 1,
                0,
                100,
                List.of(new OffsetGap(from, to)));
    }

    private static KeptReplica piece(int broker, long start, long end) {
        return new KeptReplica(
                broker, ID, "t", 0, KeptReplica.Kind.TRUNCATED, start, end, start, false, 0, 1);
    }
}
