package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A {@link RemoteImage} during the replay of one command. Each topic is copied at most once. */
final class RemoteDraft {
    private final RemoteImage before;
    private final Map<TopicId, Map<Integer, RemoteLog>> changed = new HashMap<>();
    private Optional<RestoreState> restore;
    private StoreIdentity identity;

    RemoteDraft(RemoteImage before) {
        this.before = before;
        this.restore = before.restore();
        this.identity = before.identity();
    }

    void put(StoreIdentity next) {
        identity = next;
    }

    void put(RestoreState state) {
        restore = Optional.of(state);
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
        if (changed.isEmpty()
                && restore.equals(before.restore())
                && identity.equals(before.identity())) {
            return before;
        }
        Map<TopicId, Map<Integer, RemoteLog>> logs = new HashMap<>(before.logs());
        changed.forEach((topic, partitions) ->
                logs.compute(
                        topic, (id, old) -> partitions.isEmpty() ? null : Map.copyOf(partitions)));
        return new RemoteImage(logs, restore, identity);
    }
}
