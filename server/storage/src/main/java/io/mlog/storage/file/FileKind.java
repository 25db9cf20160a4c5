package io.mlog.storage.file;

/** The content of a {@link CheckedFile}; the number is stored on disk. */
public enum FileKind {
    IDENTITY(1),
    BOOT_EPOCH(2),
    RECOVERY_POINTS(3),
    HIGH_WATERMARKS(4),
    STOP_MARKER(5),
    PARTITION_METADATA(6),
    LEADER_EPOCHS(7),
    PRODUCERS(8),
    CLEANER_OFFSETS(9),
    TRANSACTION_INDEX(10),
    JOURNAL_STATE(11),
    SYNCED_MARK(12),
    REMOTE_MANIFEST(13),
    REMOTE_PAGE(14),
    REMOTE_FOOTER(15),
    CLUSTER_BACKUP(16),
    REMOTE_CLAIM(20),
    KEPT_STATE(21),
    DEFERRED_LOGS(22),
    TRUSTED_TIME(23),
    RUN(24),
    FORMER_ENDS(30);

    private final short id;

    FileKind(int id) {
        this.id = (short) id;
    }

    /** The number on disk. */
    public short id() {
        return id;
    }
}
