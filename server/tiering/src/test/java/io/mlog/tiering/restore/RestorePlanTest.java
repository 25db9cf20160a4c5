package io.mlog.tiering.restore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.TopicBackups;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestorePlanTest {
    @Test
    void theBackupOfAnUntieredTopicNeedsItsMetadataVersion() {
        MetadataImage source =
                ImageReplay.replay(
                        MetadataImage.EMPTY,
                        List.of(
                                new MetadataRecord.DefaultsChanged(
                                        ClusterDefaults.NONE.withBackups(TopicBackups.BY_DEFAULT)),
                                new MetadataRecord.TopicCreated(
                                        "orders", new TopicId(1, 1), Map.of())));

        RestorePlan.requireVersionFor(source, MetadataLevel.TOPIC_BACKUPS);
        assertThatThrownBy(() ->
                        RestorePlan.requireVersionFor(source, MetadataLevel.TOPIC_BACKUPS - 1))
                .hasMessageContaining("topics without tiering, which need metadata version 13");
    }
}
