package io.mlog.services;

import io.mlog.core.metadata.image.MetadataLevel;
import java.util.Optional;

/**
 * A broker's use of the remote store, apart from its partitions.
 *
 * @param configured whether the broker has the setting {@code remote-store}
 * @param backupLagMs how long the backup of the metadata has been overdue; 0 except on the
 *     controller
 * @param backupProblem why the last backup failed; empty if it did not
 */
public record RemoteStoreStatus(boolean configured, long backupLagMs, String backupProblem) {
    /** Of a broker without a remote store. */
    public static final RemoteStoreStatus NONE = new RemoteStoreStatus(false, 0, "");

    /**
     * Why a broker uploads nothing, with the remedy; empty if it does upload.
     *
     * @param broker how the text refers to the broker
     */
    public static Optional<String> whyInactive(boolean configured, int level, String broker) {
        if (!configured) {
            return Optional.of(broker + " has no remote store: set remote-store on every broker");
        }
        return level >= MetadataLevel.TIERED_STORAGE
                ? Optional.empty()
                : Optional.of(
                        "the cluster is at metadata version %d, and uploads begin at version %d: upgrade every broker"
                                .formatted(level, MetadataLevel.TIERED_STORAGE));
    }
}
