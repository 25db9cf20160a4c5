package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;

/** A {@link RemoteImage} during the replay of one command. Each topic is copied at most once. */
final class RemoteDraft {
    private final RemoteImage before;
    private final Map<TopicId, Map<Integer, RemoteLog>> changed = new HashMap<>();

    RemoteDraft(RemoteImage before) {
        this.before = before;
    }

    void put(TopicIdPartition partition, RemoteLog log) {
        changed.computeIfAbsent(partition.topicId(), topic -> new HashMap<>(before.of(topic)))
                .put(partition.partition(), log);
    }

    void remove(TopicId topic) {
        if (before.logs().containsKey(topic)) {
            changed.put(topic, new HashMap<>());
        }
    }

    RemoteImage image() {
        if (changed.isEmpty()) {
            return before;
        }
        Map<TopicId, Map<Integer, RemoteLog>> logs = new HashMap<>(before.logs());
        changed.forEach((topic, partitions) ->
                logs.compute(
                        topic, (id, old) -> partitions.isEmpty() ? null : Map.copyOf(partitions)));
        return new RemoteImage(logs);
    }
}
