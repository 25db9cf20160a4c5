package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.EndBacklogs;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.command.MetadataCommand.ReplaceTopicConfigs;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BacklogDeciderTest {
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    private final Commands cluster = Commands.clusterOf(2).withTopic(TIERED, 1, 2);
    private final TopicIdPartition id = cluster.id("t", 0);

    @Test
    void resumedUploadsHaveABacklogUntilTheLeaderHasCaughtUpWithTheLastPause() {
        cluster.done(cluster.topic(InternalTopics.CONSUMER_OFFSETS, 1, 1));
        long first = pauseAndResume();
        long second = pauseAndResume();

        end(first);
        assertThat(cluster.image().remote().backlogs()).containsOnlyKeys(id);

        end(second);
        assertThat(cluster.image().remote().backlogs()).isEmpty();
    }

    private long pauseAndResume() {
        cluster.done(
                new ReplaceTopicConfigs(
                        "t",
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                "remote.log.copy.disable",
                                "true")));
        assertThat(cluster.image().remote().backlogs()).isEmpty();
        cluster.done(new ReplaceTopicConfigs("t", TIERED));
        return cluster.image().remote().backlogs().getOrDefault(id, 0L);
    }

    @Test
    void anUpgradeGivesEveryTieredPartitionABacklog() {
        Commands old = Commands.clusterOf(2, MetadataLevel.SAFEGUARDS - 1).withTopic(TIERED, 1, 2);
        old.done(old.topic(InternalTopics.CONSUMER_OFFSETS, 1, 1));

        old.done(new RaiseLevel(MetadataLevel.SAFEGUARDS));
        assertThat(old.image().remote().backlogs()).containsOnlyKeys(old.id("t", 0));

        old.done(new DeleteTopic("t", TopicId.ZERO));
        assertThat(old.image().remote().backlogs()).isEmpty();
    }

    /** Also passes the command and the image through their codecs. */
    private void end(long sinceIndex) {
        cluster.done(
                CommandCodec.decode(
                        ByteBuffer.wrap(
                                CommandCodec.encode(new EndBacklogs(Map.of(id, sinceIndex))))));
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }
}
