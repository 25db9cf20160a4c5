package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetadataFootprintTest {
    @Test
    void aFootprintDoesNotDependOnTheImageBeforeIt() {
        HostPort address = new HostPort("127.0.0.1", 1);
        List<MetadataImage> images = new ArrayList<>();
        InMemoryMetadataLog log = new InMemoryMetadataLog(images::add);
        for (MetadataCommand command :
                List.of(
                        new MetadataCommand.CreateCluster("c1"),
                        new MetadataCommand.RegisterBroker(
                                "a", "a", 1, null, address, address, null, "1"),
                        new MetadataCommand.UnfenceBroker(1, 1, List.of()),
                        new MetadataCommand.CreateTopic(
                                "t",
                                new TopicId(1, 1),
                                2,
                                1,
                                List.of(),
                                Map.of("retention.ms", "5000")),
                        new MetadataCommand.CreatePartitions("t", 5, List.of()),
                        new MetadataCommand.DeleteTopic("t", TopicId.ZERO),
                        new MetadataCommand.CreateTopic(
                                "t", new TopicId(1, 2), 3, 1, List.of(), Map.of()),
                        new MetadataCommand.FenceBroker(1, 1))) {
            assertThat(log.submit(command).join()).isInstanceOf(CommandResult.Done.class);
        }

        for (MetadataImage from : images) {
            for (MetadataImage to : images) {
                var footprint = MetadataFootprint.tracked();
                var _ = footprint.of(from);
                assertThat(footprint.of(to)).isEqualTo(MetadataFootprint.of(to));
            }
        }
        assertThat(MetadataFootprint.of(log.image()).bytesOn(1))
                .isEqualTo(MetadataFootprint.partitionBytes("t", 3, 1, 3));
    }
}
