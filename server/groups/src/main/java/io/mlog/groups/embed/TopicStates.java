package io.mlog.groups.embed;

import io.mlog.groups.GroupTopics;
import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Whether a topic exists, is deleted but kept, or is gone, as of one view. Any thread. */
final class TopicStates {
    static final TopicStates NONE = new TopicStates(new GroupTopics(0, Map.of()));

    private final GroupTopics view;

    /** Built on first use, because most views need no lookup by ID. Guarded by this. */
    private @Nullable Map<TopicId, String> names;

    TopicStates(GroupTopics view) {
        this.view = view;
    }

    /** Zero for an unknown name. */
    Uuid id(String name) {
        GroupTopics.Topic topic = view.topics().get(name);
        return topic == null ? Uuid.ZERO_UUID : KafkaMetadataView.uuid(topic.id());
    }

    synchronized Optional<String> name(Uuid id) {
        if (names == null) {
            Map<TopicId, String> byId = new HashMap<>();
            view.topics().forEach((name, topic) -> byId.put(topic.id(), name));
            names = byId;
        }
        return Optional.ofNullable(names.get(topicId(id)));
    }

    boolean exists(String name) {
        return view.topics().containsKey(name);
    }

    boolean exists(Uuid id) {
        return !isKept(id) && name(id).isPresent();
    }

    boolean isKept(Uuid id) {
        return view.kept().contains(topicId(id));
    }

    boolean isGone(Uuid id) {
        return !isKept(id) && name(id).isEmpty();
    }

    static TopicId topicId(Uuid id) {
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
