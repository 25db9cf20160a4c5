package io.mlog.tiering.identity;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.backup.ClaimFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What the cluster with the metadata {@code image} gives up by adopting a store. Blocks.
 *
 * @param foreign whether another copy of the cluster has written to the store
 */
record Adoption(ObjectStore store, MetadataImage image, boolean foreign) {
    private static final int MOST_NAMES = 10;

    /**
     * Describes each loss in a sentence, and changes nothing.
     *
     * @throws MlogException if a restore needs a backup that would be deleted
     */
    List<String> losses() throws IOException {
        List<String> losses = new ArrayList<>();
        List<Backup> backups = foreign ? Backup.list(store, image.clusterId()) : List.of();
        if (!backups.isEmpty()) {
            requireUnclaimed();
            losses.add(
                    "a new backup of this cluster replaces %s, the newest from %s"
                            .formatted(
                                    Plural.of(backups.size(), "backup"),
                                    Instant.ofEpochMilli(backups.getLast().timeMs())));
            MetadataImage other = StoreContents.newest(store, backups);
            List<TopicIdPartition> ahead =
                    StoreContents.partitions(other)
                            .filter(id -> isAhead(other.remote().of(id), image.remote().of(id)))
                            .toList();
            if (!ahead.isEmpty()) {
                losses.add(
                        "the other copy's uploads to %s are permanently deleted: %s; to keep them, first restore that backup into a new cluster"
                                .formatted(
                                        Plural.of(ahead.size(), "partition"), names(other, ahead)));
            }
        }
        List<TopicIdPartition> checked = StoreContents.newestLogs(image);
        List<TopicIdPartition> missing = new ArrayList<>();
        for (TopicIdPartition id : checked) {
            if (!IdentityObjects.exists(store, StoreContents.manifest(image, id))) {
                missing.add(id);
            }
        }
        if (!missing.isEmpty()) {
            losses.add(
                    "the store lacks this cluster's remote log for %s of %s, whose records are lost unless a replica has them: %s"
                            .formatted(
                                    missing.size(),
                                    Plural.of(checked.size(), "checked partition"),
                                    names(image, missing)));
        }
        return losses;
    }

    /** A restore or the collector would otherwise use the other copy's backups. */
    void replaceBackups(long nowMs, BackupCipher cipher) throws IOException {
        Backup own = Backup.write(store, image, nowMs, cipher);
        for (Backup other : Backup.list(store, image.clusterId())) {
            if (!other.equals(own)) {
                store.delete(other.key());
            }
        }
    }

    private void requireUnclaimed() throws IOException {
        List<String> restoring = ClaimFiles.restoringFrom(store, image.clusterId());
        if (!restoring.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "the unfinished restore of cluster %1$s needs a backup that the adoption would delete: finish that restore, or abandon it and delete %1$s/ from the remote store"
                            .formatted(restoring.getFirst()));
        }
    }

    private static boolean isAhead(RemoteLog other, RemoteLog own) {
        return !other.isEmpty()
                && !other.version().equals(own.version())
                && (other.version().sequence() >= own.version().sequence()
                        || other.end() > own.end());
    }

    private static String names(MetadataImage of, List<TopicIdPartition> partitions) {
        return partitions.stream()
                .map(id -> of.topic(id.topicId()).orElseThrow().name() + "-" + id.partition())
                .sorted()
                .limit(MOST_NAMES)
                .collect(
                        Collectors.joining(
                                ", ", "", partitions.size() > MOST_NAMES ? " and others" : ""));
    }
}
