package io.mlog.benchmarks.comparison;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** The builds and the machine of a run. Figures from different conditions are never combined. */
record Conditions(Path checkout, Path kafkaJars, Options options) {
    /** Reads the conditions as they are now. */
    Map<String, String> read() throws IOException {
        Optional<Path> before = options.before();
        return Map.of(
                "build", buildChecksum(checkout),
                "other build", before.isPresent() ? buildChecksum(before.get()) : "none",
                "Kafka jars", checksum(jars(kafkaJars)),
                "Java version", Runtime.version().toString(),
                "machine", machine(),
                "file system", Files.getFileStore(options.data()).toString(),
                "environment", Integer.toHexString(variables().hashCode()),
                "turn", options.turn().map(Object::toString).orElse("none"),
                "scale", String.valueOf(options.scale()));
    }

    /** The conditions for a reader, as lines of a Markdown list. */
    String describe() throws IOException {
        return """
        - **Software:** mlog at commit %s, %s and Java %s.
        - **Machine:** %s, with the data on %s.
        """
                .formatted(
                        Files.readString(checkout.resolve("dist/.built")).strip(),
                        System.getProperty("os.name"),
                        System.getProperty("java.version"),
                        machine(),
                        Files.getFileStore(options.data()).type());
    }

    /** The environment variables that may change mlog's defaults. */
    static Map<String, String> variables() {
        Map<String, String> variables = new TreeMap<>(System.getenv());
        variables
                .keySet()
                .removeIf(name -> !name.startsWith("MLOG_") || name.equals("MLOG_JAVA_HOME"));
        return variables;
    }

    private static String machine() throws IOException {
        String model =
                Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                        .filter(line -> line.startsWith("model name"))
                        .map(line -> line.substring(line.indexOf(':') + 1).strip())
                        .findFirst()
                        .orElse(System.getProperty("os.arch"));
        return "%d CPUs (%s)".formatted(Runtime.getRuntime().availableProcessors(), model);
    }

    private static String buildChecksum(Path checkout) throws IOException {
        List<Path> files = new ArrayList<>(jars(checkout.resolve("dist/lib")));
        files.add(checkout.resolve("bin/mlog"));
        return checksum(files);
    }

    private static List<Path> jars(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static String checksum(List<Path> files) throws IOException {
        CRC32C sum = new CRC32C();
        for (Path file : files) {
            Files.copy(file, new CheckedOutputStream(OutputStream.nullOutputStream(), sum));
        }
        return Long.toHexString(sum.getValue());
    }
}
