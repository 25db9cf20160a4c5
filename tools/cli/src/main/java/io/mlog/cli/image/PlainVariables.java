package io.mlog.cli.image;

import io.mlog.config.KafkaBrokerConfigs;
import io.mlog.config.Setting;
import io.mlog.config.Setting.Trait;
import io.mlog.config.Settings;
import io.mlog.core.metadata.image.ClusterDefaults;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Translates the variables that correspond to one setting each. */
final class PlainVariables {
    /** Release 0.2.0 already translated these. Never extend the list. */
    private static final Pattern RELEASED =
            Pattern.compile(
                    """
                    KAFKA_(AUTO_CREATE_TOPICS_ENABLE | BROKER_RACK | CONNECTIONS_MAX_IDLE_MS
                    | GROUP_(INITIAL_REBALANCE_DELAY|MAX_SESSION_TIMEOUT|MIN_SESSION_TIMEOUT)_MS
                    | LOG_LOCAL_RETENTION_(BYTES|MS) | LOG_ROLL_(MS|HOURS) | LOG_SEGMENT_BYTES
                    | LOG_RETENTION_(BYTES|CHECK_INTERVAL_MS|MS|MINUTES|HOURS)
                    | MESSAGE_MAX_BYTES | NUM_PARTITIONS | SOCKET_REQUEST_MAX_BYTES
                    | OFFSETS_(RETENTION_MINUTES|TOPIC_REPLICATION_FACTOR)
                    | TRANSACTION_MAX_TIMEOUT_MS | TRANSACTIONAL_ID_EXPIRATION_MS)
                    """,
                    Pattern.COMMENTS);

    private PlainVariables() {}

    /**
     * Returns the variables that release 0.2.0 ignored, and that no dynamic setting can replace.
     */
    static List<String> translate(KafkaVariables kafka, TranslatedSettings settings) {
        List<String> formerlyIgnored = new ArrayList<>();
        kafka.find("CREATE_TOPICS")
                .ifPresent(value -> settings.put(Settings.CREATE_TOPICS, value, "CREATE_TOPICS"));
        splitTimestampDifference(kafka);
        ignoreProducerCompression(kafka, settings);
        replicateInternalTopics(kafka, settings);
        Set<Setting<?>> done = new HashSet<>(Set.of(Settings.DATA_DIR));
        for (KafkaBrokerConfigs.Known config : KafkaBrokerConfigs.startupNames()) {
            String name = config.name().toUpperCase(Locale.ROOT).replace('.', '_');
            Optional<String> value = kafka.find(name);
            if (value.isEmpty() || !done.add(config.setting())) {
                continue;
            }
            // Kafka rejects mlog's value for "no limit", so that value has no other meaning.
            String text =
                    value.get().equals(config.unlimited())
                            ? value.get()
                            : config.fromKafka(value.get());
            boolean released = RELEASED.matcher(kafka.origin(name)).matches();
            if (released && name.matches("LOG_.+_(HOURS|MINUTES)") && !text.matches("-?\\d+")) {
                throw KafkaVariables.untranslatable(name, "'" + text + "' is not a whole number");
            }
            if (!released && config.setting().is(Trait.DYNAMIC)) {
                settings.markNew(config.setting(), kafka.origin(name));
            } else if (!released && !settings.has(config.setting())) {
                formerlyIgnored.add(kafka.origin(name));
            }
            // An empty variable would count as not set.
            settings.put(
                    config.setting(), ClusterDefaults.asTyped(config.setting().name(), text), name);
        }
        return formerlyIgnored;
    }

    /** Only a producer accepts "none", so the variable comes from an application's environment. */
    private static void ignoreProducerCompression(
            KafkaVariables kafka, TranslatedSettings settings) {
        String name = "COMPRESSION_TYPE";
        if (kafka.find(name).filter("none"::equalsIgnoreCase).isPresent()) {
            settings.warn(
                    "%s is ignored, because 'none' is a value for producers. To store all batches without compression, set it to 'uncompressed'"
                            .formatted(kafka.origin(name)));
            kafka.remove(name);
        }
    }

    /** Kafka 3.6 replaced this config by one for each direction. */
    private static void splitTimestampDifference(KafkaVariables kafka) {
        String old = "LOG_MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS";
        kafka.find(old)
                .ifPresent(ms -> {
                    kafka.addIfAbsent(old.replace("DIFFERENCE", "BEFORE"), ms, kafka.origin(old));
                    kafka.addIfAbsent(old.replace("DIFFERENCE", "AFTER"), ms, kafka.origin(old));
                });
    }

    /** All internal topics have one replication factor, so the highest requested one applies. */
    private static void replicateInternalTopics(KafkaVariables kafka, TranslatedSettings settings) {
        int offsets = replicationFactor(kafka, "OFFSETS_TOPIC").orElse(3);
        int others =
                Math.max(
                        replicationFactor(kafka, "TRANSACTION_STATE_LOG").orElse(1),
                        replicationFactor(kafka, "SHARE_COORDINATOR_STATE_TOPIC").orElse(1));
        if (others > offsets) {
            settings.put(Settings.OFFSETS_REPLICAS, others);
        }
    }

    private static Optional<Integer> replicationFactor(KafkaVariables kafka, String topic) {
        return kafka.find(topic + "_REPLICATION_FACTOR")
                .filter(text -> text.matches("\\d{1,2}"))
                .map(Integer::valueOf);
    }
}
