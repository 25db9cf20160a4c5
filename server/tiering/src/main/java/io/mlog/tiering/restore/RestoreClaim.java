package io.mlog.tiering.restore;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.ClaimFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Claims the objects of a backup before its restore changes anything. Blocks. */
record RestoreClaim(RestoreContext context, StoredBackups.Found found, RestorePlan plan) {

    /** Why the claim would not protect the objects. */
    List<String> warnings() throws IOException {
        List<String> warnings = new ArrayList<>();
        String source = found.backup().cluster();
        String risk =
                "if it runs during or after this restore, it deletes objects that this cluster needs";
        int level = found.contents().image().level();
        if (level < MetadataLevel.SAFEGUARDS) {
            warnings.add(
                    "cluster %s is at metadata version %d, and its brokers may ignore claims: %s, so keep it stopped or upgrade it"
                            .formatted(source, level, risk));
        }
        if (new ClaimFiles(context.objects().store(), source)
                .releasedAt(context.objects().cluster())
                .isPresent()) {
            warnings.add(
                    "cluster %s has released this cluster's claim: %s, so restore a new cluster instead"
                            .formatted(source, risk));
        }
        try {
            own().probe();
        } catch (IOException failure) {
            warnings.add(unwritable(failure));
        }
        return warnings;
    }

    /**
     * @throws MlogException if the objects are not protected afterwards
     */
    void store() throws IOException {
        if (plan.topics().stream().noneMatch(plan::isBackedUp)) {
            return;
        }
        Map<TopicIdPartition, RemoteLog> logs = new HashMap<>();
        for (TopicImage topic : plan.topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                logs.put(new TopicIdPartition(topic.id(), index), plan.logOf(topic, index));
            }
        }
        String key;
        try {
            key =
                    own().claim(
                                    found.contents().image(),
                                    logs,
                                    context.clock().millis(),
                                    context.random().nextLong());
        } catch (IOException failure) {
            throw new MlogException(ErrorCode.UNKNOWN_SERVER_ERROR, unwritable(failure));
        }
        // The source deletes a backup before it looks for claims on that backup's objects.
        ObjectStore store = context.objects().store();
        if (!Backup.list(store, found.backup().cluster()).contains(found.backup())) {
            store.delete(key);
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the backup %s was deleted before it could be claimed: run the command again to use a newer one"
                            .formatted(found.backup().key()));
        }
        // It also marks the topics of a discard before it looks for claims.
        if (!new StoredBackups(context).erasedAfter(found.backup()).equals(found.erased())) {
            store.delete(key);
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "cluster %s has discarded records before they could be claimed: run the command again"
                            .formatted(found.backup().cluster()));
        }
    }

    private ClaimFiles own() throws IOException {
        return new ClaimFiles(context.objects().store(), context.objects().cluster());
    }

    private String unwritable(IOException failure) {
        return "the restore cannot claim the source's objects (%s): give the brokers write access to %s/ in the remote store"
                .formatted(failure.getMessage(), context.objects().cluster());
    }
}
