package io.mlog.partitions;

import static io.mlog.core.producer.ProducerStates.RETRY_WINDOW_MS;
import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.producer.Arrival;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.fixtures.FakeCaller;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.PartitionProduced;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader of two partitions, with room for about two thousand producers. */
class ProducerBudgetTest {
    private static final int MORE_THAN_FIT = 10_000;

    private final MemoryBudget memory = new MemoryBudget(200_000);
    private final long share = memory.shareBytes(MemoryKind.PRODUCERS);
    private final MetadataImage image = withReplicas(List.of(List.of(1), List.of(1)));
    private final ProducerBudget budget = new ProducerBudget(memory, () -> image, 86_400_000);
    private PartitionFixture leader;

    @BeforeEach
    void start() throws IOException {
        leader =
                new PartitionFixture(
                        Path.of("/data"),
                        Durability.OS,
                        new MemoryFileStore(() -> 0),
                        LogConfig.DEFAULT,
                        budget::open);
    }

    @AfterEach
    void stop() {
        leader.close();
    }

    @Test
    void aNewProducerIsRejectedAtTheLimitWithTheLimitAndTheSetting() {
        int admitted = fill();

        PartitionProduced rejected = send(FIRST, admitted, 0);

        assertThat(rejected.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(rejected.message()).contains("memory limit of " + share, "MLOG_HEAP");
        assertThat(leader.partition(FIRST).log().logEndOffset()).isEqualTo(admitted);
        assertThat(used()).isGreaterThanOrEqualTo(share * 85 / 100);
    }

    @Test
    void existingProducersContinueAtTheLimitAndTheirRetriesAreRecognized() {
        int admitted = fill();

        for (int id = 0; id < admitted; id++) {
            assertThat(send(FIRST, id, 1).baseOffset()).isEqualTo(admitted + id);
        }
        sweep();

        for (int id = 0; id < admitted; id++) {
            assertThat(send(FIRST, id, 0).baseOffset()).isEqualTo(id);
        }
    }

    @Test
    void aPartitionWithFewProducersAdmitsOneWhileAnotherPartitionIsFull() {
        int admitted = fill();

        assertThat(send(SECOND, admitted, 0).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void onlyProducersThatAreIdleBeyondTheRetryWindowAreEvicted() {
        int admitted = fill();
        leader.timer.pass(RETRY_WINDOW_MS);
        long active = send(FIRST, 7, 1).baseOffset();

        sweep();
        assertThat(send(FIRST, 0, 0).baseOffset()).isZero();
        assertThat(send(FIRST, admitted, 0).error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        leader.timer.pass(1);
        sweep();
        assertThat(used()).isLessThan(share / 10);
        assertThat(send(FIRST, 7, 1).baseOffset()).isEqualTo(active);
        assertThat(send(FIRST, admitted, 0).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void idleProducersStayWhileThereIsRoom() {
        for (int id = 0; used() < share / 2; id++) {
            send(FIRST, id, 0);
        }
        leader.timer.pass(100 * RETRY_WINDOW_MS);

        sweep();

        assertThat(send(FIRST, 0, 0).baseOffset()).isZero();
    }

    @Test
    void theLimitIsThatOfTheSmallestBroker() {
        memory.smallestInCluster(memory.totalBytes() / 4);

        fill();

        assertThat(used()).isLessThan(share / 3);
    }

    @Test
    void aDeletedPartitionReturnsItsMemory() {
        fill();

        leader.partition(FIRST).maintenance().releaseProducers();

        assertThat(used()).isZero();
    }

    @Test
    void aReplayOfTooManyProducersKeepsOpenTransactionsAndLiveProducers() {
        ProducerStates states = budget.open(new TopicPartition("other", 0));
        states.appended(0, (short) 0, 0, 1, 0, 0, Arrival.REPLAYED_OLD);
        states.joined(0, 0);
        states.appended(1, (short) 0, 0, 1, 1, 0, Arrival.LIVE);

        for (int id = 2; id < 2 * MORE_THAN_FIT; id++) {
            states.appended(id, (short) 0, 0, 1, id, 0, Arrival.REPLAYED_OLD);
            assertThat(used()).isLessThanOrEqualTo(share);
        }

        assertThat(states.openEpoch(0)).isZero();
        assertThat(states.knows(1, 0)).isTrue();
        assertThat(states.knows(2, 0)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1000000, memory limit", "20000000, active producers"})
    void theProducersOfOneUserLeaveRoomForAnotherInTheSamePartition(long budgetBytes, String limit)
            throws IOException {
        leader.close();
        ProducerBudget larger =
                new ProducerBudget(new MemoryBudget(budgetBytes), () -> image, 86_400_000);
        leader =
                new PartitionFixture(
                        Path.of("/data"),
                        Durability.OS,
                        new MemoryFileStore(() -> 0),
                        LogConfig.DEFAULT,
                        larger::open);
        leader.caller = FakeCaller.user("ann");
        int id = 0;
        while (send(FIRST, id, 0).error() == ErrorCode.NONE) {
            assertThat(++id).isLessThan(3 * MORE_THAN_FIT);
        }
        assertThat(send(FIRST, id, 0).message()).contains(limit, "User:ann has reached its part");

        leader.caller = FakeCaller.user("bob");
        for (int i = 1; i <= 20; i++) {
            assertThat(send(FIRST, id + i, 0).error()).isEqualTo(ErrorCode.NONE);
        }
    }

    @Test
    void onlyAChangeOfReplicasMakesTheBudgetVisitItsPartitions() {
        ReplicaSetShares shares = new ReplicaSetShares(withReplicas(List.of(List.of(1, 2))));

        assertThat(shares.follow(withReplicas(List.of(List.of(1, 2))))).isFalse();
        assertThat(shares.follow(withReplicas(List.of(List.of(1, 3))))).isTrue();
        assertThat(shares.follow(withReplicas(List.of(List.of(1, 3), List.of(1))))).isTrue();
        assertThat(shares.follow(MetadataImage.EMPTY)).isTrue();
    }

    @Test
    void theReplicaSetsOfABrokerShareAtMostItsWholeLimit() {
        Random random = new Random(1);
        ReplicaSetShares followed = new ReplicaSetShares(MetadataImage.EMPTY);
        for (int round = 0; round < 200; round++) {
            List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3, 4, 5));
            List<List<Integer>> replicas = new ArrayList<>();
            Set<Set<Integer>> sets = new HashSet<>();
            for (int left = 1 + random.nextInt(40); left > 0; left--) {
                Collections.shuffle(brokers, random);
                replicas.add(List.copyOf(brokers.subList(0, 1 + random.nextInt(3))));
                sets.add(Set.copyOf(replicas.getLast()));
            }
            ReplicaSetShares shares = new ReplicaSetShares(withReplicas(replicas));

            assertThat(sets).allMatch(set -> shares.fraction(set) > 0);
            followed.follow(withReplicas(replicas));
            assertThat(sets).allMatch(set -> followed.fraction(set) == shares.fraction(set));
            for (int broker : brokers) {
                assertThat(
                                sets.stream()
                                        .filter(set -> set.contains(broker))
                                        .mapToDouble(shares::fraction)
                                        .sum())
                        .isLessThan(1.000_001);
            }
        }
    }

    /** Starts producers 0, 1, and so on until one is rejected; returns how many were admitted. */
    private int fill() {
        int admitted = 0;
        while (send(FIRST, admitted, 0).error() == ErrorCode.NONE) {
            assertThat(++admitted).isLessThan(MORE_THAN_FIT);
        }
        return admitted;
    }

    private PartitionProduced send(TopicPartition name, long producerId, int sequence) {
        leader.produce(
                Acks.LEADER, 5000, name, PartitionFixture.batch(producerId, 0, sequence, "v"));
        return leader.produced.removeLast();
    }

    private void sweep() {
        budget.sweep(leader.hosted, leader.timer.millis());
    }

    private long used() {
        return memory.usedBytes(MemoryKind.PRODUCERS);
    }

    /** The topic of the fixture, with these replicas for each partition. */
    private static MetadataImage withReplicas(List<List<Integer>> replicas) {
        List<PartitionImage> partitions = new ArrayList<>();
        for (List<Integer> each : replicas) {
            partitions.add(
                    new PartitionImage(partitions.size(), each, each, each.getFirst(), 0, 0));
        }
        TopicImage topic = new TopicImage(FIRST.topic(), new TopicId(1, 2), partitions, Map.of());
        return new MetadataImage(
                0,
                0,
                0,
                "",
                Map.of(topic.name(), topic),
                Map.of(topic.id(), topic.name()),
                Map.of(),
                1,
                0,
                Map.of(),
                AccessImage.EMPTY);
    }
}
