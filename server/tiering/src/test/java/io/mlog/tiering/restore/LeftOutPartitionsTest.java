package io.mlog.tiering.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.command.MetadataCommand.CreateTopic;
import io.mlog.model.TopicId;
import io.mlog.tiering.StoredCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeftOutPartitionsTest {
    private final StoredCluster source;

    LeftOutPartitionsTest() throws IOException {
        source = new StoredCluster("source");
        source.apply(new CreateTopic("orders", new TopicId(1, 1), 3, 1, List.of(), Map.of()));
        source.apply(new CreateTopic("orders-1", new TopicId(1, 2), 2, 1, List.of(), Map.of()));
    }

    private List<Integer> leftOut(String topic, String... names) {
        return new LeftOutPartitions(Set.of(names), source.image())
                .of(source.image().topic(topic).orElseThrow());
    }

    @Test
    void aNumberAfterAColonNamesOnePartition() {
        assertThat(leftOut("orders", "orders:2", " orders:0 ", "")).containsExactly(0, 2);
        assertThat(leftOut("orders-1", "orders:1")).isEmpty();
    }

    @Test
    void aNameWithoutAColonIsAlwaysAWholeTopic() {
        assertThat(leftOut("orders", "orders", "orders:1")).containsExactly(0, 1, 2);
        assertThat(leftOut("orders-1", "orders-1")).containsExactly(0, 1);
        assertThat(leftOut("orders", "orders-1")).isEmpty();
    }

    @Test
    void aPartitionThatIsSpelledAsInMessagesIsRejectedWithTheRightSpelling() {
        assertThatThrownBy(() -> leftOut("orders", "orders-2"))
                .hasMessageEndingWith("write orders:2");
        assertThatThrownBy(() -> leftOut("orders", "other:2"))
                .hasMessageEndingWith("'other', which is not in the backup");
    }

    @Test
    void aPartitionThatTheTopicLacksIsRejected() {
        for (String number : List.of("3", "-1", "", "x", "0:1", "99999999999")) {
            assertThatThrownBy(() -> leftOut("orders", "orders:" + number))
                    .hasMessageContainingAll("'" + number + "'", "from 0 to 2");
        }
    }
}
