package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReconcilerOrderTest extends OneOfThreeBrokers {
    @Test
    void aHostedPartitionFollowsItsNewLeaderBeforeAnyLogIsCreated() {
        create("orders", ORDERS_ID, List.of(List.of(2, 3, 1)));
        fetchable.clear();

        submit(new MetadataCommand.FenceBroker(2, 20));
        create("added", new TopicId(1, 1), List.of(List.of(3, 1)));

        assertThat(fetchable).containsExactly(ORDERS, new TopicPartition("added", 0));
    }
}
