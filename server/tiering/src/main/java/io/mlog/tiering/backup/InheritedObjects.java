package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link Collector}'s work under the prefixes of the clusters that this one has taken over.
 * Those clusters write nothing more, and a manifest refers to their objects only if its predecessor
 * did. So whatever the horizon does not refer to is garbage. Any thread; blocks.
 */
final class InheritedObjects {
    private final RemoteObjects objects;
    private final ObjectStore.Visitor delete;

    /** The remote log with which each directory was last collected. */
    private final Map<String, RemoteLog.Version> collected = new ConcurrentHashMap<>();

    /**
     * @param delete takes a key
     */
    InheritedObjects(RemoteObjects objects, ObjectStore.Visitor delete) {
        this.objects = objects;
        this.delete = delete;
    }

    /** Makes the next round look at every partition. */
    void forget() {
        collected.clear();
    }

    /** Deletes their backups first, because those refer to the objects that the work deletes. */
    void plan(MetadataImage horizon, Queue<Collector.Work> work) throws IOException {
        List<String> owners =
                horizon.remote().restore().map(RestoreState::inherited).orElse(List.of());
        for (String owner : owners) {
            for (Backup backup : Backup.list(objects.store(), owner)) {
                delete.visit(backup.key());
            }
        }
        for (String owner : owners) {
            objects.store()
                    .forEach(
                            Keys.topics(owner),
                            name ->
                                    Collector.topicOf(name)
                                            .ifPresent(topic ->
                                                    work.add(() ->
                                                            plan(owner, topic, horizon, work))));
        }
    }

    private void plan(
            String owner, TopicId topic, MetadataImage horizon, Queue<Collector.Work> work)
            throws IOException {
        objects.store()
                .forEach(
                        Keys.topics(owner) + topic + "/",
                        name ->
                                partitionOf(topic, name)
                                        .ifPresent(partition -> {
                                            RemoteLog remote = horizon.remote().of(partition);
                                            work.add(() -> collect(owner, partition, remote));
                                        }));
    }

    private static Optional<TopicIdPartition> partitionOf(TopicId topic, String name) {
        return name.matches("\\d{1,9}/")
                ? Optional.of(
                        new TopicIdPartition(
                                topic, Integer.parseInt(name, 0, name.length() - 1, 10)))
                : Optional.empty();
    }

    private void collect(String owner, TopicIdPartition partition, RemoteLog remote)
            throws IOException {
        String directory = Keys.directory(owner, partition);
        if (remote.version().equals(collected.get(directory))) {
            return;
        }
        References references = References.of(objects, partition, remote);
        objects.store()
                .forEach(
                        directory,
                        name -> {
                            if (Keys.versionOf(name).isPresent()
                                    && !references.contains(owner, name)) {
                                delete.visit(directory + name);
                            }
                        });
        collected.put(directory, remote.version());
    }
}
