package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * A load at a fixed rate, in the middle of which another writer puts 2 GiB on the same disk, as
 * fast as the system takes them.
 */
record Neighbour(Workload.Produce load) {
    private static final int PIECE_BYTES = 1 << 20;

    private static final long FILE_BYTES = 2L << 30;

    /** The value is the longest wait for an acknowledgement, in ms. */
    Measurement measure(Cluster cluster) throws IOException, InterruptedException {
        load.prepare(cluster);
        try (FileChannel file =
                FileChannel.open(
                        cluster.directory().resolve("neighbour"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE)) {
            FutureTask<Long> writing = new FutureTask<>(() -> write(file));
            Thread.ofPlatform().daemon().start(writing);
            ClientResult result = load.run(cluster);
            System.err.printf("the neighbour wrote for %d ms%n", writing.get());
            return new Measurement(Double.NaN, result.longestMs(), result.p50Ms(), result.p99Ms());
        } catch (ExecutionException e) {
            throw new IOException("the neighbour could not write its 2 GiB", e);
        }
    }

    /** Returns how long it wrote, in ms. */
    private long write(FileChannel file) throws IOException, InterruptedException {
        Thread.sleep(
                Duration.ofSeconds(load.records().count())
                        .dividedBy(2L * load.records().perSecond()));
        long began = System.nanoTime();
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
        while (file.position() < FILE_BYTES) {
            file.write(piece.clear());
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    }
}
