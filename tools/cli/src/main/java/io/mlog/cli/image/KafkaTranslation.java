package io.mlog.cli.image;

import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.FlagWords;
import io.mlog.config.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads a broker's configuration, including the variables of Kafka's images if the broker runs in
 * mlog's image. One use.
 *
 * <p>A new broker applies each variable that affects data or access, or does not start. A broker
 * with a data directory from release 0.2.0 also stops at a variable that it has ignored so far.
 */
public final class KafkaTranslation {
    /** The image's entry point sets this variable. */
    private static final String SWITCH = "MLOG_KAFKA_VARIABLES";

    /** With this variable, the operator of an upgraded broker accepts the whole translation. */
    private static final String ALL = "MLOG_ALL_KAFKA_VARIABLES";

    /** Applications have variables such as KAFKA_BROKERS too; only a broker has one of these. */
    private static final String OF_A_BROKER =
            "LISTENERS|ADVERTISED_LISTENERS|PROCESS_ROLES|NODE_ID|BROKER_ID";

    /** These also identify a broker, but not for release 0.2.0. */
    private static final String ALSO_OF_A_BROKER =
            "AUTHORIZER_CLASS_NAME|SASL_ENABLED_MECHANISMS|SSL_CLIENT_AUTH|ADVERTISED_HOST_NAME";

    private final List<String> flags;
    private final Map<String, String> environment;
    private final Path root;
    private final KafkaVariables kafka;
    private final TranslatedSettings settings;
    private final BitnamiVariables bitnami;

    /**
     * A broker's configuration.
     *
     * @param warnings for the broker's log
     * @param directory to be marked before the broker starts; empty outside the image
     */
    public record Result(
            BrokerConfig config, List<String> warnings, Optional<ImageDirectory> directory) {}

    private KafkaTranslation(List<String> flags, Map<String, String> environment, Path root) {
        this.flags = flags;
        this.environment = environment;
        this.root = root;
        this.kafka = new KafkaVariables(environment);
        this.settings = new TranslatedSettings(environment);
        this.bitnami = new BitnamiVariables(kafka, environment, root);
    }

    /**
     * Reads the configuration. Reads files, and writes none.
     *
     * @param root the directory below which the image's fixed directories are
     * @throws ConfigRefusedException if a setting is invalid, or if mlog would run with less
     *     security than the variables ask for, or without the data in a volume
     */
    public static Result read(List<String> flags, Map<String, String> environment, Path root) {
        if (!Boolean.parseBoolean(environment.get(SWITCH))) {
            return new Result(BrokerConfig.read(flags, environment), List.of(), Optional.empty());
        }
        KafkaTranslation translation = new KafkaTranslation(flags, environment, root);
        try {
            return translation.translate();
        } catch (ConfigRefusedException e) {
            throw new ConfigRefusedException(
                    translation.kafka.withOrigins(String.valueOf(e.getMessage())));
        }
    }

    private Result translate() {
        KafkaVolumes volumes = new KafkaVolumes(root);
        ServerProperties properties = new ServerProperties(environment, root);
        Optional<Path> explicit =
                FlagWords.parse(flags)
                        .value(Settings.DATA_DIR)
                        .or(() -> settings.find(Settings.DATA_DIR))
                        .map(text -> Path.of(KafkaVariables.unquoted(text.strip())));
        Optional<Path> releasedLogDir = logDir();
        boolean upgraded =
                explicit.or(() -> volumes.existing(releasedLogDir, releasedLogDir))
                        .filter(path -> new ImageDirectory(path).isUpgraded())
                        .isPresent();
        boolean unconfirmed =
                upgraded && !environment.getOrDefault(ALL, "").matches("(?i)\\W*true\\W*");
        if (unconfirmed) {
            rejectFormerlyIgnored(formerlyIgnored(properties));
        }
        if (upgraded) { // A node ID must never change.
            settings.put(Settings.NODE_ID, "node-" + KafkaQuorum.nodeId(kafka));
        }
        bitnami.rewriteNames();
        properties.addTo(kafka);
        KafkaListeners.rewriteAdvertisedHost(kafka);
        bitnami.addDefaultListener();
        ImageDirectory directory =
                new ImageDirectory(
                        explicit.orElseGet(() -> chooseDirectory(volumes, releasedLogDir)));
        KafkaVolumes.rejectKafkaData(directory.path());
        if (!directory.hasData()) {
            volumes.rejectKafkaData(logDirs());
        }
        List<String> plain = PlainVariables.translate(kafka, settings);
        if (unconfirmed) {
            rejectFormerlyIgnored(plain);
        }
        translateBroker();
        reportRest();
        return new Result(settings.read(flags), settings.warnings(), Optional.of(directory));
    }

    private Path chooseDirectory(KafkaVolumes volumes, Optional<Path> releasedLogDir) {
        Optional<Path> inVolume = volumes.inVolume(logDir());
        Path chosen =
                volumes.existing(releasedLogDir, logDir())
                        .or(() -> inVolume)
                        .orElseGet(volumes::defaultVolume);
        if (inVolume.isPresent() && !inVolume.get().equals(chosen)) {
            String advice =
                    new ImageDirectory(inVolume.get()).hasData()
                            ? "Both directories have data: set MLOG_DATA_DIR to the current one"
                            : "To use it, stop the broker and move the data there";
            settings.report(
                    "The directory %s is not used, because %s already has this broker's data. %s (docs/operations/compose.md)."
                            .formatted(inVolume.get(), chosen, advice));
        } else if (logDir().filter(named -> !named.equals(chosen)).isPresent()) {
            settings.warn(
                    "%s is not in a volume, so the data is stored in %s"
                            .formatted(logDirs().getFirst(), chosen));
        }
        if (logDirs().size() > 1) {
            settings.warn(
                    "mlog has one data directory, so only the first of KAFKA_LOG_DIRS is used");
        }
        settings.put(Settings.DATA_DIR, chosen);
        return chosen;
    }

    private void translateBroker() {
        if (kafka.matching(OF_A_BROKER + "|" + ALSO_OF_A_BROKER).isEmpty()) {
            return;
        }
        KafkaListeners listeners = new KafkaListeners(kafka);
        bitnami.hostName().ifPresent(listeners::advertiseTlsAs);
        listeners.translate(settings);
        boolean isolated = new KafkaQuorum(kafka, listeners).translate(settings);
        bitnami.rewriteSecurity(listeners, settings);
        new KafkaSecurity(kafka, settings, root).translate(listeners, isolated);
    }

    private void reportRest() {
        UnsupportedVariables.of(kafka, settings)
                .forEach((name, advice) -> {
                    throw KafkaVariables.untranslatable(name, advice);
                });
        if (!kafka.unread().isEmpty()) {
            settings.warn(
                    kafka.unread().stream()
                            .map(kafka::origin)
                            .collect(
                                    Collectors.joining(
                                            ", ", "these Kafka variables are ignored: ", "")));
        }
    }

    /** The variables and files whose form release 0.2.0 did not recognize. */
    private List<String> formerlyIgnored(ServerProperties properties) {
        // The shell of that release's image dropped names with a hyphen or a period.
        String names = BitnamiVariables.NAMES + "|.*\\W.*";
        if (kafka.matching(OF_A_BROKER).isEmpty()) {
            names += "|" + ALSO_OF_A_BROKER;
        } else if (kafka.matching("(ADVERTISED_)?LISTENERS").isEmpty()) {
            names += "|ADVERTISED_HOST_NAME";
        }
        List<String> origins = new ArrayList<>();
        kafka.matching(names).keySet().forEach(name -> origins.add(kafka.origin(name)));
        properties.files().forEach(file -> origins.add(file.toString()));
        origins.addAll(bitnami.unprefixed());
        return origins;
    }

    private static void rejectFormerlyIgnored(List<String> origins) {
        if (!origins.isEmpty()) {
            throw new ConfigRefusedException(
                    "the release that created the data directory ignored the following, which can change listeners and access: %s. Remove all of it, or set %s=true to apply it; nothing was changed"
                            .formatted(String.join(", ", origins), ALL));
        }
    }

    private Optional<Path> logDir() {
        return logDirs().stream().findFirst().map(Path::of);
    }

    private List<String> logDirs() {
        return kafka.list("LOG_DIRS", "LOG_DIR");
    }
}
