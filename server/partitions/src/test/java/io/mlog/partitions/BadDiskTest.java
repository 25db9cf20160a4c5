package io.mlog.partitions;

import static io.mlog.core.replication.DiskTrust.Verdict.FULL;
import static io.mlog.core.replication.DiskTrust.Verdict.SOUND;
import static io.mlog.core.replication.DiskTrust.Verdict.STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.core.replication.SlowDisks;
import io.mlog.model.Acks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** What a replica does while its broker's disk takes no writes. */
class BadDiskTest extends ThreeReplicas {
    private final List<IsrProposal> proposed = new ArrayList<>();

    private void disk(Node node, Verdict verdict) {
        node.partition.disk(verdict, (name, topicId, wish) -> proposed.add(wish));
    }

    @Test
    void aLeaderHandsOverToTheOthersAgainAndAgainUntilAnotherLeads() {
        all(1, 1, 2, 1, 2, 3);
        IsrProposal toTheOthers =
                new IsrProposal(1, 1, List.of(new IsrMember(2, 20), new IsrMember(3, 30)));

        disk(leader, FULL);
        disk(leader, FULL);
        assertThat(proposed).containsExactly(toTheOthers, toTheOthers);

        all(2, 2, 2, 2, 3);
        leader.image(2, 3, 3, 2, 2, 3);
        proposed.clear();
        disk(leader, FULL);
        assertThat(proposed).isEmpty();
    }

    @Test
    void aFullDiskThatTheOthersCannotDoWithoutKeepsItsPlace() {
        all(1, 1, 2, 1, 2);

        disk(leader, FULL);
        assertThat(proposed).isEmpty();

        disk(leader, STALLED);
        assertThat(proposed).containsExactly(new IsrProposal(1, 1, List.of(new IsrMember(2, 20))));
    }

    @Test
    void aLeaderWithASlowDiskResignsAndAFollowerWithOneKeepsFetching() {
        all(1, 1, 2, 1, 2, 3);
        IsrProposals sent = (name, topicId, wish) -> proposed.add(wish);

        second.partition.slowDisks(new SlowDisks(Set.of(2), Set.of(1, 3)), sent);
        assertThat(second.partition.position()).isPresent();
        assertThat(proposed).isEmpty();

        leader.partition.slowDisks(new SlowDisks(Set.of(1), Set.of(2, 3)), sent);
        assertThat(proposed)
                .containsExactly(
                        new IsrProposal(1, 1, List.of(new IsrMember(2, 20), new IsrMember(3, 30))));
    }

    /** The system keeps writers waiting, too, and the append holds the partition's lock. */
    @Test
    void aLeaderHandsOverThoughAnAppendWaitsForTheDisk() throws Exception {
        all(1, 1, 2, 1, 2, 3);
        CountDownLatch waits = new CountDownLatch(1);
        CountDownLatch diskIsBack = new CountDownLatch(1);
        leader.disk
                .faults()
                .duringWrite(() -> {
                    waits.countDown();
                    await(diskIsBack);
                });
        Thread append = Thread.ofPlatform().start(() -> leader.produce(Acks.ALL, "a"));
        await(waits);

        disk(leader, STALLED);

        assertThat(proposed).hasSize(1);
        diskIsBack.countDown();
        append.join();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aFollowerAsksForNothingUntilTheDiskIsSoundAgain() {
        all(1, 1, 2, 1, 2, 3);
        assertThat(second.partition.position()).isPresent();

        disk(second, FULL);
        assertThat(second.partition.position()).isEmpty();

        int told = second.fetchable;
        disk(second, SOUND);
        assertThat(second.partition.position()).isPresent();
        assertThat(second.fetchable).isEqualTo(told + 1);
        disk(second, SOUND);
        assertThat(second.fetchable).isEqualTo(told + 1);
    }

    @Test
    void aFollowerThatTheOthersCannotDoWithoutGoesOnAskingUntilTheyCan() {
        all(1, 1, 2, 1, 2);
        disk(second, FULL);
        disk(third, FULL);

        assertThat(second.partition.position()).isPresent();
        assertThat(third.partition.position()).as("not in sync anyway").isEmpty();

        all(1, 2, 2, 1, 2, 3);
        assertThat(second.partition.position()).isEmpty();
    }
}
