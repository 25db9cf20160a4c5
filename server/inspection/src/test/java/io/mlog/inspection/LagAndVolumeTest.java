package io.mlog.inspection;

import static io.mlog.inspection.InspectedBroker.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeVolume;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.TopicHealth;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LagAndVolumeTest {
    @AutoClose private final InspectedBroker broker = new InspectedBroker();
    private final MemoryLog log = broker.addPartition("orders");

    @Test
    void lagCountsTheUnreadRecordsAndGivesTheTimeOfTheNext() {
        log.append(100, "a", "b", "c");

        assertThat(lag(1))
                .isEqualTo(
                        new DescribeLag.Lag(
                                at(0, 1), 0, 3, 2, OptionalLong.of(101), false, List.of(), false));
        assertThat(lag(3))
                .isEqualTo(
                        new DescribeLag.Lag(
                                at(0, 3), 0, 3, 0, OptionalLong.empty(), false, List.of(), false));
        assertThat(lag(9).records()).isZero();
    }

    @Test
    void deletedRecordsAreNoLag() {
        log.append(100, "a", "b", "c");
        log.startOffset = 2;

        assertThat(lag(0))
                .isEqualTo(
                        new DescribeLag.Lag(
                                at(0, 0), 2, 3, 1, OptionalLong.of(102), false, List.of(), false));
    }

    @Test
    void markersAndAbortedRecordsAtTheEndAreNoLag() {
        log.beginTransaction(100, "read");
        log.commit();
        log.beginTransaction(200, "aborted");
        log.abort();

        assertThat(lag(1).records()).isZero();
        assertThat(lags(true, at(0, 1)).getFirst().records()).isZero();

        log.append(300, "unread");
        assertThat(lag(1).nextMs()).hasValue(300);
    }

    @Test
    void anOpenTransactionBlocksOnlyAConsumerThatHasReachedIt() {
        log.append(100, "plain");
        log.beginTransaction(200, "a", "b");

        assertThat(lag(0).heldBack()).isFalse();
        assertThat(lag(1))
                .isEqualTo(
                        new DescribeLag.Lag(
                                at(0, 1), 0, 3, 2, OptionalLong.of(200), true, List.of(), false));
        assertThat(lag(2))
                .as("a read_uncommitted consumer")
                .isEqualTo(
                        new DescribeLag.Lag(
                                at(0, 2), 0, 3, 1, OptionalLong.of(201), false, List.of(), false));
    }

    @Test
    void lagInRecordsNeedsNoRead() {
        log.append(100, "a", "b");
        log.readError = ErrorCode.STORAGE_ERROR;

        assertThat(lags(false, at(0, 0))).isEmpty();
        assertThat(lags(true, at(0, 0)).getFirst().records()).isEqualTo(2);
    }

    @Test
    void lagInRecordsIsReportedWhileTheRemoteStoreIsDown() {
        log.append(100, "a", "b");
        log.remote =
                Optional.of(
                        new PartitionStatus.Remote(2, 2, 0, 0, 0, false, "", "down", false, false));
        log.readError = ErrorCode.STORAGE_ERROR;

        assertThat(lag(0))
                .isEqualTo(
                        new DescribeLag.Lag(
                                at(0, 0), 0, 2, 2, OptionalLong.empty(), false, List.of(), false));
    }

    @Test
    void followedOfflineAndUnknownPartitionsHaveNoLag() {
        broker.addPartition("orders", 2, ALL, ALL);
        broker.addPartition("orders").online = false;

        assertThat(lags(false, at(0, 0), at(1, 0), at(2, 0), at(3, 0)))
                .map(DescribeLag.Lag::at)
                .containsExactly(at(0, 0));
    }

    @Test
    void aCallerWithoutPermissionsGetsNeitherLagNorSizes() {
        Caller denied = new FakeCaller((_, _, _) -> false);

        assertThat(
                        broker.inspections
                                .lag(new DescribeLag.Request(List.of(at(0, 0)), false), denied)
                                .join()
                                .lags())
                .isEmpty();
        assertThat(broker.inspections.load(denied).join().topics()).isEmpty();
    }

    @Test
    void volumeGivesTheOffsetAtEachTimeUpToTheLastStableOffset() {
        log.append(100, "deleted", "a");
        log.append(200, "b", "c");
        log.beginTransaction(300, "open");
        log.startOffset = 1;
        var request =
                new DescribeVolume.Request("orders", List.of(0L, 150L, 200L, 201L, 400L), true, 0);

        assertThat(broker.inspections.volume(request).join().logs())
                .containsExactly(
                        new DescribeVolume.Log(
                                0,
                                1,
                                4,
                                List.of(1L, 2L, 2L, 3L, 4L),
                                OptionalLong.of(101),
                                OptionalLong.of(201),
                                List.of()));
    }

    @Test
    void aTopicsSizeCountsOnlyLedPartitions() {
        log.append(100, "deleted", "a", "b");
        log.startOffset = 1;
        broker.addPartition("orders", 2, ALL, ALL).append(100, "followed");

        assertThat(broker.inspections.load(Caller.UNRESTRICTED).join().topics())
                .containsExactly(
                        new DescribeLoad.Topic(
                                "orders",
                                2,
                                3,
                                1,
                                2,
                                3,
                                log.status().sizeBytes(),
                                0,
                                0,
                                Optional.of("healthy"),
                                Optional.of(new DescribeLoad.Retention("delete", 1000, -1))));
    }

    @Test
    void aTopicIsAsHealthyAsItsWorstPartition() {
        assertThat(health()).isEqualTo(TopicHealth.HEALTHY);
        broker.addPartition("orders", 2, ALL, ALL);
        assertThat(health())
                .as("without the other leader's response")
                .isEqualTo(TopicHealth.UNKNOWN);
        broker.addPartition("orders", 1, ALL, List.of(1, 2));
        assertThat(health()).isEqualTo(TopicHealth.UNDER_REPLICATED);
        log.problem = "a corrupt batch";
        assertThat(health()).isEqualTo(TopicHealth.LOG_ERROR);
        broker.offlineNodes.add("n2");
        assertThat(health()).isEqualTo(TopicHealth.UNDER_MIN_ISR);
        broker.addPartition("orders", -1, ALL, ALL);
        assertThat(health()).isEqualTo(TopicHealth.OFFLINE);
    }

    private TopicHealth health() {
        return TopicHealth.of(
                broker.inspections.load(Caller.UNRESTRICTED).join().topics().getFirst());
    }

    private static PartitionOffset at(int partition, long offset) {
        return new PartitionOffset("orders", partition, offset);
    }

    private DescribeLag.Lag lag(long offset) {
        return lags(false, at(0, offset)).getFirst();
    }

    private List<DescribeLag.Lag> lags(boolean recordsOnly, PartitionOffset... offsets) {
        return broker.inspections
                .lag(new DescribeLag.Request(List.of(offsets), recordsOnly), Caller.UNRESTRICTED)
                .join()
                .lags();
    }
}
