package io.mlog.services.remote;

import java.util.Optional;

/**
 * A broker's use of the remote store, apart from its partitions.
 *
 * @param configured whether the broker has the setting {@code remote-store}
 * @param backupLagMs how long the backup of the metadata has been overdue; 0 except on the
 *     controller
 * @param backupProblem why the last backup failed; empty if it did not
 * @param notice what the last check of the store has found
 * @param detail described at each notice
 */
public record RemoteStoreStatus(
        boolean configured, long backupLagMs, String backupProblem, Notice notice, String detail) {
    /** Of a broker without a remote store. */
    public static final RemoteStoreStatus NONE = new RemoteStoreStatus(false, 0, "");

    /** What an operator should know about the contents of the store. */
    public enum Notice {
        NONE,
        /** The store is not this cluster's. The detail says what it lacks. */
        WRONG_STORE,
        /** Another copy of this cluster has written to the store. */
        FOREIGN_HISTORY,
        /** This cluster is empty, and another one has a backup. The detail is the store's URL. */
        BACKUP_AVAILABLE
    }

    /** Without a notice. */
    public RemoteStoreStatus(boolean configured, long backupLagMs, String backupProblem) {
        this(configured, backupLagMs, backupProblem, Notice.NONE, "");
    }

    public RemoteStoreStatus with(Notice found, String itsDetail) {
        return new RemoteStoreStatus(configured, backupLagMs, backupProblem, found, itsDetail);
    }

    /**
     * Why a broker uploads nothing, with the remedy; empty if it does upload.
     *
     * @param broker how the text refers to the broker
     */
    public static Optional<String> whyInactive(boolean configured, String broker) {
        return configured
                ? Optional.empty()
                : Optional.of(broker + " has no remote store: set remote-store on every broker");
    }
}
