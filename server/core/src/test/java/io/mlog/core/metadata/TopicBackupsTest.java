package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.BackUpAllTopics;
import io.mlog.core.metadata.command.MetadataCommand.ChangeLink;
import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.command.MetadataCommand.ReplaceTopicConfigs;
import io.mlog.core.metadata.command.MetadataCommand.SetStoreIdentity;
import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.core.replication.LinkView;
import io.mlog.core.tiering.Coverage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which topics without tiering are backed up, and what a change of that choice does. */
class TopicBackupsTest {
    private static final String BACKUP = "remote.backup.enable";
    private static final String TIERING = "remote.storage.enable";
    private static final String DELETE = "remote.log.delete.on.disable";
    private static final MetadataCommand FIRST_STORE =
            new SetStoreIdentity(StoreIdentity.NONE, new StoreIdentity(1, 1, 1, false));

    private Commands cluster = Commands.clusterOf(2);

    @ParameterizedTest
    @CsvSource({
        "true,      ,      , RECORDS",
        "true, false,      , NONE",
        "true,      , false, NONE",
        "true,  TRUE, false, RECORDS",
        "true, false,  true, RECORDS",
        "true, other,      , RECORDS",
        "false,     ,      , NONE",
        "false, true,      , RECORDS"
    })
    void aTopicsChoiceOverridesTheClustersDefault(
            boolean all, String backup, String tiering, Coverage expected) {
        Map<String, String> configs = new HashMap<>();
        configs.put(BACKUP, backup);
        configs.put(TIERING, tiering);
        configs.values().removeIf(value -> value == null);
        cluster.withTopic(configs, 1, 2);

        done(all ? new BackUpAllTopics() : FIRST_STORE);

        assertThat(coverage()).isEqualTo(expected);
    }

    @Test
    void anOptInWaitsForTheMetadataVersion() {
        cluster =
                Commands.clusterOf(2, MetadataLevel.TOPIC_BACKUPS - 1)
                        .withTopic(Map.of(BACKUP, "true"), 1, 2);
        done(FIRST_STORE);
        assertThat(cluster.refused(new BackUpAllTopics()).code())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(coverage()).isEqualTo(Coverage.NONE);

        done(new RaiseLevel(MetadataLevel.TOPIC_BACKUPS));
        assertThat(coverage()).isEqualTo(Coverage.RECORDS);

        done(configs(Map.of()));
        assertThat(coverage()).as("the store existed before").isEqualTo(Coverage.NONE);
    }

    @Test
    void existingRecordsAreABacklogOfGroupState() {
        cluster.withTopic(1, 2);
        cluster.done(cluster.topic(InternalTopics.CONSUMER_OFFSETS, 1, 1));

        done(new BackUpAllTopics());
        done(FIRST_STORE);

        assertThat(cluster.image().remote().backlogs()).containsOnlyKeys(cluster.id("t", 0));
        assertThat(coverage()).isEqualTo(Coverage.RECORDS);
    }

    @Test
    void onlyAnExplicitChoiceDeletesABackup() {
        done(new BackUpAllTopics());
        cluster.withTopic(1, 2);
        upload();

        assertThat(cluster.refused(configs(Map.of(TIERING, "false"))).message())
                .contains("remote.backup.enable=false");
        done(configs(Map.of(TIERING, "false", BACKUP, "true")));
        done(configs(Map.of(DELETE, "true")));
        done(configs(Map.of("cleanup.policy", "compact")));
        done(configs(Map.of()));
        commit(new RemoteChange.Released(cluster.id("t", 0), epoch()));
        assertThat(remote().end()).isEqualTo(10);

        done(configs(Map.of(BACKUP, "false")));
        assertThat(remote().isEmpty()).isTrue();
    }

    @Test
    void aProtectedTopicKeepsItsBackup() {
        done(new BackUpAllTopics());
        cluster.withTopic(Map.of("deletion.protection", "true"), 1, 2);

        assertThat(cluster.refused(configs(Map.of(BACKUP, "false"))).message())
                .contains("its backup cannot be deleted");
    }

    @Test
    void tieredRecordsThatAReplicaMayLackNeverBecomeAMereBackup() {
        done(new BackUpAllTopics());
        cluster.withTopic(Map.of(TIERING, "true"), 1, 2);
        upload();

        assertThat(cluster.refused(configs(Map.of(DELETE, "true"))).message())
                .contains("may still need its tiered records");
        done(configs(Map.of(DELETE, "true", TIERING, "false")));
        assertThat(cluster.refused(configs(Map.of(BACKUP, "true"))).message())
                .contains("may still need its tiered records");

        commit(new RemoteChange.Released(cluster.id("t", 0), epoch()));
        done(configs(Map.of()));
        assertThat(coverage()).isEqualTo(Coverage.RECORDS);
    }

    @Test
    void theDefaultSkipsATopicWhoseTieredRecordsAreBeingDeleted() {
        cluster.withTopic(Map.of(TIERING, "true"), 1, 2);
        upload();
        done(configs(Map.of(DELETE, "true")));

        done(new BackUpAllTopics());

        assertThat(cluster.topic("t").configs()).containsEntry(BACKUP, "false");
        assertThat(remote().end()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "20, 10"})
    void aLinkTruncatesOnlyTheTailOfALogWithABackup(long offset, long endAfterRebuild) {
        TopicId id = new TopicId(7, 7);
        done(new BackUpAllTopics());
        done(new ChangeLink(new LinkStep.Create(LinkCommandsTest.link("old", "other"))));
        done(new ChangeLink(new LinkStep.AddTopic("old", "t", id, 1, Map.of(), 0)));
        assertThat(coverage()).isEqualTo(Coverage.RECORDS);
        upload();

        done(new ChangeLink(new LinkStep.Recopy(id, Map.of(0, new Truncation(offset, offset)))));
        assertThat(cluster.image().links().view(id, 0))
                .isEqualTo(new LinkView.Truncating("old", offset, offset));

        commit(new RemoteChange.Rebuilt(cluster.id("t", 0), epoch()));
        assertThat(remote().end()).isEqualTo(endAfterRebuild);
        commit(new RemoteChange.Truncated(cluster.id("t", 0), epoch()));
        assertThat(remote().end()).isZero();
    }

    private static MetadataCommand configs(Map<String, String> configs) {
        return new ReplaceTopicConfigs("t", configs);
    }

    private void upload() {
        RemoteLog log =
                new RemoteLog(
                        0,
                        10,
                        epoch(),
                        1000,
                        7,
                        8,
                        new RemoteLog.Version(1, epoch(), 1),
                        new RemoteLog.Oldest(10, 1000, 7));
        commit(new RemoteChange.Uploaded(cluster.id("t", 0), log));
        assertThat(remote()).isEqualTo(log);
    }

    private void commit(RemoteChange change) {
        done(new CommitRemote(List.of(change)));
    }

    /** Also passes the command and the image through their codecs. */
    private void done(MetadataCommand command) {
        cluster.done(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }

    private int epoch() {
        return cluster.topic("t").partitions().getFirst().leaderEpoch();
    }

    private RemoteLog remote() {
        return cluster.image().remote().of(cluster.id("t", 0));
    }

    private Coverage coverage() {
        return Coverage.of(cluster.topic("t"), "_schemas");
    }
}
