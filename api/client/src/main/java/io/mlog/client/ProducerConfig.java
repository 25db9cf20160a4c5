package io.mlog.client;

import io.mlog.model.Acks;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The settings of a producer. Create them with {@link #builder}.
 *
 * @param connection the connection settings
 * @param acks which replicas must have a record before it is acknowledged
 * @param idempotent whether the broker deduplicates retries, so that no record is stored twice;
 *     always off with acks NONE
 * @param linger how long an incomplete batch waits for more records
 * @param maxBatchRecords the maximum number of records in a batch
 * @param maxBatchBytes the maximum size of a batch. A producer that may read the topic's configs
 *     also keeps a batch below {@code max.message.bytes}. A larger record is sent in its own batch
 * @param maxInFlight the maximum number of in-flight batches per partition, 1 to {@value
 *     #MOST_IN_FLIGHT}; always 1 without {@code idempotent}, to preserve order
 * @param bufferBytes the maximum size of all unacknowledged records, counting 100 bytes of overhead
 *     per record
 * @param maxBlock how long {@code send} waits for buffer space or topic metadata
 * @param deliveryTimeout the maximum time from {@code send} to the acknowledgement, including
 *     retries
 * @param compression the codec with which the broker stores the batches: gzip, snappy, lz4, zstd or
 *     none; empty means none
 * @param notices receives a message when a topic is created, when a partition has been unwritable
 *     for five seconds, and when it recovers; called on the client's I/O thread and must not block
 */
public record ProducerConfig(
        ConnectionConfig connection,
        Acks acks,
        boolean idempotent,
        Duration linger,
        int maxBatchRecords,
        int maxBatchBytes,
        int maxInFlight,
        long bufferBytes,
        Duration maxBlock,
        Duration deliveryTimeout,
        Optional<String> compression,
        Consumer<String> notices) {
    /** The number of recent batches per producer that a broker keeps for deduplication. */
    public static final int MOST_IN_FLIGHT = 5;

    public ProducerConfig {
        Limits.atLeast("linger", linger, Duration.ZERO);
        Limits.atLeast("maxBatchRecords", maxBatchRecords, 1);
        Limits.atLeast("maxBatchBytes", maxBatchBytes, 1);
        Limits.within("maxInFlight", maxInFlight, 1, MOST_IN_FLIGHT);
        Limits.atLeast("bufferBytes", bufferBytes, 1);
        Limits.atLeast("maxBlock", maxBlock, Duration.ofMillis(1));
        Limits.atLeast("deliveryTimeout", deliveryTimeout, Duration.ofMillis(1));
        idempotent = idempotent && acks != Acks.NONE;
        maxInFlight = idempotent ? maxInFlight : 1;
        Objects.requireNonNull(notices);
    }

    /**
     * Returns a builder with the defaults: acks ALL, idempotent, batches of up to 256 KiB and a 32
     * MiB buffer.
     */
    public static Builder builder() {
        return new Builder();
    }

    /** Sets values that differ from the defaults. */
    public static final class Builder {
        private ConnectionConfig connection = ConnectionConfig.builder().build();
        private Acks acks = Acks.ALL;
        private boolean idempotent = true;
        private Duration linger = Duration.ZERO;
        private int maxBatchRecords = 10_000;
        private int maxBatchBytes = 256 << 10;
        private int maxInFlight = MOST_IN_FLIGHT;
        private long bufferBytes = 32 << 20;
        private Duration maxBlock = Duration.ofMinutes(1);
        private Duration deliveryTimeout = Duration.ofMinutes(2);
        private Optional<String> compression = Optional.empty();
        private Consumer<String> notices = sentence -> {};

        private Builder() {}

        /**
         * Sets the bootstrap brokers, each as {@code HOST[:PORT]}. All other connection settings
         * get their defaults.
         */
        public Builder addresses(String... addresses) {
            return connection(ConnectionConfig.builder().addresses(addresses).build());
        }

        /** The settings of the connections; default 127.0.0.1:9094. */
        public Builder connection(ConnectionConfig connection) {
            this.connection = connection;
            return this;
        }

        /** Which replicas must have a record before it is acknowledged; default ALL. */
        public Builder acks(Acks acks) {
            this.acks = acks;
            return this;
        }

        /** Whether the broker deduplicates retries; default true. */
        public Builder idempotent(boolean idempotent) {
            this.idempotent = idempotent;
            return this;
        }

        /**
         * How long an incomplete batch waits for more records. With the default of 0, a batch is
         * sent as soon as an in-flight batch is acknowledged, so batches grow automatically under
         * load.
         */
        public Builder linger(Duration linger) {
            this.linger = linger;
            return this;
        }

        /** The maximum number of records in a batch; default 10,000. */
        public Builder maxBatchRecords(int maxBatchRecords) {
            this.maxBatchRecords = maxBatchRecords;
            return this;
        }

        /** The maximum size of a batch; default 256 KiB. */
        public Builder maxBatchBytes(int maxBatchBytes) {
            this.maxBatchBytes = maxBatchBytes;
            return this;
        }

        /** The maximum number of in-flight batches per partition, 1 to 5; default 5. */
        public Builder maxInFlight(int maxInFlight) {
            this.maxInFlight = maxInFlight;
            return this;
        }

        /** The maximum memory for unacknowledged records; default 32 MiB. */
        public Builder bufferBytes(long bufferBytes) {
            this.bufferBytes = bufferBytes;
            return this;
        }

        /** How long {@code send} may block; default 60 s. */
        public Builder maxBlock(Duration maxBlock) {
            this.maxBlock = maxBlock;
            return this;
        }

        /** The maximum time from {@code send} to the acknowledgement; default 120 s. */
        public Builder deliveryTimeout(Duration deliveryTimeout) {
            this.deliveryTimeout = deliveryTimeout;
            return this;
        }

        /** How batches are stored: gzip, snappy, lz4, zstd or none (the default). */
        public Builder compression(String compression) {
            this.compression = Optional.of(compression);
            return this;
        }

        /**
         * Receives a message when the producer has created a topic, when a partition has been
         * unwritable for five seconds, and when that partition recovers. Called on the client's I/O
         * thread. By default the messages are discarded.
         */
        public Builder notices(Consumer<String> notices) {
            this.notices = notices;
            return this;
        }

        /**
         * Builds the configuration.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the value
         */
        public ProducerConfig build() {
            return new ProducerConfig(
                    connection,
                    acks,
                    idempotent,
                    linger,
                    maxBatchRecords,
                    maxBatchBytes,
                    maxInFlight,
                    bufferBytes,
                    maxBlock,
                    deliveryTimeout,
                    compression,
                    notices);
        }
    }
}
