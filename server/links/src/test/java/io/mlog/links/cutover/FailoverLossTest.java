package io.mlog.links.cutover;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverLossTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void namesTheUncopiedOffsetsAndTheTimeWithoutContact() {
        assertThat(losses(130, 41_500))
                .contains("at least 30 offsets", "orders-0 offsets 100 to 129", "42 s ago")
                .doesNotContain("still responds");
    }

    @Test
    void recommendsACutoverWhileTheSourceResponds() {
        assertThat(losses(100, 20)).contains("mlog link cutover old").doesNotContain("at least");
    }

    @Test
    void anUnknownEndIsNotReportedAsNoLoss() {
        assertThat(losses(-1, -1)).contains("unknown for orders-0");
        assertThat(Failover.losses("old", List.of(ORDERS), Map.of()).toString())
                .contains("unknown for orders-0");
    }

    private static String losses(long sourceEnd, long ageMs) {
        Partition copied =
                new Partition(
                        "orders",
                        0,
                        1,
                        0,
                        100,
                        100,
                        100,
                        sourceEnd,
                        ageMs,
                        0,
                        0,
                        -1,
                        -1,
                        Optional.empty());
        return Failover.losses("old", List.of(ORDERS), Map.of(ORDERS, copied)).toString();
    }
}
