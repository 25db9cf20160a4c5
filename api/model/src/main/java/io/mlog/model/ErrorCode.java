package io.mlog.model;

/**
 * The error codes returned to clients. The JSON RPC uses the name and the Kafka protocol uses the
 * number. Several names share a number where Kafka has no more specific code.
 *
 * <p>The numbers are those of Kafka's protocol guide ("Error codes"). The manual publishes the
 * comment of each code.
 */
public enum ErrorCode {
    /** The request succeeded. */
    NONE(0, false),
    /** Unexpected failure. See the message and the broker's log. */
    UNKNOWN_SERVER_ERROR(-1, false),
    /** The offset is outside the range of the log. */
    OFFSET_OUT_OF_RANGE(1, false),
    /** A checksum or length is wrong, in the request or in the records on disk. */
    CORRUPT_MESSAGE(2, true),
    /** The topic or partition does not exist. */
    UNKNOWN_TOPIC_OR_PARTITION(3, true),
    /** The partition or the metadata quorum has no leader, or a restore is in progress. */
    LEADER_NOT_AVAILABLE(5, true),
    /** This broker does not lead the partition, or is isolated from the controller. */
    NOT_LEADER(6, true),
    /**
     * The request did not complete in time, or the broker is overloaded. The request may still take
     * effect.
     */
    REQUEST_TIMED_OUT(7, true),
    /** The Java client cannot reach a broker that the operation needs. */
    BROKER_NOT_AVAILABLE(8, false),
    /** The broker has no replica of the partition. */
    REPLICA_NOT_AVAILABLE(9, true),
    /**
     * The batch or request exceeds {@code max.message.bytes}, a memory limit, or a limit of schema
     * validation.
     */
    MESSAGE_TOO_LARGE(10, false),
    /** The coordinator is still loading its state, or is overloaded. */
    COORDINATOR_LOAD_IN_PROGRESS(14, true),
    /** The coordinator is offline, cannot write its state, or has reached a memory limit. */
    COORDINATOR_NOT_AVAILABLE(15, true),
    /** Another broker coordinates the group or transactional ID. */
    NOT_COORDINATOR(16, true),
    /** The topic name is invalid, or the operation is not allowed on an internal topic. */
    INVALID_TOPIC(17, false),
    /** A JSON RPC batch exceeds 128 MiB, or a request of the Java client is larger than a frame. */
    RECORD_LIST_TOO_LARGE(18, false),
    /**
     * The ISR is smaller than {@code min.insync.replicas}, or the broker cannot check the batch's
     * sequence, transaction or schema yet. Nothing was appended.
     */
    NOT_ENOUGH_REPLICAS(19, true),
    /**
     * The records were appended, but are not known to be committed, for example because the ISR
     * shrank below {@code min.insync.replicas}.
     */
    NOT_ENOUGH_REPLICAS_AFTER_APPEND(20, true),
    /** {@code acks} is not 0, 1 or 2 in the JSON RPC, or not 0, 1 or -1 in the Kafka protocol. */
    INVALID_REQUIRED_ACKS(21, false),
    /** A commit or heartbeat refers to an earlier generation of the group. */
    ILLEGAL_GENERATION(22, false),
    /** The member's protocol does not match the group's. */
    INCONSISTENT_GROUP_PROTOCOL(23, false),
    /** The group ID is empty. */
    INVALID_GROUP_ID(24, false),
    /** The group has no such member. Join the group again. */
    UNKNOWN_MEMBER_ID(25, false),
    /** The group is rebalancing. */
    REBALANCE_IN_PROGRESS(27, false),
    /** The ACLs do not allow this operation on the cluster. */
    CLUSTER_AUTHORIZATION_FAILED(31, false),
    /** A record's timestamp is outside the allowed range. */
    INVALID_TIMESTAMP(32, false),
    /** The request requires a different release of the broker, or a higher metadata version. */
    UNSUPPORTED_VERSION(35, false),
    /** The topic already exists. */
    TOPIC_ALREADY_EXISTS(36, false),
    /** The number of partitions is out of range, or is not greater than the current number. */
    INVALID_PARTITIONS(37, false),
    /**
     * The replication factor is below 1, exceeds the available brokers, or conflicts with {@code
     * min.insync.replicas}.
     */
    INVALID_REPLICATION_FACTOR(38, false),
    /** The requested replica assignment is invalid. */
    INVALID_REPLICA_ASSIGNMENT(39, false),
    /** A config is unknown, has an invalid value, or does not allow the operation. */
    INVALID_CONFIG(40, false),
    /** This broker is not the controller, or no controller accepted the change. */
    NOT_CONTROLLER(41, true),
    /** The request is malformed, or a field is missing, has the wrong type or is out of range. */
    INVALID_REQUEST(42, false),
    /** The request would violate a limit or policy of the cluster. */
    POLICY_VIOLATION(44, false),
    /** The sequence number does not follow the producer's previous one, so records are missing. */
    OUT_OF_ORDER_SEQUENCE_NUMBER(45, false),
    /** The batch was already appended, and the broker no longer knows its offset. */
    DUPLICATE_SEQUENCE_NUMBER(46, false),
    /** A newer producer uses this producer ID, or the transaction has timed out. */
    INVALID_PRODUCER_EPOCH(47, false),
    /** The partition's log is offline, or an operation on the disk or the remote store failed. */
    STORAGE_ERROR(56, true),
    /**
     * The data directory has no space for new records. Reads, deletions and administrative requests
     * still work.
     */
    DISK_FULL(56, true),
    /** Unused. */
    UNKNOWN_PRODUCER_ID(59, false),
    /** The group has members, so it cannot be deleted and its offsets cannot be set. */
    NON_EMPTY_GROUP(68, false),
    /** The group does not exist, or has another type. */
    GROUP_ID_NOT_FOUND(69, false),
    /** The fetch session does not exist. The follower or Kafka consumer starts a new one. */
    FETCH_SESSION_ID_NOT_FOUND(70, true),
    /** A request of the fetch session is missing or out of order. */
    INVALID_FETCH_SESSION_EPOCH(71, true),
    /** The setting {@code delete-topic-enable} is false. */
    TOPIC_DELETION_DISABLED(73, false),
    /** The client's leader epoch is older than the broker's. */
    FENCED_LEADER_EPOCH(74, true),
    /** The client's leader epoch is newer than the broker's. */
    UNKNOWN_LEADER_EPOCH(75, true),
    /** The compression codec is not supported. */
    UNSUPPORTED_COMPRESSION_TYPE(76, false),
    /** Between brokers: the request does not come from the registered incarnation of the broker. */
    STALE_BROKER_EPOCH(77, false),
    /** A new leader does not know its high watermark yet, or a follower is behind the offset. */
    OFFSET_NOT_AVAILABLE(78, true),
    /** The preferred leader is offline or not in sync. */
    PREFERRED_LEADER_NOT_AVAILABLE(80, true),
    /** The group has reached its maximum number of members, or a memory limit. */
    GROUP_MAX_SIZE_REACHED(81, false),
    /** No replica that is eligible to lead is online. */
    ELIGIBLE_LEADERS_NOT_AVAILABLE(83, true),
    /** The partition already has the requested leader. */
    ELECTION_NOT_NEEDED(84, true),
    /** The partition has no reassignment to cancel. */
    NO_REASSIGNMENT_IN_PROGRESS(85, false),
    /** The group is still subscribed to the topic. */
    GROUP_SUBSCRIBED_TO_TOPIC(86, false),
    /** A record is invalid, such as a record without a key in a compacted topic. */
    INVALID_RECORD(87, false),
    /** The change was based on outdated metadata. */
    INVALID_UPDATE_VERSION(95, false),
    /** No topic has this ID. */
    UNKNOWN_TOPIC_ID(100, true),
    /** No broker is registered with this broker ID. */
    BROKER_ID_NOT_REGISTERED(102, false),
    /** Unused. */
    INCONSISTENT_TOPIC_ID(103, true),
    /**
     * The broker cannot join the ISR, because it has no replica, is fenced, is shutting down or has
     * restarted.
     */
    INELIGIBLE_REPLICA(107, false),
    /** The member epoch is no longer valid. Join the group again. */
    FENCED_MEMBER_EPOCH(110, false),
    /** The commit has an outdated member epoch. Commit again with the current epoch. */
    STALE_MEMBER_EPOCH(113, false),
    /** The {@code type} of a JSON RPC request is unknown. */
    UNKNOWN_TYPE(42, false),
    /**
     * The broker is starting, stopping, isolated or overloaded, or the Java client is closed. Kafka
     * clients receive another code, such as 6 or 41.
     */
    NOT_READY(8, true),
    /**
     * The request is invalid in the transaction's current state, such as an abort when no
     * transaction is ongoing.
     */
    INVALID_TXN_STATE(48, false),
    /** The transactional ID is unknown, has expired, or belongs to another producer ID. */
    INVALID_PRODUCER_ID_MAPPING(49, false),
    /** The timeout is not between 1 and {@code transaction-max-timeout-ms}. */
    INVALID_TRANSACTION_TIMEOUT(50, false),
    /** The previous transaction is still completing. */
    CONCURRENT_TRANSACTIONS(51, true),
    /** The marker comes from a coordinator that has been replaced. */
    TRANSACTION_COORDINATOR_FENCED(52, false),
    /** A newer producer uses the transactional ID, or the transaction has timed out. */
    PRODUCER_FENCED(90, false),
    /** The transactional ID does not exist. */
    TRANSACTIONAL_ID_NOT_FOUND(105, false),
    /** The transaction cannot continue. The producer can continue after aborting it. */
    TRANSACTION_ABORTABLE(120, false),
    /** The ACLs do not allow this operation on the topic. */
    TOPIC_AUTHORIZATION_FAILED(29, false),
    /** The ACLs do not allow this operation on the group. */
    GROUP_AUTHORIZATION_FAILED(30, false),
    /** The ACLs do not allow this operation on the transactional ID. */
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED(53, false),
    /** The SASL mechanism is not available on this connection. */
    UNSUPPORTED_SASL_MECHANISM(33, false),
    /** Authentication is disabled on the broker, or the SASL step is out of order. */
    ILLEGAL_SASL_STATE(34, false),
    /** Authentication failed, or the request requires authentication or TLS. */
    SASL_AUTHENTICATION_FAILED(58, false),
    /** The user, credential or schema does not exist. */
    RESOURCE_NOT_FOUND(91, false),
    /** The user name, salt or iteration count is not allowed. */
    UNACCEPTABLE_CREDENTIAL(93, false),
    /** The TLS handshake failed. Only the Java client reports this code; brokers never send it. */
    TLS_FAILED(58, false),
    /**
     * The member of a share group does not hold the record, for example because its lock has
     * expired.
     */
    INVALID_RECORD_STATE(121, false),
    /** Another cluster responds at the address of a link's source. */
    INCONSISTENT_CLUSTER_ID(104, false),
    /**
     * The condition in a record's {@code mlog.if.offset} header is not met. Nothing was appended.
     */
    CONDITION_FAILED(87, false),
    /**
     * A record with another key or value already has the ID in the {@code mlog.id} header. Nothing
     * was appended. Kafka clients receive no error, and their record is dropped as a duplicate.
     */
    ID_REUSED(87, false),
    /**
     * The topic has records outside the partitions of their keys, so a lookup by key needs a
     * partition, and a record with a condition is rejected.
     */
    MISPLACED_KEYS(42, false);

    private final short kafkaCode;
    private final boolean retriable;

    ErrorCode(int kafkaCode, boolean retriable) {
        this.kafkaCode = (short) kafkaCode;
        this.retriable = retriable;
    }

    /** The error's number in the Kafka protocol. */
    public short kafkaCode() {
        return kafkaCode;
    }

    /** Whether the same request may succeed later without being changed. */
    public boolean retriable() {
        return retriable;
    }
}
