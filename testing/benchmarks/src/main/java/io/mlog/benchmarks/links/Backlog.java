package io.mlog.benchmarks.links;

import io.mlog.benchmarks.brokers.Cluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.function.DoubleSupplier;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Copies a topic of 1 KB records in lz4 batches, which compress to about half. The first quarter is
 * not measured, so that neither the start of a JVM nor its warm-up counts.
 */
record Backlog(int records) {
    private static final String TOPIC = "backlog";
    private static final int PARTITIONS = 4;
    private static final Duration POLL = Duration.ofMillis(50);

    /** Tuned for throughput. With its defaults, MirrorMaker writes small uncompressed batches. */
    private static final String MIRROR_SETTINGS =
            """
            clusters=source,target
            source->target.enabled=true
            source->target.topics=backlog
            replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
            tasks.max=2
            target.producer.compression.type=lz4
            target.producer.batch.size=524288
            target.producer.linger.ms=10
            source.consumer.receive.buffer.bytes=-1
            target.producer.send.buffer.bytes=-1
            offset.lag.max=100000
            emit.heartbeats.enabled=false
            emit.checkpoints.enabled=false
            sync.topic.acls.enabled=false
            replication.factor=1
            checkpoints.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            config.storage.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            """;

    record Cost(double recordsPerSecond, double cpuMicros) {}

    void write(Cluster source) throws Exception {
        source.createTopic(TOPIC, PARTITIONS);
        SplittableRandom random = new SplittableRandom(1);
        byte[] half = new byte[512];
        try (KafkaProducer<byte[], byte[]> producer =
                source.producer("compression.type=lz4 batch.size=65536 linger.ms=20")) {
            for (int i = 0; i < records; i++) {
                random.nextBytes(half);
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        TOPIC, i % PARTITIONS, null, Arrays.copyOf(half, 1024)));
            }
        }
        source.await("all records are written", () -> count(source) == records);
    }

    Cost copyByLink(Cluster source, Target target) throws Exception {
        Future<?> created =
                target.link("create", "old", "--from", source.addresses(), "--topics", TOPIC);
        Cost cost = measure(target.cluster(), () -> 0);
        created.get();
        return cost;
    }

    Cost copyByMirrorMaker(Cluster source, Cluster target, Path jars) throws Exception {
        Path settings =
                Files.writeString(
                        target.directory().resolve("mirror.properties"),
                        MIRROR_SETTINGS
                                + "source.bootstrap.servers=%s%ntarget.bootstrap.servers=%s%n"
                                        .formatted(source.addresses(), target.addresses()));
        Process mirror =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xms1g",
                                "-Xmx1g",
                                "-XX:+UseParallelGC",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                jars + "/*",
                                "org.apache.kafka.connect.mirror.MirrorMaker",
                                settings.toString())
                        .inheritIO()
                        .start();
        try {
            return measure(
                    target,
                    () -> mirror.info().totalCpuDuration().orElseThrow().toMillis() / 1000.0);
        } finally {
            mirror.destroyForcibly().waitFor();
        }
    }

    private Cost measure(Cluster target, DoubleSupplier otherCpuSeconds) throws Exception {
        target.await("a quarter is copied", POLL, () -> count(target) >= records / 4);
        long measured = records - count(target);
        long beganNanos = System.nanoTime();
        double cpuBefore = target.cpuSeconds() + otherCpuSeconds.getAsDouble();
        if (measured < records / 4) {
            throw new IllegalStateException("the copy is too short to measure: raise --records");
        }
        target.await("all records are copied", POLL, () -> count(target) == records);
        return new Cost(
                measured * 1e9 / (System.nanoTime() - beganNanos),
                (target.cpuSeconds() + otherCpuSeconds.getAsDouble() - cpuBefore) * 1e6 / measured);
    }

    private static long count(Cluster cluster) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            ends.put(new TopicPartition(TOPIC, partition), OffsetSpec.latest());
        }
        return cluster.admin().listOffsets(ends).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }
}
