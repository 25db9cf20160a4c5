package io.mlog.kafka.admin;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;

/**
 * The owner of a configuration, as requests name it.
 *
 * @param type Kafka's number of the kind of resource
 * @param name a topic's or group's name, or a broker's id as text; empty for all brokers
 */
public record ConfigResource(byte type, String name) {
    public static final byte TOPIC = 2;
    public static final byte BROKER = 4;
    public static final byte GROUP = 32;

    boolean isTopic() {
        return type == TOPIC;
    }

    /** The broker or group; throws for every other resource. */
    ConfigOwner owner() {
        return switch (type) {
            case BROKER -> new ConfigOwner(ConfigOwner.Kind.BROKER, name);
            case GROUP -> ConfigOwner.group(name);
            default ->
                    throw new MlogException(
                            ErrorCode.INVALID_REQUEST,
                            "resource type %d ('%s') is not supported; only topics (2), brokers (4) and groups (32) have configs"
                                    .formatted(type, name));
        };
    }
}
