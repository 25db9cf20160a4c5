package io.mlog.model;

/**
 * The causes that {@code mlog why} and the console report. Each has an entry in
 * docs/operations/runbook.md, whose anchor is the name in lower case.
 *
 * <p>The names appear in JSON messages and metric labels, so they never change. A received cause
 * stays a string, because a newer broker may report one that is not listed here.
 */
public enum FindingCause {
    // Cluster
    NO_CONTROLLER,
    OTHER_CLUSTER,
    SETTINGS_DIFFER,
    SETTING_IGNORED,
    DUPLICATE_ADDRESS,
    PRINCIPAL_MISSPELLED,
    UPGRADE_HELD,
    NOT_CHECKED,

    // Brokers
    BROKER_AWAY,
    BROKER_BEHIND,
    CUT_OFF,
    MEMORY_LIMIT,
    BATCH_SIZE_LIMITED,
    NO_FILE_DESCRIPTORS,
    RETENTION_PAUSED,

    // Disks
    DISK_FULL,
    DISK_STALLED,
    OFFLINE_REPLICAS,
    DAMAGED_LOG,
    RECORDS_LOST,
    DATA_SET_ASIDE,

    // Topics
    NO_LEADER,
    TOO_FEW_REPLICAS,
    SINGLE_REPLICA,
    OPEN_TRANSACTION,
    STATE_NOT_LOADED,
    SCHEMAS_LOST,
    AMBIGUOUS_SUBJECT,

    // Consumer groups
    BEHIND,
    MEMBER_STALLED,
    NO_READER,
    REBALANCING,
    AT_TRANSACTION,
    OFFSET_BEYOND_END,
    RECORDS_DELETED,
    NOTHING_COMMITTED,
    LEADER_SILENT,
    GROUPS_UNKNOWN,

    // Share groups
    RECORD_FAILING,
    WINDOW_FULL,
    DEAD_LETTER_TOPIC,
    DEAD_LETTERS_BLOCKED,
    RECORDS_DISCARDED,
    DELETED_BEFORE_DELIVERY,
    UNREADABLE_RECORDS,
    DELIVERY_PROBLEM,
    SHARE_STATE_UNKNOWN,
    NOT_STARTED,
    STARTED_AT_LATEST,

    // Remote store
    UPLOADS_BEHIND,
    REMOTE_READ_FAILED,
    REMOTE_OBJECT_MISSING,
    REMOTE_COPY_INCOMPLETE,
    LOCAL_RETENTION_BLOCKED,
    LEADER_REBUILDING,
    FOLLOWER_NEEDS_STORE,
    WRONG_STORE,
    FOREIGN_HISTORY,
    TIERING_INACTIVE,
    REMOTE_LOG_KEPT,

    // Backup
    BACKUP_OLD,
    BACKUP_OVERDUE,
    ERASURE_PAUSED,
    STORE_REMOVED,
    BACKUP_AVAILABLE,
    RESTORING,
    OBJECTS_CLAIMED,
    TAKE_OVER_HELD,

    // Links
    LINK_NOT_COPYING,
    LINK_STOPPED,

    // Balancer
    BALANCE_PLAN,
    BALANCE_OUTAGE,
    BALANCE_NO_RECEIVER,
    BALANCE_NO_LEADER,
    BALANCE_DISK_FULL,
    BALANCE_NO_ROOM,
    BALANCE_NO_REPORT,
    BALANCE_PINNED,
    BALANCE_DRAINED,
    BALANCE_BROKER_OFFLINE,
    BALANCE_SETTLING,
    BALANCE_RESTING,
    BALANCE_UPGRADE
}
