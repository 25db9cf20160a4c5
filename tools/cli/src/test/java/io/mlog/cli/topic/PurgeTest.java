package io.mlog.cli.topic;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicId;
import io.mlog.protocol.DescribeTopic;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PurgeTest {
    @Test
    void aLinkedTopicCanBePurgedOnlyWhenItIsWritable() {
        Purge.check(linked(true, Optional.of("n1")));

        assertThatThrownBy(() -> Purge.check(linked(false, Optional.of("n1"))))
                .hasMessage("t was not purged. The link's state.");
    }

    @Test
    void anOfflinePartitionPreventsThePurge() {
        assertThatThrownBy(() -> Purge.check(linked(true, Optional.empty())))
                .hasMessageContaining("Partition 0 has no leader");
    }

    private static DescribeTopic.Response linked(boolean writable, Optional<String> leader) {
        DescribeTopic.Partition partition =
                new DescribeTopic.Partition(
                        0,
                        leader,
                        Optional.empty(),
                        0,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        List.of());
        return new DescribeTopic.Response(
                "t",
                TopicId.ZERO,
                1,
                List.of(),
                List.of(partition),
                Optional.of(
                        new DescribeTopic.Link(Optional.of("old"), writable, "The link's state.")));
    }
}
