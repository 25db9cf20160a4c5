package io.mlog.core.metadata;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptImage.Grace;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.GraceChanged;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when a {@link Grace} begins and ends. It begins in the image that brings the topic back,
 * so no broker applies the retention first. It ends with its period, when the retention is
 * shortened, or when a full disk needs the space.
 */
final class GraceDecider {
    private GraceDecider() {}

    static List<MetadataRecord> begin(MetadataImage image, TopicId id) {
        Grace grace = new Grace(KeptDecider.nextIndex(image), KeptTopic.UNDATED);
        return KeptImage.grantsGrace(image) ? List.of(new GraceChanged(id, grace)) : List.of();
    }

    static List<MetadataRecord> date(MetadataImage image, KeptStep.Date date) {
        List<MetadataRecord> records = new ArrayList<>();
        image.kept()
                .graces()
                .forEach((id, grace) -> {
                    if (isDatable(image, grace) && grace.index() <= date.upToIndex()) {
                        records.add(new GraceChanged(id, new Grace(grace.index(), date.nowMs())));
                    }
                });
        return records;
    }

    private static boolean isDatable(MetadataImage image, Grace grace) {
        return grace.sinceMs() == KeptTopic.UNDATED && !image.remote().isRestoring();
    }

    static List<MetadataRecord> end(MetadataImage image, KeptStep.EndGrace end) {
        LevelDecider.require(image, MetadataLevel.RETENTION_GRACE);
        PartitionBatch.checkSize(end.ids().size());
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicId id : end.ids()) {
            Grace grace = image.kept().graces().get(id);
            if (grace != null && grace.index() <= end.upToIndex()) {
                records.add(new GraceChanged(id, null));
            }
        }
        return records;
    }
}
