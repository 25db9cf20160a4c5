package io.mlog.cli.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mlog.config.ConfigRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a container's data directory among its volumes. Reads files. */
final class KafkaVolumes {
    private static final String OWN = "var/lib/mlog";

    /** The volume of both apache/kafka and cp-kafka. */
    private static final String KAFKAS = "var/lib/kafka/data";

    /** The data directories of Kafka's images, in order of preference. */
    private static final List<Usual> USUAL =
            List.of(
                    new Usual(KAFKAS, "var/lib/kafka"),
                    new Usual("bitnami/kafka/data", "bitnami"),
                    new Usual("tmp/kraft-combined-logs", "tmp/kraft-combined-logs"),
                    new Usual("tmp/kafka-logs", "tmp/kafka-logs"),
                    new Usual("kafka/data", "kafka"));

    /** A mount above {@code highestMount}, such as one at /tmp, is not meant for the data. */
    private record Usual(String directory, String highestMount) {}

    private final Path root;
    private final List<Path> mounts;

    KafkaVolumes(Path root) {
        this.root = root;
        this.mounts = writableMounts(root);
    }

    /** The directory in a volume for Kafka's data, if the container has such a volume. */
    Optional<Path> inVolume(Optional<Path> logDir) {
        return logDir.filter(directory -> mounts.stream().anyMatch(directory::startsWith))
                .or(this::usualVolume);
    }

    /**
     * The directory that already has a broker's data. The choice of release 0.2.0 comes first.
     *
     * @param releasedLogDir the log directory among the variables that 0.2.0 read
     * @param logDir the log directory among all variables
     */
    Optional<Path> existing(Optional<Path> releasedLogDir, Optional<Path> logDir) {
        return Stream.of(
                        Stream.of(releasedLogDir.orElseGet(this::defaultVolume)),
                        logDir.stream(),
                        inVolume(logDir).stream(),
                        releasedLogDir.isPresent()
                                ? Stream.of(defaultVolume())
                                : usualDirectories())
                .flatMap(each -> each)
                .filter(directory -> new ImageDirectory(directory).hasData())
                .findFirst();
    }

    /** A new broker would otherwise start empty beside records that its operator expects. */
    void rejectKafkaData(List<String> logDirs) {
        Stream.concat(logDirs.stream().map(Path::of), usualDirectories())
                .forEach(KafkaVolumes::rejectKafkaData);
    }

    static void rejectKafkaData(Path directory) {
        if (Stream.of("meta.properties", "__cluster_metadata-0")
                .anyMatch(name -> Files.exists(directory.resolve(name)))) {
            throw new ConfigRefusedException(
                    "%s holds the data of Apache Kafka, which mlog cannot read; nothing was changed. Mount a new, empty volume, and copy the topics from a running Kafka with 'mlog link create' if you need them (docs/getting-started/moving-from-kafka.md)"
                            .formatted(directory));
        }
    }

    private Stream<Path> usualDirectories() {
        return Stream.concat(USUAL.stream().map(Usual::directory), Stream.of(OWN))
                .map(root::resolve);
    }

    private Optional<Path> usualVolume() {
        for (Usual usual : USUAL) {
            Path directory = root.resolve(usual.directory);
            Path highest = root.resolve(usual.highestMount);
            if (mounts.stream()
                    .anyMatch(at -> directory.startsWith(at) && at.startsWith(highest))) {
                return Optional.of(directory);
            }
        }
        return Optional.empty();
    }

    /** The image's own volume, or Kafka's if it is on another device, as in release 0.2.0. */
    Path defaultVolume() {
        try {
            Object device = Files.getAttribute(root.resolve(KAFKAS), "unix:dev");
            return root.resolve(device.equals(Files.getAttribute(root, "unix:dev")) ? OWN : KAFKAS);
        } catch (IOException missing) {
            return root.resolve(OWN);
        }
    }

    /** The fifth and sixth fields of a line are the mount point and its options; see proc(5). */
    private static List<Path> writableMounts(Path root) {
        try {
            return Files.readAllLines(root.resolve("proc/self/mountinfo"), ISO_8859_1).stream()
                    .map(line -> line.split(" "))
                    .filter(fields -> fields.length > 5 && fields[5].startsWith("rw"))
                    .filter(fields -> fields[4].matches("/\\p{Graph}+"))
                    .map(fields -> root.resolve(fields[4].substring(1).replace("\\040", " ")))
                    .toList();
        } catch (IOException notLinux) {
            return List.of();
        }
    }
}
