package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.command.MetadataCommand.ReplaceTopicConfigs;
import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemoteLogsTest {
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    private final Commands cluster = Commands.clusterOf(2).withTopic(TIERED, 1, 2);
    private final TopicIdPartition id = cluster.id("t", 0);

    @Test
    void anUploadAppliesOnlyWithTheNextSequenceInThePresentLeaderEpoch() {
        commit(upload(1, 0, 10));
        commit(upload(1, 0, 20), upload(3, 0, 30));
        assertThat(remote().end()).isEqualTo(10);

        cluster.fence(1);
        commit(upload(2, 0, 40));
        assertThat(remote().end()).isEqualTo(10);

        commit(upload(2, 1, 50));
        assertThat(remote().end()).isEqualTo(50);
    }

    @Test
    void anExpiryAppliesOnlyTogetherWithTheNextLogOfThePresentEntry() {
        commit(upload(1, 0, 10));
        cluster.done(
                new ReplaceTopicConfigs(
                        "t", Map.of("remote.storage.enable", "true", "retention.ms", "7")));
        TopicId entry = cluster.image().kept().retentionOf(id.topicId()).orElseThrow().id();
        TopicIdPartition kept = new TopicIdPartition(entry, 0);

        commit(
                new RemoteChange.Kept(upload(2, 0, 20), TopicId.ZERO, log(1, 0, 10)),
                new RemoteChange.Kept(upload(2, 0, 20), entry, log(2, 0, 10)),
                new RemoteChange.Kept(upload(3, 0, 20), entry, log(1, 0, 10)));
        assertThat(remote().end()).isEqualTo(10);
        assertThat(StoredTopics.logOf(cluster.image(), kept)).isEqualTo(RemoteLog.NONE);

        commit(
                new RemoteChange.Deleted(id, 0, 4),
                new RemoteChange.Kept(upload(2, 0, 20), entry, log(1, 0, 10)));
        assertThat(remote().end()).isEqualTo(20);
        assertThat(StoredTopics.logOf(cluster.image(), kept))
                .isEqualTo(log(1, 0, 10).startingAt(4));
    }

    @Test
    void startAndEndNeverFall() {
        commit(
                upload(1, 0, 10),
                new RemoteChange.Deleted(id, 0, 4),
                new RemoteChange.Deleted(id, 0, 2),
                upload(2, 0, 9));
        assertThat(List.of(remote().start(), remote().end())).containsExactly(4L, 10L);

        commit(new RemoteChange.Deleted(id, 0, 30), upload(2, 0, 20));
        assertThat(List.of(remote().start(), remote().end())).containsExactly(30L, 30L);
        assertThat(remote().lastEpoch()).isEqualTo(-1);
    }

    @Test
    void anUploadLeavesThePartitionAsItIs() {
        MetadataImage before = cluster.image();
        commit(upload(1, 0, 10));

        assertThat(cluster.topic("t")).isEqualTo(before.topic("t").orElseThrow());
        assertThat(ImageDelta.between(before, cluster.image(), 1).changed()).isEmpty();
    }

    @Test
    void aRebuiltLeaderGetsOneNewEpoch() {
        commit(new RemoteChange.Rebuilt(id, 0), new RemoteChange.Rebuilt(id, 0), upload(1, 0, 10));
        commit(new RemoteChange.Rebuilt(id, 0));

        assertThat(cluster.shown("t", 0)).contains("leader 1 epochs 1/1");
        assertThat(remote()).isEqualTo(RemoteLog.NONE);
    }

    @Test
    void disablingNeedsAConfirmationAndEndsUploadsInProgress() {
        commit(upload(1, 0, 10));
        assertThat(cluster.refused(new ReplaceTopicConfigs("t", Map.of())).message())
                .contains("remote.log.delete.on.disable=true");

        cluster.done(new ReplaceTopicConfigs("t", Map.of("remote.log.delete.on.disable", "true")));
        assertThat(remote().end()).as("a replica may lack the records").isEqualTo(10);
        commit(new RemoteChange.Released(id, 0));
        assertThat(remote().end()).as("local retention may have run in that epoch").isEqualTo(10);
        commit(new RemoteChange.Released(id, 1));
        commit(upload(2, 1, 20));

        assertThat(remote().isEmpty()).isTrue();
        assertThat(remote().hasManifest()).isFalse();
    }

    /**
     * A topic that a restore has emptied starts there, and the next restore must start above it.
     */
    @Test
    void disablingKeepsTheLogStartOffset() {
        long start = 1_000_000_000_000L;
        commit(new RemoteChange.Deleted(id, 0, start), upload(1, 0, start + 10));

        cluster.done(new ReplaceTopicConfigs("t", Map.of("remote.log.delete.on.disable", "true")));
        commit(new RemoteChange.Released(id, 1));

        assertThat(List.of(remote().start(), remote().end())).containsExactly(start, start);
    }

    @Test
    void aRepeatedConfirmationDoesNotDeleteWhatAReplicaMayLack() {
        commit(upload(1, 0, 10));

        for (String confirmed : List.of("true", "false", "true")) {
            cluster.done(
                    new ReplaceTopicConfigs(
                            "t", Map.of("remote.log.delete.on.disable", confirmed)));
        }

        assertThat(remote().end()).isEqualTo(10);
    }

    @Test
    void aLateReleaseDoesNotApplyWhileTieringIsEnabled() {
        commit(upload(1, 0, 10), new RemoteChange.Released(id, 0));

        assertThat(remote().end()).isEqualTo(10);
    }

    @Test
    void anEarlierMetadataVersionDeletesTheRemoteLogWhenTieringIsDisabled() {
        Commands old = Commands.clusterOf(2, MetadataLevel.SAFEGUARDS - 1).withTopic(TIERED, 1, 2);
        old.done(
                new CommitRemote(
                        List.of(new RemoteChange.Uploaded(old.id("t", 0), log(1, 0, 10)))));

        old.done(new ReplaceTopicConfigs("t", Map.of("remote.log.delete.on.disable", "true")));

        assertThat(old.image().remote().of(old.id("t", 0))).isEqualTo(log(1, 0, 10).cleared());
    }

    @Test
    void theConfirmationAloneDeletesTheBackupOfAnInternalTopic() {
        cluster.done(cluster.topic(InternalTopics.CONSUMER_OFFSETS, 1, 1));
        TopicIdPartition offsets = cluster.id(InternalTopics.CONSUMER_OFFSETS, 0);
        commit(new RemoteChange.Uploaded(offsets, log(1, 0, 10)));
        cluster.done(
                new ReplaceTopicConfigs(
                        InternalTopics.CONSUMER_OFFSETS, Map.of("segment.ms", "1000")));
        assertThat(cluster.image().remote().of(offsets).end()).isEqualTo(10);

        cluster.done(
                new ReplaceTopicConfigs(
                        InternalTopics.CONSUMER_OFFSETS,
                        Map.of("remote.log.delete.on.disable", "true")));
        assertThat(cluster.image().remote().of(offsets).isEmpty()).isTrue();
    }

    @Test
    void aTopicWithRemoteRecordsCannotBecomeCompacted() {
        commit(upload(1, 0, 10));

        assertThat(
                        cluster.refused(
                                        new ReplaceTopicConfigs(
                                                "t",
                                                Map.of(
                                                        "remote.storage.enable",
                                                        "true",
                                                        "cleanup.policy",
                                                        "compact")))
                                .code())
                .isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @Test
    void aDeletedTopicLeavesNoPointerAndTakesNone() {
        commit(upload(1, 0, 10));
        cluster.done(new DeleteTopic("t", TopicId.ZERO));
        commit(upload(1, 0, 10));

        assertThat(cluster.image().remote().logs()).isEmpty();
    }

    @Test
    void anEarlierMetadataVersionRejectsUploads() {
        assertThat(
                        Commands.clusterOf(1, MetadataLevel.TIERED_STORAGE - 1)
                                .refused(new CommitRemote(List.of()))
                                .code())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void aYearOfUploadsFromTenThousandPartitionsAddsLessThanAMegabyteToTheImage() {
        for (int topic = 0; topic < 100; topic++) {
            cluster.done(cluster.topic("t" + topic, 100, 1, List.of(), TIERED));
        }
        int before = ImageCodec.encode(cluster.image()).length;
        List<Integer> sizes = new ArrayList<>();
        for (int month = 1; month <= 12; month++) {
            List<RemoteChange> changes = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                changes.add(
                        new RemoteChange.Uploaded(
                                cluster.id("t" + i / 100, i % 100),
                                log(month, 0, month * 1_000_000_000L)));
            }
            cluster.done(new CommitRemote(changes));
            sizes.add(ImageCodec.encode(cluster.image()).length - before);
        }

        assertThat(cluster.image().remote().of(cluster.id("t99", 99)).end())
                .isEqualTo(12_000_000_000L);
        assertThat(sizes).containsOnly(sizes.getFirst());
        assertThat(sizes.getFirst()).isLessThan(1_000_000);
    }

    /** Also passes the command and the image through their codecs. */
    private void commit(RemoteChange... changes) {
        CommitRemote command = new CommitRemote(List.of(changes));
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
        cluster.done(command);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }

    private RemoteChange.Uploaded upload(int sequence, int epoch, long end) {
        return new RemoteChange.Uploaded(id, log(sequence, epoch, end));
    }

    private static RemoteLog log(int sequence, int epoch, long end) {
        return new RemoteLog(
                0,
                end,
                epoch,
                end * 100,
                7,
                8,
                new RemoteLog.Version(sequence, epoch, end),
                new RemoteLog.Oldest(5, 500, 6));
    }

    private RemoteLog remote() {
        return cluster.image().remote().of(id);
    }
}
