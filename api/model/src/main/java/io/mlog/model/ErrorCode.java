package io.mlog.model;

/**
 * The error codes returned to clients. The JSON RPC uses the name and the Kafka protocol uses the
 * number. Several names share a number where Kafka has no more specific code.
 *
 * <p>The numbers are those of Kafka's protocol guide ("Error codes").
 */
public enum ErrorCode {
    NONE(0, false),
    UNKNOWN_SERVER_ERROR(-1, false),
    OFFSET_OUT_OF_RANGE(1, false),
    /** A checksum, length or format field is invalid, in a request or on disk. */
    CORRUPT_MESSAGE(2, true),
    UNKNOWN_TOPIC_OR_PARTITION(3, true),
    LEADER_NOT_AVAILABLE(5, true),
    /** This broker is not the partition's leader. The response names the leader if it is known. */
    NOT_LEADER(6, true),
    REQUEST_TIMED_OUT(7, true),
    BROKER_NOT_AVAILABLE(8, false),
    REPLICA_NOT_AVAILABLE(9, true),
    MESSAGE_TOO_LARGE(10, false),
    /** The coordinator is still loading the group. */
    COORDINATOR_LOAD_IN_PROGRESS(14, true),
    /** The partition that coordinates the group has no leader, or the broker is stopping. */
    COORDINATOR_NOT_AVAILABLE(15, true),
    /** Another broker is the group's coordinator. The response names it if it is known. */
    NOT_COORDINATOR(16, true),
    INVALID_TOPIC(17, false),
    RECORD_LIST_TOO_LARGE(18, false),
    NOT_ENOUGH_REPLICAS(19, true),
    NOT_ENOUGH_REPLICAS_AFTER_APPEND(20, true),
    INVALID_REQUIRED_ACKS(21, false),
    /** A commit or heartbeat refers to an earlier generation of the group. */
    ILLEGAL_GENERATION(22, false),
    /** The joining member uses a different protocol than the group. */
    INCONSISTENT_GROUP_PROTOCOL(23, false),
    INVALID_GROUP_ID(24, false),
    /** The member is not in the group and must rejoin. */
    UNKNOWN_MEMBER_ID(25, false),
    /** The group is rebalancing, and the member must take part in the rebalance first. */
    REBALANCE_IN_PROGRESS(27, false),
    CLUSTER_AUTHORIZATION_FAILED(31, false),
    INVALID_TIMESTAMP(32, false),
    UNSUPPORTED_VERSION(35, false),
    TOPIC_ALREADY_EXISTS(36, false),
    INVALID_PARTITIONS(37, false),
    INVALID_REPLICATION_FACTOR(38, false),
    INVALID_REPLICA_ASSIGNMENT(39, false),
    INVALID_CONFIG(40, false),
    NOT_CONTROLLER(41, true),
    INVALID_REQUEST(42, false),
    POLICY_VIOLATION(44, false),
    OUT_OF_ORDER_SEQUENCE_NUMBER(45, false),
    DUPLICATE_SEQUENCE_NUMBER(46, false),
    INVALID_PRODUCER_EPOCH(47, false),
    /** The partition's log is offline, for example after a failed fsync. */
    STORAGE_ERROR(56, true),
    /**
     * The data directory has no space left for records. Reads, deletions and administration still
     * work.
     */
    DISK_FULL(56, true),
    UNKNOWN_PRODUCER_ID(59, false),
    /** A group with members cannot be deleted, and only its members can commit its offsets. */
    NON_EMPTY_GROUP(68, false),
    GROUP_ID_NOT_FOUND(69, false),
    /** The fetch session does not exist. The follower or Kafka consumer must start a new one. */
    FETCH_SESSION_ID_NOT_FOUND(70, true),
    /** A request in the fetch session was lost or arrived out of order. */
    INVALID_FETCH_SESSION_EPOCH(71, true),
    FENCED_LEADER_EPOCH(74, true),
    UNKNOWN_LEADER_EPOCH(75, true),
    UNSUPPORTED_COMPRESSION_TYPE(76, false),
    /** An inter-broker request refers to a broker incarnation other than the registered one. */
    STALE_BROKER_EPOCH(77, false),
    OFFSET_NOT_AVAILABLE(78, true),
    /** The preferred leader is out of sync, fenced or shutting down. */
    PREFERRED_LEADER_NOT_AVAILABLE(80, true),
    /** The group has reached its maximum size. */
    GROUP_MAX_SIZE_REACHED(81, false),
    /** No replica that is eligible to be leader is online. */
    ELIGIBLE_LEADERS_NOT_AVAILABLE(83, true),
    /** The partition already has the requested leader. */
    ELECTION_NOT_NEEDED(84, true),
    NO_REASSIGNMENT_IN_PROGRESS(85, false),
    /** The group still consumes the topic whose offsets are to be deleted. */
    GROUP_SUBSCRIBED_TO_TOPIC(86, false),
    INVALID_RECORD(87, false),
    /** A compare-and-set update used an outdated epoch. */
    INVALID_UPDATE_VERSION(95, false),
    UNKNOWN_TOPIC_ID(100, true),
    BROKER_ID_NOT_REGISTERED(102, false),
    INCONSISTENT_TOPIC_ID(103, true),
    /**
     * The broker cannot join the ISR: it is not a replica, is fenced or shutting down, or has
     * restarted.
     */
    INELIGIBLE_REPLICA(107, false),
    /** The member's epoch is fenced or is ahead of the coordinator's. The member must rejoin. */
    FENCED_MEMBER_EPOCH(110, false),
    /** The commit used an outdated member epoch. The member must retry with its new epoch. */
    STALE_MEMBER_EPOCH(113, false),
    /** JSON RPC only: the request's {@code type} is not one of the documented ones. */
    UNKNOWN_TYPE(42, false),
    /** The broker is starting or stopping and cannot serve this request. */
    NOT_READY(8, true),
    /**
     * The request is invalid in the transaction's current state, such as a commit after an abort.
     */
    INVALID_TXN_STATE(48, false),
    /** The transactional id is unknown, has expired, or belongs to another producer id. */
    INVALID_PRODUCER_ID_MAPPING(49, false),
    INVALID_TRANSACTION_TIMEOUT(50, false),
    /** The previous transaction is still completing. */
    CONCURRENT_TRANSACTIONS(51, true),
    /** A transaction marker came from a coordinator that has been replaced. */
    TRANSACTION_COORDINATOR_FENCED(52, false),
    /** A newer producer has taken the transactional id, or the transaction has timed out. */
    PRODUCER_FENCED(90, false),
    TRANSACTIONAL_ID_NOT_FOUND(105, false),
    /** The transaction must be aborted. The producer can then start a new one. */
    TRANSACTION_ABORTABLE(120, false),
    TOPIC_AUTHORIZATION_FAILED(29, false),
    GROUP_AUTHORIZATION_FAILED(30, false),
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED(53, false),
    UNSUPPORTED_SASL_MECHANISM(33, false),
    /** Authentication is disabled on the broker, or this SASL step is out of order. */
    ILLEGAL_SASL_STATE(34, false),
    /** Authentication failed, or is required before this request. */
    SASL_AUTHENTICATION_FAILED(58, false),
    /** There is no such user or credential. */
    RESOURCE_NOT_FOUND(91, false),
    UNACCEPTABLE_CREDENTIAL(93, false),
    /** Java client only: the client or the broker rejected the TLS handshake. */
    TLS_FAILED(58, false),
    /** The member of a share group does not hold the record, for example since its lock expired. */
    INVALID_RECORD_STATE(121, false);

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
