package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemoteGapsTest {
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");
    private static final OffsetGap GAP = new OffsetGap(10, 90);

    @Test
    void aGapOutlivesUploadsDeletionsAndSnapshots() {
        Commands cluster = Commands.clusterOf(1).withTopic(TIERED, 1);
        TopicIdPartition id = cluster.id("t", 0);
        RemoteLog uploaded =
                new RemoteLog(
                        0, 100, 0, 1, 1, 1, new RemoteLog.Version(1, 0, 0), RemoteLog.Oldest.NONE);
        CommitRemote command =
                new CommitRemote(
                        List.of(
                                new RemoteChange.Skipped(id, 0, GAP),
                                new RemoteChange.Uploaded(id, uploaded),
                                new RemoteChange.Deleted(id, 0, 95)));

        cluster.done(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));

        RemoteLog log =
                ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image())))
                        .remote()
                        .of(id);
        assertThat(log).isEqualTo(uploaded.startingAt(95).withGaps(List.of(GAP)));
        assertThat(log.cleared().gaps()).containsExactly(GAP);
    }

    @Test
    void aHeldMetadataVersionRecordsNoGap() {
        Commands cluster = Commands.clusterOf(1, MetadataLevel.TIERED_STORAGE).withTopic(TIERED, 1);
        var change = new RemoteChange.Skipped(cluster.id("t", 0), 0, GAP);

        assertThat(cluster.refused(new CommitRemote(List.of(change))).code())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void touchingGapsMergeAndOnlyTheNewestAreKept() {
        RemoteLog log = RemoteLog.NONE.skipping(GAP).skipping(new OffsetGap(90, 95)).skipping(GAP);
        assertThat(log.gaps()).containsExactly(new OffsetGap(10, 95));

        for (long i = RemoteLog.MAX_GAPS; i > 0; i--) {
            log = log.skipping(new OffsetGap(100 * i, 100 * i + 1));
        }
        assertThat(log.gaps()).hasSize(RemoteLog.MAX_GAPS).startsWith(new OffsetGap(100, 101));
    }
}
