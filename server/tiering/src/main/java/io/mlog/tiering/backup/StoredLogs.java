package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Lists the clusters, topics and partitions that have objects in the store. Blocks. */
final class StoredLogs {
    private StoredLogs() {}

    static List<String> clusters(ObjectStore store) throws IOException {
        return directories(store, "", "[\\w-]+/");
    }

    static List<TopicId> topics(ObjectStore store, String cluster) throws IOException {
        return directories(store, Keys.topics(cluster), "[\\w-]{22}/").stream()
                .map(TopicId::parse)
                .toList();
    }

    static List<TopicIdPartition> partitions(ObjectStore store, String cluster, TopicId topic)
            throws IOException {
        return directories(store, Keys.topics(cluster) + topic + "/", "\\d{1,9}/").stream()
                .map(name -> new TopicIdPartition(topic, Integer.parseInt(name)))
                .toList();
    }

    /** The versions of the manifests in a partition's directory, in ascending order. */
    static List<RemoteLog.Version> manifests(
            ObjectStore store, String cluster, TopicIdPartition partition) throws IOException {
        List<RemoteLog.Version> versions = new ArrayList<>();
        store.forEach(
                Keys.directory(cluster, partition),
                name ->
                        Keys.versionOf(name)
                                .filter(version -> name.equals(Keys.manifest(version)))
                                .ifPresent(versions::add));
        return versions;
    }

    private static List<String> directories(ObjectStore store, String parent, String pattern)
            throws IOException {
        List<String> found = new ArrayList<>();
        store.forEach(
                parent,
                name -> {
                    if (name.matches(pattern)) {
                        found.add(name.substring(0, name.length() - 1));
                    }
                });
        return found;
    }
}
