package io.mlog.broker.undelete;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The renamings with which a topic gets its former name back.
 *
 * @param undeleted the topic, if it is already back under another name
 * @param displaced the topic that has the name now
 */
record NameClaim(
        TopicId id,
        String name,
        Optional<TopicImage> undeleted,
        Optional<TopicImage> displaced,
        String displacedName) {

    static NameClaim of(MetadataImage image, TopicId id, String name, String displacedName) {
        return new NameClaim(id, name, image.topic(id), image.topic(name), displacedName);
    }

    /** A renaming takes a topic from the users of one name, and shows it to those of another. */
    void authorize(Caller caller) {
        undeleted.ifPresent(topic -> {
            caller.require(Operation.READ, ResourceType.TOPIC, topic.name());
            caller.requireClusterOrTopic(Operation.DELETE, topic.name());
        });
        if (displaced.isPresent()) {
            caller.requireClusterOrTopic(Operation.DELETE, name);
            caller.requireClusterOrTopic(Operation.CREATE, displacedName);
        }
    }

    /** They contain the IDs, so a request that accepts them renames no other topic. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        displaced.ifPresent(topic -> warnings.add(warning(topic, displacedName)));
        undeleted.ifPresent(topic -> warnings.add(warning(topic, name)));
        return warnings;
    }

    private static String warning(TopicImage topic, String newName) {
        return "The topic %s (ID %s) will be renamed to %s, with its records and the offsets of its groups. ACLs stay with the names."
                .formatted(topic.name(), topic.id(), newName);
    }

    /** For the audit log. */
    String renamings() {
        return undeleted.map(topic -> " from " + topic.name()).orElse("")
                + displaced
                        .map(topic ->
                                ", and rename ID %s to %s".formatted(topic.id(), displacedName))
                        .orElse("");
    }

    KeptStep step(List<KeptStep.Holders> holders) {
        return new KeptStep.Reclaim(
                id,
                name,
                holders,
                displaced.map(TopicImage::id).orElse(TopicId.ZERO),
                displacedName);
    }
}
