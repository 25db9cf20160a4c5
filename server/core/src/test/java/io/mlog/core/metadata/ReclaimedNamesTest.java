package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReclaimedNamesTest {
    private static final String SUBJECTS = "schema.subject.topic";
    private static final List<KeptStep.Holders> LOGS =
            List.of(new KeptStep.Holders(List.of(1, 2), 0));

    private final Commands cluster =
            Commands.clusterOf(3).withTopic(Map.of("schema.validation", "id"), 1, 2);
    private final TopicId id = cluster.topic("t").id();
    private TopicId stray = TopicId.ZERO;

    @BeforeEach
    void deleteAndCreateAgain() {
        cluster.done(new MetadataCommand.DeleteTopic("t", id));
        stray = cluster.withTopic(3).topic("t").id();
    }

    @Test
    void aValidatedTopicKeepsTheSubjectsOfItsFirstNameUntilItHasThatNameAgain() {
        cluster.done(new ChangeKept(new KeptStep.Undelete(id, "second", LOGS)));
        cluster.done(new MetadataCommand.DeleteTopic("second", id));
        cluster.done(new ChangeKept(new KeptStep.Undelete(id, "third", LOGS)));
        assertThat(cluster.topic("third").configs()).containsEntry(SUBJECTS, "t");

        cluster.done(reclaim(stray));

        assertThat(cluster.image().topicNames()).isEqualTo(Map.of(id, "t", stray, "stray"));
        assertThat(cluster.topic("t").configs()).doesNotContainKey(SUBJECTS);
    }

    @Test
    void bothTopicsElectTheirLeadersFromTheirLogsAndKeepTheirTransactions() {
        MetadataCommand command = reclaim(stray);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);

        cluster.done(command);
        cluster.done(command);

        assertThat(cluster.topic("t").partitions().getFirst().lastSet()).containsExactly(1, 2);
        assertThat(cluster.topic("stray").partitions().getFirst().lastSet()).containsExactly(3);
        assertThat(cluster.image().kept().topics()).isEmpty();
        assertThat(cluster.image().kept().transactions()).containsOnlyKeys(id, stray);
        assertThat(cluster.image().summary().count()).isEqualTo(2);
    }

    @Test
    void theRenamedTopicKeepsItsRemoteLog() {
        var version = new RemoteLog.Version(1, 0, 0);
        var log = new RemoteLog(0, 10, -1, 1, 1, 1, version, RemoteLog.Oldest.NONE);
        var tiered =
                ImageReplay.replay(
                        cluster.image(),
                        List.of(
                                new MetadataRecord.RemoteLogChanged(
                                        new TopicIdPartition(stray, 0), log)));

        var after = MetadataMachine.step(tiered, tiered.appliedIndex() + 1, reclaim(stray)).image();

        assertThat(after.topic("stray")).isPresent();
        assertThat(after.remote().of(stray)).isEqualTo(Map.of(0, log));
    }

    @Test
    void neitherAnUnexpectedNorAProtectedTopicIsRenamed() {
        assertThat(cluster.refused(reclaim(TopicId.ZERO)).code())
                .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        cluster.done(
                new MetadataCommand.SetTopicConfigs(
                        "t", List.of(new ConfigEdit.Put("deletion.protection", "true"))));
        assertThat(cluster.refused(reclaim(stray)).message()).contains("cannot be renamed");
    }

    private MetadataCommand reclaim(TopicId displaced) {
        return new ChangeKept(new KeptStep.Reclaim(id, "t", LOGS, displaced, "stray"));
    }
}
