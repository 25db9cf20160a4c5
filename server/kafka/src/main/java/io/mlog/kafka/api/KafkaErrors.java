package io.mlog.kafka.api;

import io.mlog.model.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts between Kafka's error numbers and our codes. When several codes share a number, the
 * first one is used.
 */
public final class KafkaErrors {
    private static final Map<Short, ErrorCode> BY_NUMBER = byNumber();

    private KafkaErrors() {}

    /** The code of that number; UNKNOWN_SERVER_ERROR when we have none. */
    public static ErrorCode code(short number) {
        return BY_NUMBER.getOrDefault(number, ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    /**
     * The number for answers to clients. NOT_READY is not sent as BROKER_NOT_AVAILABLE, its number
     * in Kafka: Java producers then drop the batch and consumers fail, so a stopping broker would
     * break its clients. NOT_LEADER_OR_FOLLOWER sends them to the present leader.
     */
    public static short toClients(ErrorCode code) {
        return code == ErrorCode.NOT_READY ? ErrorCode.NOT_LEADER.kafkaCode() : code.kafkaCode();
    }

    private static Map<Short, ErrorCode> byNumber() {
        Map<Short, ErrorCode> codes = new HashMap<>();
        for (ErrorCode code : ErrorCode.values()) {
            codes.putIfAbsent(code.kafkaCode(), code);
        }
        return Map.copyOf(codes);
    }

    /**
     * The error with a Kafka code; empty for no error, and for a code that mlog has no name for.
     */
    static Optional<ErrorCode> named(short kafkaCode) {
        return kafkaCode == 0
                ? Optional.empty()
                : Stream.of(ErrorCode.values())
                        .filter(each -> each.kafkaCode() == kafkaCode)
                        .findFirst();
    }
}
