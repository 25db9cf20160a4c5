package io.mlog.tiering.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Broker 1 of three voters stops. */
final class StopScopeTest {
    private static final List<String> VOTERS = List.of("node-1", "node-2", "node-3");

    private final MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
    private long index;

    StopScopeTest() {
        machine.apply(++index, new MetadataCommand.CreateCluster("source"));
        for (int id = 1; id <= 3; id++) {
            HostPort address = new HostPort("127.0.0.1", id);
            machine.apply(
                    ++index,
                    new MetadataCommand.RegisterBroker(
                            "node-" + id,
                            "directory-" + id,
                            1,
                            null,
                            address,
                            address,
                            null,
                            MetadataLevel.told("0", "")));
            machine.apply(++index, new MetadataCommand.UnfenceBroker(id, 1, List.of()));
        }
        create("__consumer_offsets", false, 2, 3);
        create("replicated", true, 1, 2, 3);
        create("elsewhere", true, 2);
    }

    @Test
    void aRollingRestartUploadsNothing() {
        create("untiered", false, 1);

        assertThat(uploadedIfStaying(2, 3)).isEmpty();
    }

    @Test
    void aPartitionThatGoesOfflineIsUploadedWithTheGroupState() {
        create("single", true, 1);

        assertThat(uploadedIfStaying(2, 3)).containsOnly("single", "__consumer_offsets");
    }

    @Test
    void aStopThatEndsTheQuorumUploadsEverything() {
        assertThat(uploadedIfStaying(2))
                .containsOnly("replicated", "elsewhere", "__consumer_offsets");
    }

    private void create(String topic, boolean tiered, Integer... replicas) {
        index++;
        assertThat(
                        machine.apply(
                                index,
                                new MetadataCommand.CreateTopic(
                                        topic,
                                        new TopicId(1, index),
                                        1,
                                        replicas.length,
                                        List.of(List.of(replicas)),
                                        Map.of("remote.storage.enable", "" + tiered))))
                .isInstanceOf(CommandResult.Done.class);
    }

    private List<String> uploadedIfStaying(Integer... staying) {
        StopScope scope = new StopScope(machine.image(), 1, List.of(staying), VOTERS);
        return machine.image().topicsInOrder().stream()
                .filter(topic ->
                        scope.needsBackup("_schemas")
                                && scope.includes(topic, topic.partitions().getFirst()))
                .map(TopicImage::name)
                .toList();
    }
}
