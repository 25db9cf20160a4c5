package io.mlog.tiering.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.remote.BackupService.End;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BackupPointTest {
    private static final TopicIdPartition ORDERS = new TopicIdPartition(new TopicId(1, 2), 0);

    private final MetadataImage image = imageWithOrders();
    private final BackupPoint point = new BackupPoint(image, _ -> true);

    private static MetadataImage imageWithOrders() {
        MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
        HostPort address = new HostPort("127.0.0.1", 1);
        machine.apply(1, new MetadataCommand.CreateCluster("source"));
        machine.apply(
                2,
                new MetadataCommand.RegisterBroker(
                        "node-1",
                        "directory",
                        1,
                        null,
                        address,
                        address,
                        null,
                        MetadataLevel.told("0", "")));
        machine.apply(3, new MetadataCommand.UnfenceBroker(1, 1, List.of()));
        machine.apply(
                4,
                new MetadataCommand.CreateTopic(
                        "orders", ORDERS.topicId(), 1, 1, List.of(), Map.of()));
        return machine.image();
    }

    private void report(int leaderEpoch, long end) {
        point.learn(List.of(new End(ORDERS, leaderEpoch, end)));
    }

    @Test
    void anIdlePartitionIsCompleteOnlyAfterItsLeaderHasReported() {
        assertThat(point.reach(image)).isFalse();
        report(0, 0);
        assertThat(point.reach(image)).isTrue();
    }

    @Test
    void neitherLaterRecordsNorADeposedLeaderMoveThePoint() {
        report(1, 10);
        report(1, 20);
        report(0, 5);
        assertThat(point.wanted()).extracting(End::offset).containsExactly(10L);
    }

    @Test
    void truncatedRecordsAndDeletedTopicsAreNotAwaited() {
        report(0, 10);
        report(1, 7);
        assertThat(point.wanted()).extracting(End::offset).containsExactly(7L);
        assertThat(point.reach(MetadataImage.EMPTY)).isTrue();
    }
}
