package io.mlog.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeRecords;
import io.mlog.fixtures.FakeTopics;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The readiness check for rolling updates. */
final class CaughtUpTest {
    private final FakeTopics topics = new FakeTopics();
    private final FakeBroker broker = new FakeBroker(1, "node-1");
    private final CaughtUp page = new CaughtUp();

    @Test
    void itWaitsForTheIsrOnceAfterTheStart() {
        replicas(List.of(2), 2, List.of());
        assertThat(status()).isEqualTo(503);

        replicas(List.of(1, 2), 2, List.of());
        assertThat(status()).isEqualTo(200);

        replicas(List.of(2), 2, List.of());
        assertThat(status()).isEqualTo(200);
    }

    @Test
    void aPartitionWithoutALeaderDoesNotHoldItBack() {
        replicas(List.of(2), PartitionImage.NO_LEADER, List.of());

        assertThat(status()).isEqualTo(200);
    }

    @Test
    void aReplicaThatIsBeingAddedDoesNotHoldItBack() {
        replicas(List.of(2), 2, List.of(1));

        assertThat(status()).isEqualTo(200);
    }

    private void replicas(List<Integer> isr, int leader, List<Integer> adding) {
        PartitionImage partition =
                new PartitionImage(0, List.of(1, 2), isr, leader, 0, 0, adding, List.of(), null);
        topics.byName.put(
                "orders",
                new TopicImage("orders", new TopicId(1, 1), List.of(partition), Map.of()));
    }

    private int status() {
        return page.page(new HttpSite.Services(topics, new FakeRecords(topics), broker)).status();
    }
}
