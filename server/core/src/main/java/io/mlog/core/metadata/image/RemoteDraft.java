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
    private final Map<TopicIdPartition, Long> backlogs;
    private Optional<RestoreState> restore;
    private StoreIdentity identity;

    RemoteDraft(RemoteImage before) {
        this.before = before;
        this.backlogs = new HashMap<>(before.backlogs());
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

    void put(MetadataRecord.BacklogChanged change) {
        backlogs.compute(
                change.partition(),
                (_, _) -> change.sinceIndex() == 0 ? null : change.sinceIndex());
    }

    void remove(TopicId topic) {
        backlogs.keySet().removeIf(partition -> partition.topicId().equals(topic));
        if (before.logs().containsKey(topic)) {
            changed.put(topic, new HashMap<>());
        }
    }

    RemoteImage image() {
        if (changed.isEmpty()
                && backlogs.equals(before.backlogs())
                && restore.equals(before.restore())
                && identity.equals(before.identity())) {
            return before;
        }
        Map<TopicId, Map<Integer, RemoteLog>> logs = new HashMap<>(before.logs());
        changed.forEach((topic, partitions) ->
                logs.compute(
                        topic, (id, old) -> partitions.isEmpty() ? null : Map.copyOf(partitions)));
        return new RemoteImage(logs, restore, identity, backlogs);
    }
}
