package io.mlog.model;

import java.util.Optional;
import java.util.stream.Stream;

/** The types of resource that an {@link Acl} applies to, with Kafka's codes. */
public enum ResourceType {
    TOPIC(2, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
    GROUP(3, ErrorCode.GROUP_AUTHORIZATION_FAILED),
    CLUSTER(4, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
    TRANSACTIONAL_ID(5, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    /** The name of the one resource of the type {@link #CLUSTER}, as Kafka's tools write it. */
    public static final String CLUSTER_NAME = "kafka-cluster";

    private final byte kafkaCode;
    private final ErrorCode refusal;

    ResourceType(int kafkaCode, ErrorCode refusal) {
        this.kafkaCode = (byte) kafkaCode;
        this.refusal = refusal;
    }

    /** The type with that number. */
    public static Optional<ResourceType> ofKafkaCode(int code) {
        return Stream.of(values()).filter(each -> each.kafkaCode == code).findAny();
    }

    /** Its number in the Kafka protocol. */
    public byte kafkaCode() {
        return kafkaCode;
    }

    /** The error returned when an operation on this type of resource is denied. */
    public ErrorCode refusal() {
        return refusal;
    }
}
