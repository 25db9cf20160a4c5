package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.LoweredMinIsr;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.SchemaIds;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoweredMinIsrTest {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final MetadataCommand RESTORE = new MetadataCommand.RestoreMinIsr();

    private final Commands cluster = createdDuringAnOutage(MetadataLevel.SAFEGUARDS);

    private static Commands createdDuringAnOutage(int level) {
        Commands cluster = Commands.clusterOf(2, level);
        cluster.fence(2);
        cluster.done(cluster.topic("t", 2, 2));
        cluster.unfence(2);
        return cluster;
    }

    @Test
    void theDefaultReturnsWhenEveryPartitionIsInSync() {
        cluster.done(
                new MetadataCommand.ReplaceTopicConfigs(
                        "t", Map.of(MIN_ISR, "1", "retention.ms", "9")));
        cluster.inSync("t", 0, 1, 2);
        cluster.done(RESTORE);
        assertThat(cluster.topic("t").configs()).containsEntry(MIN_ISR, "1");

        cluster.inSync("t", 1, 1, 2);
        cluster.done(RESTORE);
        assertThat(cluster.topic("t").configs()).containsOnlyKeys("retention.ms");
        assertThat(cluster.image().loweredMinIsr()).isEqualTo(LoweredMinIsr.NONE);
    }

    @Test
    void aValueThatAUserSetStays() {
        cluster.done(
                new MetadataCommand.SetTopicConfigs(
                        "t", List.of(new ConfigEdit.Put(MIN_ISR, "1"))));
        cluster.inSync("t", 0, 1, 2);
        cluster.inSync("t", 1, 1, 2);
        cluster.done(RESTORE);

        assertThat(cluster.topic("t").configs()).containsEntry(MIN_ISR, "1");
    }

    @Test
    void theMarkIsDeletedWithItsTopic() {
        cluster.done(new MetadataCommand.DeleteTopic("t", TopicId.ZERO));

        assertThat(cluster.image().loweredMinIsr()).isEqualTo(LoweredMinIsr.NONE);
    }

    @Test
    void aValueThatARestoreLoweredReturnsWithTheReplicas() {
        Commands small = Commands.clusterOf(1);
        RestoreStep topic =
                new RestoreStep.Topic(
                        "t",
                        new TopicId(1, 2),
                        3,
                        Factor.UNKNOWN,
                        Map.of(MIN_ISR, "2"),
                        1000,
                        List.of(RemoteLog.NONE));
        small.done(
                new MetadataCommand.Restore(
                        "source",
                        40,
                        List.of(
                                new RestoreStep.Begin(1, List.of(), 1, List.of()),
                                topic,
                                new RestoreStep.Finish())));
        small.done(RESTORE);
        assertThat(small.topic("t").configs()).containsEntry(MIN_ISR, "1");

        small.start(Commands.broker("node-2", 1, null));
        small.done(
                new MetadataCommand.ReassignPartitions(
                        List.of(
                                new MetadataCommand.Reassignment(
                                        new TopicPartition("t", 0), List.of(1, 2)))));
        small.inSync("t", 0, 1, 2);
        small.done(RESTORE);
        assertThat(small.topic("t").configs()).containsEntry(MIN_ISR, "2");
    }

    @Test
    void aSnapshotKeepsTheMarksAndTheSchemaIds() {
        cluster.done(new MetadataCommand.RaiseSchemaIds(new SchemaIds(3, Map.of(".", 7))));
        cluster.done(new MetadataCommand.SetStoredSchemaIds(Map.of(".", 6)));

        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }

    @Test
    void anEarlierMetadataVersionMarksNothing() {
        Commands older = createdDuringAnOutage(MetadataLevel.TIERED_STORAGE);

        assertThat(older.image().loweredMinIsr()).isEqualTo(LoweredMinIsr.NONE);
        older.refused(RESTORE);
    }
}
