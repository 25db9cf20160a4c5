package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand.ChangeLink;
import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.replication.LinkView;
import io.mlog.model.HostPort;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the metadata lets the replicas of a linked partition remove (R15, R16). */
final class LinkTruncationsTest {
    private static final TopicId TOPIC = new TopicId(7, 7);
    private static final TopicIdPartition FIRST = new TopicIdPartition(TOPIC, 0);
    private static final TopicIdPartition SECOND = new TopicIdPartition(TOPIC, 1);

    private final Commands cluster = Commands.clusterOf(2, MetadataLevel.LINKS);

    LinkTruncationsTest() {
        Link link =
                new Link(
                        "old",
                        "other",
                        true,
                        List.of(new HostPort("127.0.0.1", 2)),
                        Map.of(),
                        Link.Secrets.NONE,
                        List.of(),
                        List.of(),
                        Link.UNLIMITED,
                        false);
        cluster.done(new ChangeLink(new LinkStep.Create(link)));
        cluster.done(new ChangeLink(new LinkStep.AddTopic("old", "t", TOPIC, 2, Map.of(), 0)));
    }

    @Test
    void onlyThePresentLeadersEndTheirTruncations() {
        int before = epoch();
        truncateBothAt(5);
        commit(new RemoteChange.Truncated(FIRST, before));
        assertThat(view(0)).isEqualTo(new LinkView.Truncating("old", 5, 5));

        commit(
                new RemoteChange.Truncated(FIRST, epoch()),
                new RemoteChange.Truncated(SECOND, epoch()));
        assertThat(List.of(view(0), view(1))).containsOnly(new LinkView.Following("old"));
        assertThat(epoch()).isEqualTo(before + 2);
    }

    @Test
    void aCompactedTopicIsCopiedAgainFromTheStart() {
        cluster.done(
                new ChangeLink(
                        new LinkStep.SetConfigs(TOPIC, Map.of("cleanup.policy", "compact"))));
        truncateBothAt(5);

        assertThat(view(0)).isEqualTo(new LinkView.Truncating("old", 0, 5));
    }

    @Test
    void gapsNeedNoRemoteStoreAndAreTruncatedToo() {
        OffsetGap early = new OffsetGap(1, 3);
        commit(
                new RemoteChange.Skipped(FIRST, epoch(), early),
                new RemoteChange.Skipped(FIRST, epoch(), new OffsetGap(6, 9)));
        assertThat(cluster.image().remote().isUsed()).isFalse();

        truncateBothAt(5);
        commit(new RemoteChange.Truncated(FIRST, epoch()));
        assertThat(cluster.image().remote().of(FIRST).gaps()).containsExactly(early);
    }

    @Test
    void replicasKnowTheCutoverOffsetUntilTheLinkIsDeleted() {
        cluster.done(new ChangeLink(new LinkStep.CutOver(TOPIC, List.of(4L, 9L), false)));
        assertThat(view(1)).isEqualTo(new LinkView.Writable(9, epoch()));
        cluster.done(new ChangeLink(new LinkStep.BeginRollback(TOPIC)));
        assertThat(view(1).rollbackOffset()).isEqualTo(9);

        cluster.done(new ChangeLink(new LinkStep.FinishRollback(TOPIC)));
        cluster.done(new ChangeLink(new LinkStep.Delete("old", false)));
        assertThat(view(1).rollbackOffset()).isEqualTo(Long.MAX_VALUE);
    }

    private void truncateBothAt(long offset) {
        Truncation truncation = new Truncation(offset, offset);
        cluster.done(
                new ChangeLink(new LinkStep.Recopy(TOPIC, Map.of(0, truncation, 1, truncation))));
    }

    private void commit(RemoteChange... changes) {
        byte[] stored = CommandCodec.encode(new CommitRemote(List.of(changes)));
        cluster.done(CommandCodec.decode(ByteBuffer.wrap(stored)));
    }

    private LinkView view(int partition) {
        return cluster.image().links().view(TOPIC, partition);
    }

    private int epoch() {
        return cluster.image().topic(TOPIC).orElseThrow().partitions().getFirst().leaderEpoch();
    }
}
