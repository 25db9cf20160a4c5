package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** A load while another writer fills the same disk as fast as it can, and never waits for it. */
record Neighbour(Workload load) {
    private static final int PIECE_BYTES = 1 << 20;

    /** The writer begins its file anew at this size. */
    private static final long FILE_BYTES = 2L << 30;

    /** The value is the longest wait for an acknowledgement, in ms. */
    Measurement measure(Cluster cluster) throws IOException, InterruptedException {
        load.prepare(cluster);
        try (FileChannel file =
                FileChannel.open(
                        cluster.directory().resolve("neighbour"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE)) {
            AtomicBoolean over = new AtomicBoolean();
            FutureTask<Long> writing = new FutureTask<>(() -> write(file, over));
            Thread.ofPlatform().daemon().start(writing);
            Workload.Seen seen = load.run(cluster);
            over.set(true);
            System.err.printf("the neighbour wrote %d MiB%n", writing.get() >> 20);
            return new Measurement(Double.NaN, seen.longestMs(), seen.p50Ms(), seen.p99Ms());
        } catch (ExecutionException e) {
            throw new IOException("the neighbour could not write its 2 GiB", e);
        }
    }

    private static long write(FileChannel file, AtomicBoolean over) throws IOException {
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
        long written = 0;
        while (!over.get()) {
            written += file.write(piece.clear(), written % FILE_BYTES);
        }
        return written;
    }
}
