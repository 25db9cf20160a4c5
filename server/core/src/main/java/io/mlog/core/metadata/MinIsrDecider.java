package io.mlog.core.metadata;

import io.mlog.core.metadata.image.LoweredMinIsr;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Marks a {@code min.insync.replicas} that mlog lowers, and restores marked values. */
final class MinIsrDecider {
    private static final String CONFIG = TopicConfigs.MIN_INSYNC_REPLICAS;

    private MinIsrDecider() {}

    /** The mark for a new topic that gets the configs {@code given} instead of {@code wanted}. */
    static List<MetadataRecord> mark(
            MetadataImage image,
            String topic,
            Map<String, String> wanted,
            Map<String, String> given) {
        String value = wanted.get(CONFIG);
        if (image.level() < MetadataLevel.SAFEGUARDS || Objects.equals(value, given.get(CONFIG))) {
            return List.of();
        }
        return List.of(
                new MetadataRecord.MinIsrMarked(
                        topic, value == null ? LoweredMinIsr.DEFAULT : Integer.parseInt(value)));
    }

    /** Removes the topic's mark, if it has one. */
    static List<MetadataRecord> unmark(MetadataImage image, String topic) {
        return image.loweredMinIsr().wanted().containsKey(topic)
                ? List.of(new MetadataRecord.MinIsrMarked(topic, null))
                : List.of();
    }

    static Decision restore(MetadataImage image) {
        LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : LoweredMinIsr.restorable(image)) {
            String original = image.loweredMinIsr().originalConfigs(topic).get(CONFIG);
            records.add(new MetadataRecord.ConfigChanged(topic.name(), CONFIG, original));
            records.addAll(unmark(image, topic.name()));
        }
        return Decision.accept(records);
    }
}
