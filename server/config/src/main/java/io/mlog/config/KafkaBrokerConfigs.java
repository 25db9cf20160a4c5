package io.mlog.config;

import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.services.text.Unit;
import io.mlog.services.topics.ConfigEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Kafka's names of this broker's settings: Debezium and Strimzi read some of them before they
 * create a topic, {@code kafka-reassign-partitions} sets others while it moves partitions.
 */
public final class KafkaBrokerConfigs {
    private static final String FOR_EVER = "-1";
    private static final String NO_LIMIT = "0";

    /** What Kafka's configuration has for "never" where -1 is not allowed. */
    private static final String MOST_MINUTES = Integer.toString(Integer.MAX_VALUE);

    private static final String MOST_BYTES = Long.toString(Long.MAX_VALUE);

    private static final List<Known> GENERAL =
            List.of(
                    same(
                            "auto.create.topics.enable",
                            Settings.AUTO_CREATE_TOPICS,
                            ConfigEntry.Type.BOOLEAN),
                    same("broker.rack", Settings.RACK, ConfigEntry.Type.STRING),
                    same(
                            "default.replication.factor",
                            ClusterDefaultSettings.DEFAULT_REPLICATION_FACTOR,
                            ConfigEntry.Type.INT),
                    same(
                            "delete.topic.enable",
                            ClusterDefaultSettings.DELETE_TOPIC_ENABLE,
                            ConfigEntry.Type.BOOLEAN),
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

    /** The names that clients see and change, one for each setting. */
    static final List<Known> KNOWN =
            Stream.concat(
                            GENERAL.stream(),
                            ClusterDefaultSettings.DERIVED.stream()
                                    .map(each ->
                                            same(
                                                    each.kafkaName(),
                                                    each.setting(),
                                                    ConfigEntry.Type.of(each.config()))))
                    .sorted(Comparator.comparing(Known::name))
                    .toList();

    /** Names that are only read at startup. Of two for one setting, Kafka prefers the first. */
    private static final List<Known> ONLY_AT_STARTUP =
            List.of(
                    atStartup("connections.max.idle.ms", Settings.CONNECTIONS_MAX_IDLE_MS),
                    atStartup(
                            "group.initial.rebalance.delay.ms",
                            Settings.GROUP_INITIAL_REBALANCE_DELAY_MS),
                    atStartup(
                            "group.max.session.timeout.ms", Settings.GROUP_MAX_SESSION_TIMEOUT_MS),
                    atStartup(
                            "group.min.session.timeout.ms", Settings.GROUP_MIN_SESSION_TIMEOUT_MS),
                    atStartup(
                            "log.flush.scheduler.interval.ms",
                            ClusterDefaultSettings.of(TopicConfigs.FLUSH_MS)),
                    atStartup(
                            "log.retention.check.interval.ms",
                            Settings.RETENTION_CHECK_INTERVAL_MS),
                    atStartup("log.retention.minutes", Settings.RETENTION_MS),
                    atStartup("log.retention.hours", Settings.RETENTION_MS),
                    atStartup("log.roll.hours", Settings.SEGMENT_MS),
                    atStartup(
                            "log.roll.jitter.hours",
                            ClusterDefaultSettings.of(TopicConfigs.SEGMENT_JITTER_MS)),
                    atStartup("producer.id.expiration.ms", Settings.PRODUCER_ID_EXPIRATION_MS),
                    atStartup("socket.request.max.bytes", Settings.MAX_FRAME_BYTES));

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
    public record Known(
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
        public String fromKafka(String text) {
            if (setting.name().endsWith("-ms") && !name.endsWith(".ms")) {
                return inMs(text, name.endsWith(".hours") ? TimeUnit.HOURS : TimeUnit.MINUTES);
            }
            String plain =
                    !unlimited.isEmpty() && Unit.isIn(text) ? setting.canonical(text, name) : text;
            if (plain.equals(unlimited) && !text.isEmpty()) {
                throw new ConfigRefusedException(
                        "%s '%s' is invalid: use %s for no limit"
                                .formatted(name, text, kafkasUnlimited));
            }
            return text.equals(kafkasUnlimited) ? unlimited : text;
        }
    }

    /** Every name that a Kafka broker's file may have. Of two for one setting, the first wins. */
    public static List<Known> startupNames() {
        return Stream.concat(KNOWN.stream(), ONLY_AT_STARTUP.stream()).toList();
    }

    /** The setting for a name in a Kafka broker's file, such as {@code log.retention.hours}. */
    public static Optional<Known> findAtStartup(String name) {
        return startupNames().stream().filter(known -> known.name.equals(name)).findAny();
    }

    /** A text that is not a number is left for the setting to convert or reject. */
    private static String inMs(String text, TimeUnit unit) {
        try {
            return Long.toString(Math.max(-1, unit.toMillis(Long.parseLong(Quotes.without(text)))));
        } catch (NumberFormatException e) {
            return text;
        }
    }

    private static Known atStartup(String name, Setting<?> setting) {
        return same(name, setting, ConfigEntry.Type.LONG);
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
