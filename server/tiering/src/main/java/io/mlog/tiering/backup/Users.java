package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.tiering.objects.Loans;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * Whatever may use the objects in a partition's directory, apart from that partition's own remote
 * log: other clusters, and this cluster's topics that have borrowed objects. Immutable; blocks.
 *
 * @param horizon the oldest metadata whose borrowers are protected
 * @param now the metadata from before {@code loans} were listed
 * @param erased discarded topics, whose manifests in the horizon no longer exist
 */
record Users(
        List<Claimant> claimants,
        Loans loans,
        MetadataImage horizon,
        MetadataImage now,
        Set<TopicId> erased) {
    /** Fails if any user's objects are unknown. */
    References of(RemoteObjects objects, TopicIdPartition partition) throws IOException {
        References.Builder used = new References.Builder(objects);
        for (Claimant claimant : claimants) {
            claimant.addTo(used, partition);
        }
        for (TopicIdPartition borrower : loans.borrowersOf(partition)) {
            if (!erased.contains(borrower.topicId())) {
                used.addRecords(borrower, StoredTopics.logOf(horizon, borrower));
                used.addRecords(borrower, StoredTopics.logOf(now, borrower));
            }
        }
        return used.build();
    }
}
