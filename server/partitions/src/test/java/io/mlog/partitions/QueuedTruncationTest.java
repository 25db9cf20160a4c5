package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower's truncation waits for its own thread, so other partitions keep replicating. */
class QueuedTruncationTest extends ThreeReplicas {
    private final Queue<Runnable> truncations = new ArrayDeque<>();

    @BeforeEach
    void diverge() {
        secondHasATailOfItsOwn();
        lead(1, 3);
        second.truncations = truncations::add;
        second.fetchFrom(leader);
    }

    @Test
    void theFetcherDoesNotTruncateAndIsNotifiedWhenToContinue() {
        assertThat(second.partition.log().logEndOffset()).isEqualTo(4);
        assertThat(second.partition.position()).isEmpty();
        int before = second.fetchable;

        truncations.remove().run();

        assertThat(second.fetchable).isGreaterThan(before);
        assertThat(second.partition.position().orElseThrow().fetchOffset()).isEqualTo(2);
    }

    @Test
    void aReplicaThatWasElectedMeanwhileKeepsItsRecords() {
        lead(2, 4);

        truncations.remove().run();

        assertThat(second.partition.leadsNow()).isTrue();
        assertThat(second.partition.log().logEndOffset()).isEqualTo(4);
    }

    @Test
    void aRemovedReplicaIsNotTruncated() {
        second.hosted.remove(second.partition);

        truncations.remove().run();

        assertThat(second.partition.log().logEndOffset()).isEqualTo(4);
    }
}
