package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ReplayGroups;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OffsetExpiryTest {
    private static final GroupsConfig ONE_MINUTE =
            new GroupsConfig(6000, 1_800_000, 0, 3000, 45_000, 1000, 1000, 4096, 1, 5000, 2);

    @Test
    void theProgressOfAReplayOutlastsTheRetentionButNotItsTopic() {
        String replay = ReplayGroups.of("workers");
        String neighbor = GroupsBroker.groupOf(OffsetsTopic.partitionFor(replay));
        try (GroupsBroker broker = GroupsBroker.leading(ONE_MINUTE)) {
            await(broker.commit(replay, "orders", 0, 7));
            await(broker.commit(neighbor, "orders", 0, 7));
            broker.resign(2);
            broker.lead(3);

            broker.time.advance(TimeUnit.MINUTES.toMillis(11));
            ShareMember.until(() -> broker.committed(neighbor, "orders", 0) < 0);
            assertThat(broker.committed(replay, "orders", 0)).isEqualTo(7);

            broker.dropTopic("orders");
            broker.topic("orders", 1);
            ShareMember.until(() -> broker.committed(replay, "orders", 0) < 0);
        }
    }
}
