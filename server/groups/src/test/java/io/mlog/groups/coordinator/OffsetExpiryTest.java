package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ReplayGroups;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OffsetExpiryTest {
    private static final GroupsConfig ONE_MINUTE =
            new GroupsConfig(6000, 1_800_000, 0, 3000, 45_000, 1000, 1000, 4096, 1, 5000, 2);

    @Test
    void offsetsExpireByTheConfirmedTime() {
        String younger = "billing";
        String older = GroupsBroker.groupOf(OffsetsTopic.partitionFor(younger));
        try (GroupsBroker broker = GroupsBroker.leading(ONE_MINUTE)) {
            await(broker.commit(older, "orders", 0, 7));
            broker.time.advance(TimeUnit.MINUTES.toMillis(2));
            await(broker.commit(younger, "orders", 0, 7));
            broker.confirmedMs = broker.time.milliseconds();

            broker.time.advance(TimeUnit.MINUTES.toMillis(9));

            ShareMember.until(() -> broker.committed(older, "orders", 0) < 0);
            assertThat(broker.committed(younger, "orders", 0)).isEqualTo(7);
        }
    }

    @Test
    void aLaterCoordinatorDatesTheCommitsOfASlowClockByTheOtherClock() {
        String slow = "billing";
        String old = GroupsBroker.groupOf(OffsetsTopic.partitionFor(slow));
        long errorMs = TimeUnit.MINUTES.toMillis(5);
        try (GroupsBroker broker = GroupsBroker.leading(ONE_MINUTE)) {
            await(broker.commit(old, "orders", 0, 7));
            broker.laterMs = OptionalLong.of(broker.time.milliseconds() + errorMs);
            await(broker.commit(slow, "orders", 0, 7));
            broker.resign(2);

            broker.laterMs = OptionalLong.empty();
            broker.time.advance(errorMs);
            broker.confirmedMs = broker.time.milliseconds();
            broker.lead(3);
            broker.time.advance(TimeUnit.MINUTES.toMillis(11));

            ShareMember.until(() -> broker.committed(old, "orders", 0) < 0);
            assertThat(broker.committed(slow, "orders", 0)).isEqualTo(7);
        }
    }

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
