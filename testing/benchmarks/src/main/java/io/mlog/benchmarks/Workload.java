package io.mlog.benchmarks;

import io.mlog.benchmarks.ClientProgram.Records;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A load put on brokers. */
sealed interface Workload {
    /** Creates what the load needs; that does not count. */
    void prepare(Cluster cluster) throws IOException, InterruptedException;

    /** Runs the load. */
    ClientResult run(Cluster cluster) throws IOException, InterruptedException;

    /** Runs it and counts the brokers' processor time from its begin to its end. */
    default Measurement measure(Cluster cluster) throws IOException, InterruptedException {
        prepare(cluster);
        double before = cluster.cpuSeconds();
        ClientResult result = run(cluster);
        return new Measurement(
                cluster.cpuSeconds() - before,
                result.recordsPerSecond(),
                result.p50Ms(),
                result.p99Ms());
    }

    /** Records that a program writes to a new topic. */
    record Produce(ClientProgram program, Records records) implements Workload {
        /**
         * With many partitions, the load first runs once without being measured. Otherwise most of
         * the figures would be the compilation of the broker's code, and the creation and the first
         * fsync of each partition's files.
         */
        @Override
        public void prepare(Cluster cluster) throws IOException, InterruptedException {
            cluster.createTopic(records.topic(), records.partitions());
            if (records.partitions() > 1) {
                run(cluster);
            }
        }

        @Override
        public ClientResult run(Cluster cluster) throws IOException, InterruptedException {
            return program.write(records, cluster.loadSettings(), cluster.directory());
        }
    }

    /** A Java consumer that reads what was written to one partition; needs no group. */
    record Consume(Produce written) implements Workload {
        /** Writes the records first when their own row was left out. */
        @Override
        public void prepare(Cluster cluster) throws IOException, InterruptedException {
            if (!cluster.hasTopic(written.records.topic())) {
                written.prepare(cluster);
                written.run(cluster);
            }
        }

        @Override
        public ClientResult run(Cluster cluster) throws IOException {
            Map<String, Object> settings = new HashMap<>(cluster.loadSettings());
            settings.put("auto.offset.reset", "earliest");
            try (KafkaConsumer<byte[], byte[]> consumer =
                    new KafkaConsumer<>(
                            settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(List.of(new TopicPartition(written.records.topic(), 0)));
                consumer.seekToBeginning(consumer.assignment());
                long begun = System.nanoTime();
                long giveUp = begun + Duration.ofMinutes(3).toNanos();
                long read = 0;
                while (read < written.records.count()) {
                    read += consumer.poll(Duration.ofMillis(500)).count();
                    if (System.nanoTime() > giveUp) {
                        throw new IOException(
                                "read only %d of %d records"
                                        .formatted(read, written.records.count()));
                    }
                }
                return new ClientResult(
                        read / ((System.nanoTime() - begun) / 1e9),
                        Double.NaN,
                        Double.NaN,
                        Double.NaN);
            }
        }
    }
}
