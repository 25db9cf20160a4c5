package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Records;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * A load at a fixed rate, in the middle of which another writer puts 2 GiB on the same disk, as
 * fast as the system takes them.
 */
public record Neighbour(Records load) {
    private static final int PIECE_BYTES = 1 << 20;

    private static final int PIECES = 2048;

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic(load.topic(), load.partitions());
        try (var producer = cluster.producer(load.settings());
                var probe = new DiskProbe(cluster);
                FileChannel file =
                        FileChannel.open(
                                cluster.directory().resolve("neighbour"),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE)) {
            trial.warmUp(() -> produce(producer, trial.scaled(load.perSecond())).length);
            FutureTask<Long> writing = new FutureTask<>(() -> write(file, trial));
            Thread.ofPlatform().daemon().start(writing);
            probe.start();
            int[] sorted = produce(producer, trial.scaled(load.count()));
            probe.stop();
            System.err.printf("the neighbour wrote for %d ms%n", writing.get());
            return probe.addedTo(
                    Map.of(
                            Figure.P50,
                            InTurnProducer.percentileMs(sorted, 50),
                            Figure.P99,
                            InTurnProducer.percentileMs(sorted, 99),
                            Figure.P999,
                            InTurnProducer.percentileMs(sorted, 99.9),
                            Figure.LONGEST_WAIT,
                            InTurnProducer.percentileMs(sorted, 100)));
        }
    }

    /** Returns the sorted latencies in microseconds. */
    private int[] produce(KafkaProducer<byte[], byte[]> producer, int count) {
        InTurnProducer writer = new InTurnProducer(count, load.perSecond());
        writer.write(producer, load.topic(), load.partitions(), load.value());
        return writer.latenciesMicros().sorted().toArray();
    }

    /** Returns how long it wrote, in ms. */
    private long write(FileChannel file, Trial trial) throws IOException, InterruptedException {
        Thread.sleep(trial.seconds(load.count() / 2.0 / load.perSecond()));
        long began = System.nanoTime();
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
        while (file.position() < (long) trial.scaled(PIECES) * PIECE_BYTES) {
            file.write(piece.clear());
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    }
}
