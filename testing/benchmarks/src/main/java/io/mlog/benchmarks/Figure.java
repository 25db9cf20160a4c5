package io.mlog.benchmarks;

import static java.util.Objects.requireNonNull;

import java.util.EnumMap;
import java.util.Map;

/** A quantity that a row of the comparison measures. */
public enum Figure {
    START_SECONDS("Time to the first response, s"),
    START_CPU("CPU time of the start, s"),
    MEMORY("Resident memory, MiB"),
    RATE("Records/s"),
    CPU_PER_RECORD("CPU per record, µs"),
    REQUEST_RATE("Requests/s"),
    CPU_PER_REQUEST("CPU per request, µs"),
    P50("Median latency, ms"),
    P99("p99 latency, ms"),
    P999("p99.9 latency, ms"),
    LONGEST_WAIT("Longest wait, ms"),
    PROBE_P50("Disk probe: median, ms"),
    PROBE_P99("Disk probe: p99, ms"),
    PROBE_P999("Disk probe: p99.9, ms"),
    COMMAND_CPU("CPU time of the command, s"),
    BROKER_CPU("CPU time of the broker, s"),
    PEER_CPU("CPU time with the peer, s"),
    PEER_RATIO("CPU time ÷ that with the peer"),
    FAILOVER("Time to the next acknowledgement, s"),
    CONTROLLER_FAILOVER("The same if it was the controller, s"),
    ELECTION("Time until a new leader is elected, s"),
    CREATION("Time until all have taken a record, s"),
    WAIT_IN_CREATION("Another topic's longest wait during the creation, ms"),
    WAIT_IN_STOP("The same during a clean stop, ms"),
    WAIT_IN_KILL("The same during `kill -9`, ms"),
    WAIT_IN_REJOIN("The same during a rejoin, ms"),
    IDLE_CPU("Idle CPU, % of a core"),
    SMALL_CPU("CPU time of the smaller case, s"),
    LARGE_CPU("CPU time of the larger case, s"),
    SMALL_SECONDS("Time of the smaller case, s"),
    LARGE_SECONDS("Time of the larger case, s"),
    GROWTH("Ratio of the two cases"),
    WARNINGS("Warnings and errors in the logs");

    private final String title;

    Figure(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** Whether it measures the disk or a peer, so that it does not rate the broker. */
    public boolean isContext() {
        return this == PROBE_P50 || this == PROBE_P99 || this == PROBE_P999 || this == PEER_CPU;
    }

    /** Whether this ratio of one broker's figure to another's means that the first is worse. */
    public boolean isWorse(double ratio) {
        return !isContext() && timesWorse(ratio) > 1;
    }

    /** The ratio, inverted if necessary so that a higher value is worse. */
    public double timesWorse(double ratio) {
        return this == RATE || this == REQUEST_RATE ? 1 / ratio : ratio;
    }

    /** Renames the rate and the CPU time of a load whose passes count requests. */
    public static Map<Figure, Double> ofRequests(Map<Figure, Double> perRecord) {
        Map<Figure, Double> figures = new EnumMap<>(perRecord);
        figures.put(REQUEST_RATE, requireNonNull(figures.remove(RATE)));
        figures.put(CPU_PER_REQUEST, requireNonNull(figures.remove(CPU_PER_RECORD)));
        return figures;
    }

    /** The figures of a load that ran in two sizes. */
    public static Map<Figure, Double> cpuGrowth(double smallSeconds, double largeSeconds) {
        return Map.of(
                SMALL_CPU,
                smallSeconds,
                LARGE_CPU,
                largeSeconds,
                GROWTH,
                largeSeconds / smallSeconds);
    }
}
