package io.mlog.tiering.backup;

import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes the unused objects of one directory, except those that are claimed. One use; blocks. */
final class Sweep {
    private final RemoteObjects objects;
    private final String owner;
    private final TopicIdPartition partition;
    private final List<Claimant> claimants;
    private final ObjectStore.Visitor delete;
    private @Nullable References claimed;
    private boolean complete = true;

    Sweep(
            RemoteObjects objects,
            String owner,
            TopicIdPartition partition,
            List<Claimant> claimants,
            ObjectStore.Visitor delete) {
        this.objects = objects;
        this.owner = owner;
        this.partition = partition;
        this.claimants = claimants;
        this.delete = delete;
    }

    /** Takes an object that this cluster does not need. */
    void unused(String name) throws IOException {
        if (isClaimed(name)) {
            complete = false;
        } else {
            delete.visit(Keys.directory(owner, partition) + name);
        }
    }

    private boolean isClaimed(String name) throws IOException {
        // A restored cluster has manifests of its own.
        if (name.endsWith(".manifest") && claimants.stream().noneMatch(Claimant::isRestoring)) {
            return false;
        }
        if (claimed == null) {
            References.Builder used = new References.Builder(objects, partition);
            for (Claimant claimant : claimants) {
                claimant.addTo(used, partition);
            }
            claimed = used.build();
        }
        return claimed.contains(owner, name);
    }

    /** False if a later round must look again, because a claim may end. */
    boolean isComplete() {
        return complete;
    }
}
