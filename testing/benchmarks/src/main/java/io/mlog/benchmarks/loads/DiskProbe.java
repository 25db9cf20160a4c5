package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Overwrites and fsyncs one block on the brokers' disk at a low, fixed rate, on its own thread. As
 * for a record, a latency counts from when the write was due.
 */
final class DiskProbe implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final FileChannel file;
    private final ByteBuffer block = ByteBuffer.allocateDirect(4096);
    private final FutureTask<int[]> sortedMicros = new FutureTask<>(this::probe);
    private volatile boolean over;

    DiskProbe(Cluster cluster) throws IOException {
        file =
                FileChannel.open(
                        Files.createTempFile(cluster.directory(), "probe", ""),
                        StandardOpenOption.WRITE);
        write(); // allocates the block
    }

    void start() {
        Thread.ofPlatform().name("disk-probe").daemon().start(sortedMicros);
    }

    /** Ends the probe, and returns its percentiles together with the load's figures. */
    Map<Figure, Double> addedTo(Map<Figure, Double> load)
            throws InterruptedException, ExecutionException {
        stop();
        sortedMicros.run(); // returns at once, unless the probe was never started
        int[] sorted = sortedMicros.get();
        Map<Figure, Double> all = new EnumMap<>(load);
        all.put(Figure.PROBE_P50, InTurnProducer.percentileMs(sorted, 50));
        all.put(Figure.PROBE_P99, InTurnProducer.percentileMs(sorted, 99));
        if (load.containsKey(Figure.P999)) {
            all.put(Figure.PROBE_P999, InTurnProducer.percentileMs(sorted, 99.9));
        }
        return all;
    }

    void stop() {
        over = true;
    }

    private int[] probe() throws IOException {
        IntStream.Builder micros = IntStream.builder();
        long dueNanos = System.nanoTime();
        do {
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            write();
            micros.add((int) ((System.nanoTime() - dueNanos) / 1000));
            dueNanos += INTERVAL.toNanos();
        } while (!over);
        return micros.build().sorted().toArray();
    }

    private void write() throws IOException {
        file.write(block.clear(), 0);
        file.force(false);
    }

    @Override
    public void close() throws IOException {
        stop();
        file.close();
    }
}
