package io.mlog.systemtests.clients;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Launch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Flink's Avro format. The module {@code testing/system-tests/programs} gathers its jars. */
final class FlinkFormat {
    private static final Path MODULE = Checkout.root().resolve("testing/system-tests");
    private static final String FORMAT = "flink-sql-avro-confluent-registry-";

    private FlinkFormat() {}

    static Launch program() throws IOException {
        return Launch.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-cp",
                String.join(File.pathSeparator, jars("(flink|slf4j-api)-.*")),
                MODULE.resolve("src/test/flink/FlinkAvro.java").toString());
    }

    static String version() throws IOException {
        return jars(FORMAT + ".*").getFirst().replaceFirst(".*" + FORMAT + "(.*)\\.jar", "$1");
    }

    private static List<String> jars(String names) throws IOException {
        try (Stream<Path> files = Files.list(MODULE.resolve("programs/target/jars"))) {
            return files.filter(file -> file.getFileName().toString().matches(names))
                    .map(Path::toString)
                    .toList();
        }
    }
}
