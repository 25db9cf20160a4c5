package io.mlog.config;

import io.mlog.services.ConfigEntry;
import java.util.List;
import java.util.Optional;

/**
 * Kafka's names of this broker's settings: Debezium and Strimzi read some of them before they
 * create a topic, {@code kafka-reassign-partitions} sets others while it moves partitions.
 */
final class KafkaBrokerConfigs {
    private static final String FOR_EVER = "-1";
    private static final String NO_LIMIT = "0";

    /** What Kafka's configuration has for "never" where -1 is not allowed. */
    private static final String MOST_MINUTES = Integer.toString(Integer.MAX_VALUE);

    private static final String MOST_BYTES = Long.toString(Long.MAX_VALUE);

    static final List<Known> KNOWN =
            List.of(
                    same(
                            "auto.create.topics.enable",
                            Settings.AUTO_CREATE_TOPICS,
                            ConfigEntry.Type.BOOLEAN),
                    same("broker.rack", Settings.RACK, ConfigEntry.Type.STRING),
                    same(
                            "errors.deadletterqueue.auto.create.topics.enable",
                            ShareSettings.DEAD_LETTER_AUTO_CREATE,
                            ConfigEntry.Type.BOOLEAN),
                    same(
                            "errors.deadletterqueue.topic.name.prefix",
                            ShareSettings.DEAD_LETTER_TOPIC_PREFIX,
                            ConfigEntry.Type.STRING),
                    new Known(
                            "follower.replication.throttled.rate",
                            Settings.REASSIGNMENT_BYTES_PER_SECOND,
                            ConfigEntry.Type.LONG,
                            NO_LIMIT,
                            MOST_BYTES),
                    same("log.dirs", Settings.DATA_DIR, ConfigEntry.Type.STRING),
                    same(
                            "log.index.interval.bytes",
                            Settings.INDEX_INTERVAL_BYTES,
                            ConfigEntry.Type.INT),
                    same(
                            "log.local.retention.bytes",
                            TieringDefaults.LOCAL_RETENTION_BYTES,
                            ConfigEntry.Type.LONG),
                    same(
                            "log.local.retention.ms",
                            TieringDefaults.LOCAL_RETENTION_MS,
                            ConfigEntry.Type.LONG),
                    same("log.retention.bytes", Settings.RETENTION_BYTES, ConfigEntry.Type.LONG),
                    same("log.retention.ms", Settings.RETENTION_MS, ConfigEntry.Type.LONG),
                    same("log.roll.ms", Settings.SEGMENT_MS, ConfigEntry.Type.LONG),
                    same("log.segment.bytes", Settings.SEGMENT_BYTES, ConfigEntry.Type.INT),
                    same("message.max.bytes", Settings.MAX_MESSAGE_BYTES, ConfigEntry.Type.INT),
                    same("num.partitions", Settings.DEFAULT_PARTITIONS, ConfigEntry.Type.INT),
                    new Known(
                            "offsets.retention.minutes",
                            Settings.OFFSETS_RETENTION_MINUTES,
                            ConfigEntry.Type.INT,
                            FOR_EVER,
                            MOST_MINUTES),
                    same(
                            "offsets.topic.replication.factor",
                            Settings.OFFSETS_REPLICAS,
                            ConfigEntry.Type.INT),
                    same(
                            "transaction.max.timeout.ms",
                            Settings.TRANSACTION_MAX_TIMEOUT_MS,
                            ConfigEntry.Type.INT),
                    same(
                            "transactional.id.expiration.ms",
                            Settings.TRANSACTIONAL_ID_EXPIRATION_MS,
                            ConfigEntry.Type.INT));

    /** Taken and kept, since Kafka's tools set them together with others. */
    static final List<Setting<Long>> WITHOUT_EFFECT =
            List.of(
                    withoutEffect(
                            "leader.replication.throttled.rate",
                            "Has no effect: follower.replication.throttled.rate limits how fast a broker replicates partitions that are reassigned to it."),
                    withoutEffect(
                            "replica.alter.log.dirs.io.max.bytes.per.second",
                            "Has no effect: a broker has one data directory."));

    private KafkaBrokerConfigs() {}

    /**
     * A setting under Kafka's name.
     *
     * @param unlimited the setting's word for no limit, which is {@code kafkasUnlimited} in Kafka
     */
    record Known(
            String name,
            Setting<?> setting,
            ConfigEntry.Type type,
            String unlimited,
            String kafkasUnlimited) {
        String toKafka(String text) {
            return text.equals(unlimited) ? kafkasUnlimited : text;
        }

        /**
         * The text as the setting has it.
         *
         * @throws ConfigRefusedException for the setting's word for no limit, since Kafka's brokers
         *     take that for none of it
         */
        String fromKafka(String text) {
            if (text.equals(unlimited) && !text.isEmpty()) {
                throw new ConfigRefusedException(
                        "%s '%s' is invalid: use %s for no limit"
                                .formatted(name, text, kafkasUnlimited));
            }
            return text.equals(kafkasUnlimited) ? unlimited : text;
        }
    }

    private static Setting<Long> withoutEffect(String name, String meaning) {
        return new Setting<>(
                name,
                new ValueKind.WholeNumber(0, Long.MAX_VALUE, "bytes per second"),
                Optional.of(MOST_BYTES),
                meaning);
    }

    private static Known same(String name, Setting<?> setting, ConfigEntry.Type type) {
        return new Known(name, setting, type, "", "");
    }

    static Optional<Known> find(String name) {
        return KNOWN.stream().filter(known -> known.name.equals(name)).findAny();
    }

    static Optional<Setting<Long>> findWithoutEffect(String name) {
        return WITHOUT_EFFECT.stream().filter(each -> each.name().equals(name)).findAny();
    }
}
