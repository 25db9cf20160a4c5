package io.mlog.cli.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mlog.config.SettingFile;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/** The {@code server.properties} files that a container has where Kafka's images read them. */
final class ServerProperties {
    /** The image's {@code kafka-server-start} sets this variable to its argument. */
    private static final String NAMED = "MLOG_KAFKA_PROPERTIES";

    private static final List<String> DIRECTORIES =
            List.of("mnt/shared/config", "bitnami/kafka/config", "opt/bitnami/kafka/config");

    private final List<Path> files;

    ServerProperties(Map<String, String> environment, Path root) {
        files =
                Stream.concat(
                                Stream.ofNullable(environment.get(NAMED)).map(Path::of),
                                DIRECTORIES.stream()
                                        .map(each -> root.resolve(each + "/server.properties")))
                        .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                        .toList();
    }

    List<Path> files() {
        return files;
    }

    /** Adds each line as a variable, unless the container has that variable. */
    void addTo(KafkaVariables kafka) {
        for (Path file : files) {
            Properties lines = read(new SettingFile("Kafka's configuration", file));
            for (String config : lines.stringPropertyNames()) {
                kafka.addIfAbsent(
                        config.toUpperCase(Locale.ROOT).replaceAll("\\W", "_"),
                        lines.getProperty(config).strip(),
                        config + " in " + file);
            }
        }
    }

    /** Kafka reads the file as Latin-1. A byte order mark is skipped. */
    private static Properties read(SettingFile file) {
        String text =
                new String(
                        UnicodeText.withoutMark(Bytes.of(file.bytes())).toByteArray(), ISO_8859_1);
        if (text.indexOf(0) >= 0) {
            throw file.refused("is in UTF-16: save it as UTF-8");
        }
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw file.refused("is not a properties file: " + e.getMessage());
        }
        return lines;
    }
}
