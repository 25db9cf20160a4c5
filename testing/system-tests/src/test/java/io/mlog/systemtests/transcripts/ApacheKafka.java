package io.mlog.systemtests.transcripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaConnection;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** One broker of Apache Kafka, in the version whose classes mlog embeds. */
record ApacheKafka(Child process, int port) implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    /**
     * Apart from what a single broker needs, these are the limits that mlog has for group configs.
     */
    private static final String SETTINGS =
            """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
            controller.quorum.voters=1@127.0.0.1:%2$d
            controller.listener.names=CONTROLLER
            log.dirs=%3$s
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=4
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=4
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=4
            group.share.min.heartbeat.interval.ms=100
            group.share.min.session.timeout.ms=6000
            group.share.max.session.timeout.ms=1800000
            group.share.min.record.lock.duration.ms=1000
            group.share.max.record.lock.duration.ms=3600000
            group.share.max.delivery.count.limit=25
            group.share.max.partition.max.record.locks=10000
            """;

    static ApacheKafka start(Path directory) throws Exception {
        List<Integer> ports = Ports.free(2);
        String settings =
                Files.writeString(
                                directory.resolve("server.properties"),
                                SETTINGS.formatted(
                                        ports.get(0), ports.get(1), directory.resolve("data")))
                        .toString();
        Launch java = java();
        Commands.run(
                        LIMIT,
                        java.with("kafka.tools.StorageTool", "format", "--config", settings)
                                .with("--cluster-id", Uuid.randomUuid().toString())
                                // Version 2 adds dead-letter topics.
                                .with("--feature", "share.version=2"))
                .ok();
        ApacheKafka kafka =
                new ApacheKafka(Child.start(java.with("kafka.Kafka", settings)), ports.get(0));
        try {
            Await.until(
                    LIMIT, "Kafka to respond", () -> !kafka.process.isAlive() || kafka.responds());
            assertThat(kafka.process.isAlive()).as(kafka.process::output).isTrue();
            return kafka;
        } catch (AssertionError e) {
            kafka.close();
            throw e;
        }
    }

    private boolean responds() throws Exception {
        try (KafkaConnection connection = new KafkaConnection(port)) {
            return connection
                            .call(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                            .errorCode()
                    == 0;
        }
    }

    /** Maven resolves the broker's jars once. The benchmarks' pom names them. */
    private static Launch java() throws Exception {
        Path classPath =
                Checkout.root()
                        .resolve(
                                "testing/system-tests/target/kafka-"
                                        + AppInfoParser.getVersion()
                                        + ".classpath");
        if (Files.notExists(classPath)) {
            Tools.requireOrSkip("mvn");
            Commands.run(
                            LIMIT,
                            Launch.of(
                                            "mvn",
                                            "-B",
                                            "-q",
                                            "-f",
                                            "testing/benchmarks/kafka-broker/pom.xml")
                                    .with("dependency:build-classpath", "-DincludeScope=runtime")
                                    .with("-Dmdep.outputFile=" + classPath)
                                    .env("JAVA_HOME", System.getProperty("java.home")))
                    .ok();
        }
        return Launch.of(Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .with("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g")
                .with("-cp", Files.readString(classPath).strip());
    }

    @Override
    public void close() {
        process.close();
    }
}
