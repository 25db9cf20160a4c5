package io.mlog.tiering.backup;

import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Deletes the unused objects of one directory, except those with other users. One use; blocks. */
final class Sweep {
    private final RemoteObjects objects;
    private final String owner;
    private final TopicIdPartition partition;
    private final Users users;
    private final ObjectStore.Visitor delete;
    private @Nullable References claimed;
    private boolean complete = true;

    Sweep(
            RemoteObjects objects,
            String owner,
            TopicIdPartition partition,
            Users users,
            ObjectStore.Visitor delete) {
        this.objects = objects;
        this.owner = owner;
        this.partition = partition;
        this.users = users;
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
        if (name.endsWith(".manifest")
                && users.claimants().stream().noneMatch(Claimant::isRestoring)) {
            return false;
        }
        if (claimed == null) {
            claimed = users.of(objects, partition);
        }
        return claimed.contains(owner, name);
    }

    /** False if a later round must look again, because a claim or a loan may end. */
    boolean isComplete() {
        return complete;
    }
}
