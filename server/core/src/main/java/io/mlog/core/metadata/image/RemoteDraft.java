package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link RemoteImage} during the replay of one command. Each topic is copied at most once. */
final class RemoteDraft {
    private final RemoteImage before;
    private final Map<TopicId, Map<Integer, RemoteLog>> changed = new HashMap<>();
    private final Map<TopicIdPartition, @Nullable Long> changedBacklogs = new HashMap<>();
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

    void put(MetadataRecord.BacklogChanged change) {
        changedBacklogs.put(
                change.partition(), change.sinceIndex() == 0 ? null : change.sinceIndex());
    }

    void remove(TopicId topic) {
        changedBacklogs.keySet().removeIf(partition -> partition.topicId().equals(topic));
        before.backlogs().keySet().stream()
                .filter(partition -> partition.topicId().equals(topic))
                .forEach(partition -> changedBacklogs.put(partition, null));
        if (before.logs().containsKey(topic)) {
            changed.put(topic, new HashMap<>());
        }
    }

    RemoteImage image() {
        if (changed.isEmpty()
                && changedBacklogs.isEmpty()
                && restore.equals(before.restore())
                && identity.equals(before.identity())) {
            return before;
        }
        Map<TopicId, @Nullable Map<Integer, RemoteLog>> logs = new HashMap<>();
        changed.forEach((topic, partitions) ->
                logs.put(topic, partitions.isEmpty() ? null : Map.copyOf(partitions)));
        return new RemoteImage(
                SharedMap.copyOf(before.logs()).with(logs),
                restore,
                identity,
                SharedMap.copyOf(before.backlogs()).with(changedBacklogs));
    }
}
