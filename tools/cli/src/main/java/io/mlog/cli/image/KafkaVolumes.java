package io.mlog.cli.image;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the volume for the data, and rejects one that holds Kafka's data. */
final class KafkaVolumes {
    /** The volume of both apache/kafka and cp-kafka. */
    private static final String VOLUME = "var/lib/kafka/data";

    private static final List<String> USUAL =
            List.of(VOLUME, "var/lib/mlog", "tmp/kraft-combined-logs", "tmp/kafka-logs");

    private KafkaVolumes() {}

    static void translate(KafkaVariables kafka, TranslatedSettings settings, Path root) {
        List<String> configured = kafka.list("LOG_DIRS", "LOG_DIR");
        Stream.concat(configured.stream().map(Path::of), USUAL.stream().map(root::resolve))
                .forEach(KafkaVolumes::rejectKafkaData);
        if (!configured.isEmpty()) {
            settings.put(Settings.DATA_DIR, configured.getFirst(), "LOG_DIRS");
        } else if (isMounted(root.resolve(VOLUME), root)) {
            settings.put(Settings.DATA_DIR, root.resolve(VOLUME));
        }
        if (configured.size() > 1) {
            settings.warn(
                    "mlog has one data directory, so only the first of KAFKA_LOG_DIRS is used");
        }
    }

    private static void rejectKafkaData(Path directory) {
        if (Stream.of("meta.properties", "__cluster_metadata-0")
                .anyMatch(name -> Files.exists(directory.resolve(name)))) {
            throw new ConfigRefusedException(
                    "%s holds the data of Apache Kafka, which mlog cannot read; nothing was changed. Mount a new, empty volume, and copy the topics with MirrorMaker 2 if you need them (docs/getting-started/moving-from-kafka.md)"
                            .formatted(directory));
        }
    }

    /** A volume is on another device than the container's root. */
    private static boolean isMounted(Path directory, Path root) {
        try {
            return !Files.getAttribute(directory, "unix:dev")
                    .equals(Files.getAttribute(root, "unix:dev"));
        } catch (IOException missing) {
            return false;
        }
    }
}
