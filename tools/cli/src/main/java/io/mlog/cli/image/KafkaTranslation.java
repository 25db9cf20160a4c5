package io.mlog.cli.image;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Setting;
import io.mlog.config.Settings;
import io.mlog.config.TieringDefaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The environment of a container, with the {@code MLOG_} variables that its {@code KAFKA_}
 * variables mean.
 *
 * @param sources the Kafka variable behind each translated variable
 * @param warnings for the broker's log
 */
public record KafkaTranslation(
        Map<String, String> environment, Map<String, String> sources, List<String> warnings) {
    /** The image's entry point sets this variable. */
    private static final String SWITCH = "MLOG_KAFKA_VARIABLES";

    /** Applications have variables such as KAFKA_BROKERS too; only a broker has one of these. */
    private static final String OF_A_BROKER =
            "LISTENERS|ADVERTISED_LISTENERS|PROCESS_ROLES|NODE_ID|BROKER_ID";

    /** The settings that have Kafka's meaning and unit. */
    private static final Map<String, Setting<?>> SAME =
            Map.ofEntries(
                    Map.entry("AUTO_CREATE_TOPICS_ENABLE", Settings.AUTO_CREATE_TOPICS),
                    Map.entry("BROKER_RACK", Settings.RACK),
                    Map.entry("CONNECTIONS_MAX_IDLE_MS", Settings.CONNECTIONS_MAX_IDLE_MS),
                    Map.entry("CREATE_TOPICS", Settings.CREATE_TOPICS),
                    Map.entry(
                            "GROUP_INITIAL_REBALANCE_DELAY_MS",
                            Settings.GROUP_INITIAL_REBALANCE_DELAY_MS),
                    Map.entry(
                            "GROUP_MAX_SESSION_TIMEOUT_MS", Settings.GROUP_MAX_SESSION_TIMEOUT_MS),
                    Map.entry(
                            "GROUP_MIN_SESSION_TIMEOUT_MS", Settings.GROUP_MIN_SESSION_TIMEOUT_MS),
                    Map.entry("LOG_LOCAL_RETENTION_BYTES", TieringDefaults.LOCAL_RETENTION_BYTES),
                    Map.entry("LOG_LOCAL_RETENTION_MS", TieringDefaults.LOCAL_RETENTION_MS),
                    Map.entry("LOG_RETENTION_BYTES", Settings.RETENTION_BYTES),
                    Map.entry(
                            "LOG_RETENTION_CHECK_INTERVAL_MS",
                            Settings.RETENTION_CHECK_INTERVAL_MS),
                    Map.entry("LOG_RETENTION_MS", Settings.RETENTION_MS),
                    Map.entry("LOG_ROLL_MS", Settings.SEGMENT_MS),
                    Map.entry("LOG_SEGMENT_BYTES", Settings.SEGMENT_BYTES),
                    Map.entry("MESSAGE_MAX_BYTES", Settings.MAX_MESSAGE_BYTES),
                    Map.entry("NUM_PARTITIONS", Settings.DEFAULT_PARTITIONS),
                    Map.entry("OFFSETS_RETENTION_MINUTES", Settings.OFFSETS_RETENTION_MINUTES),
                    Map.entry("OFFSETS_TOPIC_REPLICATION_FACTOR", Settings.OFFSETS_REPLICAS),
                    Map.entry("SOCKET_REQUEST_MAX_BYTES", Settings.MAX_FRAME_BYTES),
                    Map.entry("TRANSACTION_MAX_TIMEOUT_MS", Settings.TRANSACTION_MAX_TIMEOUT_MS),
                    Map.entry(
                            "TRANSACTIONAL_ID_EXPIRATION_MS",
                            Settings.TRANSACTIONAL_ID_EXPIRATION_MS));

    /**
     * Translates the environment if the process runs in the image. Reads files.
     *
     * @throws ConfigRefusedException if mlog would run with less security than the variables ask
     *     for, or without the data in a volume
     */
    public static KafkaTranslation of(Map<String, String> environment) {
        return of(environment, Path.of("/"));
    }

    /** The same, with the image's fixed directories below {@code root}. */
    static KafkaTranslation of(Map<String, String> environment, Path root) {
        TranslatedSettings settings = new TranslatedSettings(environment);
        if (!Boolean.parseBoolean(environment.get(SWITCH))) {
            return settings.result();
        }
        KafkaVariables kafka = new KafkaVariables(environment);
        KafkaVolumes.translate(kafka, settings, root);
        SAME.forEach((name, setting) ->
                kafka.find(name).ifPresent(value -> settings.put(setting, value, name)));
        duration(kafka, settings, "LOG_RETENTION_MINUTES", TimeUnit.MINUTES, Settings.RETENTION_MS);
        duration(kafka, settings, "LOG_RETENTION_HOURS", TimeUnit.HOURS, Settings.RETENTION_MS);
        duration(kafka, settings, "LOG_ROLL_HOURS", TimeUnit.HOURS, Settings.SEGMENT_MS);
        if (!kafka.matching(OF_A_BROKER).isEmpty()) {
            KafkaListeners listeners = new KafkaListeners(kafka);
            listeners.translate(settings);
            boolean isolated = new KafkaQuorum(kafka, listeners).translate(settings);
            new KafkaSecurity(kafka, settings, root).translate(listeners, isolated);
        }
        if (!kafka.unread().isEmpty()) {
            settings.warn(
                    kafka.unread().stream()
                            .map(name -> KafkaVariables.PREFIX + name)
                            .collect(
                                    Collectors.joining(
                                            ", ", "these Kafka variables are ignored: ", "")));
        }
        return settings.result();
    }

    private static void duration(
            KafkaVariables kafka,
            TranslatedSettings settings,
            String name,
            TimeUnit unit,
            Setting<?> setting) {
        kafka.find(name)
                .ifPresent(value -> {
                    if (!value.matches("-?\\d{1,10}")) {
                        throw KafkaVariables.untranslatable(
                                name, "'" + value + "' is not a whole number");
                    }
                    long ms = Math.max(-1, unit.toMillis(Long.parseLong(value)));
                    settings.put(setting, Long.toString(ms), name);
                });
    }

    /** An error message about the settings, with the variables that the container really has. */
    public String withSources(String message) {
        return Pattern.compile("MLOG_\\w+")
                .matcher(message)
                .replaceAll(variable -> sources.getOrDefault(variable.group(), variable.group()));
    }

    /** Without the environment, which has secrets. */
    @Override
    public String toString() {
        return "the translation of " + sources.values();
    }
}
