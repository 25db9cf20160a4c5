package io.mlog.systemtests.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** A release of Apache Kafka that tests can start. Maven resolves its jars once. */
public enum KafkaRelease {
    /** The release whose classes mlog embeds. */
    CURRENT(AppInfoParser.getVersion(), "testing/benchmarks/kafka-broker/pom.xml"),
    /** The oldest release that a link supports. It needs ZooKeeper and Java 17. */
    OLDEST("2.8.2", "testing/system-tests/kafka-2.8/pom.xml");

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String LOGGING =
            """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %level %logger{0}: %msg%n</pattern></encoder>
              </appender>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>
            """;

    private final String version;
    private final String pom;

    KafkaRelease(String version, String pom) {
        this.version = version;
        this.pom = pom;
    }

    /** A JVM with the release's jars, which logs warnings. The main class is still to be added. */
    Launch java(Path directory) throws Exception {
        Launch java =
                switch (this) {
                    case CURRENT ->
                            Launch.of(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "--enable-native-access=ALL-UNNAMED",
                                    "-Dlogback.configurationFile="
                                            + Files.writeString(
                                                    directory.resolve("logback.xml"), LOGGING),
                                    "-cp",
                                    jars() + loggerAndMain());
                    case OLDEST ->
                            Launch.of(
                                    Jdks.java("17").toString(),
                                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                                    "-cp",
                                    jars());
                };
        return java.with("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g", "-Xmn64m")
                .with("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote")
                .with(Launch.HUGE_PAGES.toArray(String[]::new))
                .with("-XX:-UsePerfData", "-Djava.io.tmpdir=" + directory);
    }

    private static String loggerAndMain() throws Exception {
        StringBuilder entries = new StringBuilder();
        for (Class<?> type :
                List.of(
                        Class.forName("ch.qos.logback.classic.Logger"),
                        Class.forName("ch.qos.logback.core.Appender"),
                        KafkaMain.class)) {
            entries.append(File.pathSeparator)
                    .append(
                            Path.of(
                                    type.getProtectionDomain()
                                            .getCodeSource()
                                            .getLocation()
                                            .toURI()));
        }
        return entries.toString();
    }

    private synchronized String jars() throws IOException, InterruptedException {
        Path file =
                Checkout.root()
                        .resolve("testing/system-tests/target/kafka-" + version + ".classpath");
        if (Files.notExists(file)) {
            Tools.requireOrSkip("mvn");
            Commands.run(
                            LIMIT,
                            Launch.of("mvn", "-B", "-q", "-f", pom)
                                    .with("dependency:build-classpath", "-DincludeScope=runtime")
                                    .with("-Dmdep.outputFile=" + file)
                                    .env(
                                            "MAVEN_OPTS",
                                            System.getenv().getOrDefault("MAVEN_OPTS", "")
                                                    + " -XX:TieredStopAtLevel=1")
                                    .env("JAVA_HOME", System.getProperty("java.home")))
                    .ok();
        }
        return Files.readString(file).strip();
    }
}
