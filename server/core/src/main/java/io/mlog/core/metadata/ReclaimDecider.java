package io.mlog.core.metadata;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives a deleted or undeleted topic its former name, and renames the topic that has taken it. One
 * command does both, so that no producer can create the name again in between.
 *
 * <p>A live topic is renamed by a deletion and an undeletion in one image. Brokers and coordinators
 * handle that already, because they can skip the image between the two.
 */
final class ReclaimDecider {
    private ReclaimDecider() {}

    static Decision reclaim(MetadataImage image, KeptStep.Reclaim step) {
        LevelDecider.require(image, MetadataLevel.RECLAIMED_NAMES);
        String name = step.name();
        TopicImage present = image.topic(name).orElse(null);
        if (present != null && present.id().equals(step.id())) {
            return Decision.acceptTopic(name, List.of());
        }
        List<MetadataRecord> records = new ArrayList<>();
        if (present != null) {
            if (!present.id().equals(step.displaced())) {
                throw new MlogException(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "topic '%s' has been created meanwhile, with ID %s: repeat the command"
                                .formatted(name, present.id()));
            }
            records.addAll(rename(image, present, name, step.displacedName()));
        }
        MetadataImage free = ImageReplay.replay(image, records);
        records.addAll(
                free.topic(step.id())
                        // The topic counts as undeleted under its own name, so a repetition finds
                        // it.
                        .map(live -> rename(free, live, name, name))
                        .orElseGet(() ->
                                UndeleteDecider.undelete(
                                                free,
                                                new KeptStep.Undelete(
                                                        step.id(), name, step.partitions()))
                                        .orThrow()));
        return Decision.acceptTopic(name, records);
    }

    private static List<MetadataRecord> rename(
            MetadataImage image, TopicImage topic, String formerName, String name) {
        TopicId id = topic.id();
        DeletionProtection.requireNone(image, topic, "it cannot be renamed");
        if (image.links().topic(id).isPresent() || image.links().fencedBy(id).isPresent()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "topic '%s' cannot be renamed, because a cluster link knows it by that name: first remove it from the link"
                            .formatted(topic.name()));
        }
        KeptTopic kept = KeptDecider.deleted(image, topic).named(formerName);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.TopicDeleted(topic.name(), id));
        records.add(new MetadataRecord.KeptChanged(id, kept));
        records.addAll(KeptTransactionDecider.deletion(image, topic));
        List<KeptStep.Holders> holders =
                topic.partitions().stream()
                        .map(each -> new KeptStep.Holders(each.lastSet(), each.leaderEpoch()))
                        .toList();
        records.addAll(
                UndeleteDecider.undelete(
                                ImageReplay.replay(image, records),
                                new KeptStep.Undelete(id, name, holders))
                        .orThrow());
        Integer wantedMinIsr = image.loweredMinIsr().wanted().get(topic.name());
        if (wantedMinIsr != null) {
            records.add(new MetadataRecord.MinIsrMarked(name, wantedMinIsr));
        }
        return List.copyOf(records);
    }
}
