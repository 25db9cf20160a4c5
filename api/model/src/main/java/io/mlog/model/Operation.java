package io.mlog.model;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operations that an {@link Acl} allows or denies. Names and codes are the same as in Kafka.
 */
public enum Operation {
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    /** Inter-broker requests. */
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12);

    private final byte kafkaCode;

    Operation(int kafkaCode) {
        this.kafkaCode = (byte) kafkaCode;
    }

    /** The operation with that number. */
    public static Optional<Operation> ofKafkaCode(int code) {
        return Stream.of(values()).filter(each -> each.kafkaCode == code).findAny();
    }

    /** Its number in the Kafka protocol. */
    public byte kafkaCode() {
        return kafkaCode;
    }
}
