package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand.SetMissedOffsets;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MissedOffsets;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MissedOffsetsTest {
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    private static final MissedOffsets FIRST = new MissedOffsets(JOBS, 3, 7);

    private final Commands cluster = Commands.clusterOf(1, MetadataLevel.SAFEGUARDS);

    @Test
    void theFirstLossStaysUntilItIsAcknowledged() {
        cluster.done(new SetMissedOffsets("g", FIRST));
        cluster.done(new SetMissedOffsets("g", new MissedOffsets(JOBS, 8, 9)));
        assertThat(
                        ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image())))
                                .missedOffsets())
                .containsEntry("g", FIRST);

        cluster.done(new SetMissedOffsets("g", null));

        assertThat(cluster.image().missedOffsets()).isEmpty();
    }

    @Test
    void longGroupNamesCannotFillTheMetadata() {
        for (int i = 0; i < 40; i++) {
            cluster.done(new SetMissedOffsets("g".repeat(32_500) + i, FIRST));
        }

        assertThat(cluster.image().missedOffsets()).hasSize(32);
    }

    @Test
    void anEarlierMetadataVersionStoresNoLoss() {
        Commands.clusterOf(1, MetadataLevel.TIERED_STORAGE)
                .refused(new SetMissedOffsets("g", FIRST));
    }
}
