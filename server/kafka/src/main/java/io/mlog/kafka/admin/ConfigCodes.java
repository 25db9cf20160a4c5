package io.mlog.kafka.admin;

import io.mlog.services.topics.ConfigEntry;

/** Kafka's numbers for the source and the type of a configuration value. */
final class ConfigCodes {
    private static final byte TOPIC = 1;
    private static final byte DYNAMIC_BROKER = 2;
    private static final byte DYNAMIC_DEFAULT_BROKER = 3;
    private static final byte STATIC_BROKER = 4;
    private static final byte DEFAULT = 5;
    private static final byte GROUP = 8;

    private ConfigCodes() {}

    static byte source(ConfigEntry.Source source) {
        return switch (source) {
            case TOPIC -> TOPIC;
            case GROUP -> GROUP;
            case THIS_BROKER -> DYNAMIC_BROKER;
            case ALL_BROKERS -> DYNAMIC_DEFAULT_BROKER;
            case BROKER -> STATIC_BROKER;
            case DEFAULT -> DEFAULT;
        };
    }

    static byte type(ConfigEntry.Type type) {
        return switch (type) {
            case BOOLEAN -> 1;
            case STRING -> 2;
            case INT -> 3;
            case LONG -> 5;
            case DOUBLE -> 6;
            case LIST -> 7;
        };
    }
}
