package io.mlog.tiering.identity;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.objects.Keys;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares a store's manifests and backups with the metadata, where marks are no evidence. */
final class StoreContents {
    /** Bounds the requests of a check. An outdated copy of a store lacks the newest manifests. */
    private static final int MOST_MANIFESTS = 64;

    private static final int MOST_CLUSTERS = 16;

    private StoreContents() {}

    /** The keys of the newest manifests that the metadata names. */
    static List<String> manifests(MetadataImage image) {
        return newestLogs(image).stream().map(id -> manifest(image, id)).toList();
    }

    static String manifest(MetadataImage image, TopicIdPartition id) {
        return Keys.directory(image.clusterId(), id)
                + Keys.manifest(StoredTopics.logOf(image, id).version());
    }

    /** The partitions with the newest uploads. */
    static List<TopicIdPartition> newestLogs(MetadataImage image) {
        return partitions(image)
                .filter(id ->
                        image.remote().of(id).hasManifest() && !image.remote().of(id).isEmpty())
                .sorted(
                        Comparator.comparingLong((TopicIdPartition id) ->
                                        -image.remote().of(id).uploadedMs())
                                .thenComparing(TopicIdPartition::toString))
                .limit(MOST_MANIFESTS)
                .toList();
    }

    /** Whether {@code other} has given up a remote log that {@code own} can still read. Blocks. */
    static boolean endangers(ObjectStore store, MetadataImage other, MetadataImage own)
            throws IOException {
        List<TopicIdPartition> deleted =
                Stream.concat(partitions(own), keptPartitions(own))
                        .filter(id ->
                                !StoredTopics.logOf(own, id).isEmpty()
                                        && (own.topic(id.topicId()).isPresent()
                                                        ? other.remote().of(id)
                                                        : StoredTopics.logOf(other, id))
                                                .isEmpty())
                        .limit(MOST_MANIFESTS)
                        .toList();
        for (TopicIdPartition id : deleted) {
            if (IdentityObjects.exists(store, manifest(own, id))) {
                return true;
            }
        }
        return false;
    }

    /** The first of the keys that the store lacks. Blocks. */
    static Optional<String> firstMissing(ObjectStore store, List<String> keys) throws IOException {
        for (String key : keys) {
            if (!IdentityObjects.exists(store, key)) {
                return Optional.of(key);
            }
        }
        return Optional.empty();
    }

    /** The metadata in the newest intact one of the backups. Blocks. */
    static MetadataImage newest(ObjectStore store, List<Backup> backups) throws IOException {
        for (int i = backups.size() - 1; i >= 0; i--) {
            try {
                return backups.get(i).read(store);
            } catch (CorruptObjectException | NoSuchFileException unusable) {
                // An earlier backup is the best evidence that remains.
            }
        }
        return MetadataImage.EMPTY;
    }

    /** Whether {@code stored} cannot be an earlier state of {@code present}. */
    static boolean contradicts(MetadataImage stored, MetadataImage present) {
        return stored.appliedIndex() > present.appliedIndex()
                || partitions(stored)
                        .filter(id -> present.topic(id.topicId()).isPresent())
                        .anyMatch(id -> {
                            RemoteLog.Version then = stored.remote().of(id).version();
                            RemoteLog.Version now = present.remote().of(id).version();
                            return then.sequence() >= now.sequence() && !then.equals(now);
                        });
    }

    /** Whether one of the first directories of the store has another cluster's backup. Blocks. */
    static boolean hasOtherBackup(ObjectStore store, String cluster) throws IOException {
        for (String name : store.list("", "").stream().limit(MOST_CLUSTERS).toList()) {
            if (name.endsWith("/")
                    && !name.equals(cluster + "/")
                    && !Backup.list(store, name.substring(0, name.length() - 1)).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static Stream<TopicIdPartition> keptPartitions(MetadataImage image) {
        return image.kept().topics().values().stream()
                .flatMap(topic ->
                        topic.remote().keySet().stream()
                                .map(index -> new TopicIdPartition(topic.id(), index)));
    }

    static Stream<TopicIdPartition> partitions(MetadataImage image) {
        return image.remote().logs().entrySet().stream()
                .flatMap(topic ->
                        topic.getValue().keySet().stream()
                                .map(index -> new TopicIdPartition(topic.getKey(), index)));
    }
}
