package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Trial;
import java.util.Map;
import java.util.stream.IntStream;

/** The latencies that the passes of a load report. They belong to the thread that runs the load. */
final class Latencies {
    private IntStream.Builder micros = IntStream.builder();

    /** Warms up, and returns the CPU time per record and the latencies of the measured passes. */
    Map<Figure, Double> measure(Trial trial, Trial.Pass pass) throws Exception {
        trial.warmUp(pass);
        micros = IntStream.builder();
        Map<Figure, Double> figures;
        try (DiskProbe probe = new DiskProbe(trial.cluster())) {
            probe.start();
            figures = probe.addedTo(trial.measure(pass));
        }
        int[] sorted = micros.build().sorted().toArray();
        figures.remove(Figure.RATE);
        figures.put(Figure.P50, InTurnProducer.percentileMs(sorted, 50));
        figures.put(Figure.P99, InTurnProducer.percentileMs(sorted, 99));
        return figures;
    }

    void addSince(long nanos) {
        micros.add((int) ((System.nanoTime() - nanos) / 1000));
    }
}
