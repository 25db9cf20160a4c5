package io.mlog.model;

import java.util.Locale;
import java.util.stream.Stream;

/** What a quota limits, on each broker. */
public enum QuotaKey {
    /** Bytes of produce requests per second. */
    PRODUCER_BYTE_RATE,
    /** Bytes of records fetched per second. */
    CONSUMER_BYTE_RATE,
    /** Time spent on requests, in percent of one thread. */
    REQUEST_PERCENTAGE;

    /**
     * Returns the key with the given name.
     *
     * @throws MlogException INVALID_REQUEST if the name is unknown; the message lists the valid
     *     names
     */
    public static QuotaKey ofKafkaName(String name) {
        for (QuotaKey key : values()) {
            if (key.kafkaName().equals(name)) {
                return key;
            }
        }
        throw new MlogException(
                ErrorCode.INVALID_REQUEST,
                "unknown quota '%s': use one of %s"
                        .formatted(name, Stream.of(values()).map(QuotaKey::kafkaName).toList()));
    }

    /** Its name in Kafka's tools, such as {@code producer_byte_rate}. */
    public String kafkaName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
